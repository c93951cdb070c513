package actor_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// tally is an actor whose messages are its methods.
type tally struct {
	self    actor.Self[tally]
	counts  map[string]int
	idled   bool
	stopped chan struct{}
}

func newTally(self actor.Self[tally]) *tally { return &tally{self: self, counts: map[string]int{}} }

func (t *tally) count(word string) {
	t.counts[word]++
	t.self.After(time.Minute, actor.Tick((*tally).forget))
}

func (t *tally) forget()                     { clear(t.counts) }
func (t *tally) words(r actor.Reply[int])    { r.Send(len(t.counts)) }
func (t *tally) adopt(counts map[string]int) { t.counts = counts }
func (t *tally) crash(refusal)               { panic("crash") }
func (t *tally) onStop(c chan struct{})      { t.stopped = c }
func (t *tally) Idle()                       { t.idled = true }
func (t *tally) View() string                { return fmt.Sprint(len(t.counts), " words") }

func (t *tally) Stopped() {
	if t.stopped != nil {
		close(t.stopped)
	}
}

// share gives its map away, and then modifies it.
func (t *tally) share(to actor.Ref[actor.Method[tally]]) {
	to.Send(actor.To((*tally).adopt)(t.counts))
	t.counts["shared"]++
}

type refusal struct{ cause *error }

func (r refusal) Refuse(cause error) { *r.cause = cause }

func TestOwnedStateHasTheOptionalMethodsOfAnActor(t *testing.T) {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("text", simulator)
	ref := actor.Spawn(sys, "tally", actor.Own(newTally))
	stopped := make(chan struct{})
	ref.Send(actor.To((*tally).onStop)(stopped))
	ref.Send(actor.To((*tally).count)("a"))
	simulator.Run(time.Second)

	state, found := actor.StateOf[*tally](sys, "text", "tally")
	if !found || !state.idled {
		t.Fatalf("got the state %+v, want one whose Idle has been called", state)
	}
	for _, s := range sys.States() {
		if s.Path == "tally" && (s.View != "1 words" || !strings.HasPrefix(string(s.Fields), `{"counts":{"a":1}`)) {
			t.Errorf("got the view %q and the fields %s, want those of the tally", s.View, s.Fields)
		}
	}

	if err := sys.Stop(time.Second); err != nil {
		t.Fatal(err)
	}
	select {
	case <-stopped:
	default:
		t.Error("Stopped was not called")
	}
}

func TestPanicOfAMethodRefusesItsArgumentAndRenewsTheState(t *testing.T) {
	sys := actor.NewSystem("text", actor.NewSimulator(1), actor.WithObserver(ignoreRecords{}))
	ref := actor.Spawn(sys, "tally", actor.Own(newTally))
	var cause error
	ref.Send(actor.To((*tally).count)("a"))
	ref.Send(actor.To((*tally).crash)(refusal{&cause}))

	if n, err := actor.Call(ref, time.Second, actor.To((*tally).words)); n != 0 || err != nil {
		t.Errorf("got %d words and the error %v, want an empty state", n, err)
	}
	if _, isPanic := errors.AsType[*actor.PanicError](cause); !isPanic {
		t.Errorf("the argument was refused with %v, want the panic", cause)
	}
}

type ignoreRecords struct{}

func (ignoreRecords) Record(*actor.Record) {}

func TestSharedArgumentIsReportedWithItsMethod(t *testing.T) {
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	sys := actor.NewSystem("text", simulator)
	shards := actor.SpawnShards(sys, "tally", actor.Own(newTally), actor.Shards(2))
	shards[0].Send(actor.To((*tally).share)(shards[1]))
	simulator.Run(time.Second)

	all := simulator.Violations()
	if len(all) != 1 || !strings.Contains(all[0].Text, "the map of the message tally.adopt to tally/1 at ") {
		t.Fatalf("got %v, want one violation that names the method", all)
	}
	if !strings.Contains(all[0].Position, "method_test.go") {
		t.Errorf("the send is at %s, want this file", all[0].Position)
	}
}

func (t *tally) crashWithBoth(_, _ refusal)              { panic("crash") }
func (t *tally) countTimes(word string, times int)       { t.counts[word] += times }
func (t *tally) countOf(word string, r actor.Reply[int]) { r.Send(t.counts[word]) }
func (t *tally) adoptIf(counts map[string]int, _ bool)   { t.counts = counts }

func (t *tally) shareAsValue(to actor.Ref[actor.Method[tally]]) {
	to.Send(actor.With((*tally).adoptIf, t.counts)(true))
	t.counts["late"]++
}

func TestWithPassesItsValueBeforeTheArgument(t *testing.T) {
	ref := actor.Spawn(actor.NewSystem("test", actor.NewSimulator(1)), "tally", actor.Own(newTally))

	ref.Send(actor.With((*tally).countTimes, "word")(3))
	got, err := actor.Call(ref, time.Second, actor.With((*tally).countOf, "word"))

	if got != 3 || err != nil {
		t.Errorf("got %d and %v, want 3", got, err)
	}
}

func TestPanicOfAMethodRefusesBothArgumentsOfWith(t *testing.T) {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("text", simulator, actor.WithObserver(ignoreRecords{}))
	ref := actor.Spawn(sys, "tally", actor.Own(newTally))

	var causes [2]error
	ref.Send(actor.With((*tally).crashWithBoth, refusal{&causes[0]})(refusal{&causes[1]}))
	simulator.Run(time.Second)

	for i, cause := range causes {
		if _, isPanic := errors.AsType[*actor.PanicError](cause); !isPanic {
			t.Errorf("argument %d was refused with %v, want the panic", i, cause)
		}
	}
}

func TestSharedValueOfWithIsReportedWithItsMethod(t *testing.T) {
	simulator := actor.NewSimulator(1)
	simulator.CheckRules()
	shards := actor.SpawnShards(actor.NewSystem("text", simulator), "tally", actor.Own(newTally), actor.Shards(2))
	shards[0].Send(actor.To((*tally).shareAsValue)(shards[1]))
	simulator.Run(time.Second)

	all := simulator.Violations()
	if len(all) != 1 || !strings.Contains(all[0].Text, "Value of the message tally.adoptIf to tally/1 at ") {
		t.Errorf("got %v, want one violation that names the method", all)
	}
}
