package actor_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

// onBoth runs a test live and in the simulator, which must behave the same.
func onBoth(t *testing.T, claim func(t *testing.T, on actor.Executor)) {
	t.Run("live", func(t *testing.T) { claim(t, actor.Live()) })
	for _, seed := range []uint64{1, 2, 3} {
		t.Run(fmt.Sprintf("simulator-%d", seed), func(t *testing.T) { claim(t, actor.NewSimulator(seed)) })
	}
}

// ask is the message of the test actors below.
type ask struct {
	what  string
	reply actor.Reply[string]
}

// settle runs a simulator for a second. It does nothing for live actors, which run by themselves.
func settle(on actor.Executor) {
	if w, simulated := on.(*actor.Simulator); simulated {
		w.Run(time.Second)
	}
}

const testTimeout = 30 * time.Second // generous, for a busy machine

func say(t *testing.T, to actor.Ref[ask], what string) string {
	t.Helper()
	answer, err := actor.Call(to, testTimeout, func(r actor.Reply[string]) ask { return ask{what, r} })
	if err != nil {
		t.Fatalf("%s to %s: %v", what, to.Path(), err)
	}
	return answer
}

func sayErr(to actor.Ref[ask], what string) error {
	_, err := actor.Call(to, testTimeout, func(r actor.Reply[string]) ask { return ask{what, r} })
	return err
}

// echoActor records the messages that it receives and replies to them. Some messages are commands.
type echoActor struct {
	heard   []string
	stopped chan<- string
	onStop  func()
}

func (p *echoActor) Receive(c *actor.Context[ask], m ask) {
	switch m.what {
	case "panic":
		panic("told to")
	case "stop yourself":
		c.Stop()
		m.reply.Send("stopping")
		return
	case "heard":
		m.reply.Send(strings.Join(p.heard, ","))
		return
	case "restarts":
		m.reply.Send(fmt.Sprint(c.Restarts()))
		return
	}
	p.heard = append(p.heard, m.what)
	m.reply.Send("heard " + m.what)
}

func (p *echoActor) Stopped() {
	if p.onStop != nil {
		p.onStop()
	}
	if p.stopped != nil {
		p.stopped <- strings.Join(p.heard, ",")
	}
}

func spawnEchoActor(s actor.Scope, name string, opts ...actor.Option) actor.Ref[ask] {
	return actor.Spawn(s, name, func(*actor.Context[ask]) actor.Actor[ask] { return &echoActor{} }, opts...)
}

func stop(t *testing.T, sys *actor.System) {
	t.Helper()
	if err := sys.Stop(testTimeout); err != nil {
		t.Errorf("stop: %v", err)
	}
}

func TestMessagesBeforeStartAreHandled(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		release := make(chan struct{})
		if _, simulated := on.(*actor.Simulator); simulated {
			close(release) // A Simulator starts nothing until it is stepped.
		}
		ref := actor.Spawn(sys, "late", func(*actor.Context[ask]) actor.Actor[ask] {
			<-release
			return &echoActor{}
		})
		for i := range 10 {
			if d := ref.Send(ask{what: fmt.Sprint(i)}); d != actor.Accepted {
				t.Fatalf("message %d before the start: %v", i, d)
			}
		}
		select {
		case <-release:
		default:
			close(release)
		}
		if got := say(t, ref, "heard"); got != "0,1,2,3,4,5,6,7,8,9" {
			t.Errorf("heard %q", got)
		}
	})
}

// refusable is a message that reports its rejection on a channel.
type refusable struct {
	n       int
	refused chan<- error
}

func (r refusable) Refuse(cause error) { r.refused <- cause }

func TestStopLosesNoMessageSilently(t *testing.T) {
	for round := range 200 {
		sys := actor.NewSystem("n1", actor.Live())
		const senders, each = 4, 50
		refused := make(chan error, senders*each)
		handled := 0
		ref := actor.Spawn(sys, "sponge", func(*actor.Context[refusable]) actor.Actor[refusable] {
			return actor.Func[refusable](func(*actor.Context[refusable], refusable) { handled++ })
		}, actor.Capacity(8))
		answered := make(chan int, senders)
		for range senders {
			go func() {
				turnedAway := 0
				for i := range each {
					if d := ref.Send(refusable{n: i, refused: refused}); d == actor.Rejected {
						turnedAway++
					}
				}
				answered <- turnedAway
			}()
		}
		ref.Stop()
		turnedAway := 0
		for range senders {
			turnedAway += <-answered
		}
		stop(t, sys)
		// If the mailbox was full, a goroutine delivers the stop signal. If the actor has terminated in the meantime,
		// that goroutine helps to empty the mailbox, and may still be rejecting a message when the stop returns.
		told := 0
		for late := time.After(testTimeout); handled+turnedAway+told < senders*each; told++ {
			select {
			case <-refused:
			case <-late:
				t.Fatalf("round %d: %d handled + %d rejected + %d refused = %d of %d", round, handled, turnedAway, told, handled+turnedAway+told, senders*each)
			}
		}
		if len(refused) > 0 {
			t.Fatalf("round %d: %d refusals too many", round, len(refused))
		}
	}
}

func TestStopDrainsQueueAndRejectsNewMessages(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		ended := make(chan string, 1)
		gate := make(chan struct{})
		if _, simulated := on.(*actor.Simulator); simulated {
			close(gate)
		}
		ref := actor.Spawn(sys, "p", func(*actor.Context[ask]) actor.Actor[ask] {
			<-gate
			return &echoActor{stopped: ended}
		})
		ref.Send(ask{what: "a"})
		ref.Send(ask{what: "b"})
		ref.Stop()
		select {
		case <-gate:
		default:
			close(gate)
		}
		stop(t, sys)
		if got := <-ended; got != "a,b" {
			t.Errorf("handled %q before the end, want a,b", got)
		}
		if err := sayErr(ref, "c"); !errors.Is(err, actor.ErrStopped) {
			t.Errorf("an ask after the end is answered %v", err)
		}
		if d := ref.Send(ask{what: "d"}); d != actor.Stopped {
			t.Errorf("a message after the end: %v", d)
		}
	})
}

func TestAskToTerminatedActorFailsImmediately(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		dead := spawnEchoActor(sys, "dead")
		dead.Stop()
		say(t, spawnEchoActor(sys, "other"), "hello")
		for dead.Send(ask{what: "?"}) != actor.Stopped {
			say(t, spawnEchoActor(sys, fmt.Sprint("again", time.Now().UnixNano())), "wait")
		}
		got := make(chan error, 2)
		actor.Spawn(sys, "asker", func(c *actor.Context[error]) actor.Actor[error] {
			for _, to := range []actor.Ref[ask]{dead, {}} {
				actor.Ask(c, to, time.Hour, func(r actor.Reply[string]) ask { return ask{"hello", r} },
					func(a actor.Answer[string]) error { return a.Err })
			}
			return actor.Func[error](func(_ *actor.Context[error], err error) { got <- err })
		})
		say(t, spawnEchoActor(sys, "time-passes"), "x")
		for range 2 {
			settle(on)
			if err := <-got; !errors.Is(err, actor.ErrStopped) {
				t.Errorf("asking the dead: %v", err)
			}
		}
	})
}

func TestPanicRestartsActorAndKeepsMailbox(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		ref := spawnEchoActor(sys, "p")
		say(t, ref, "one")
		var panicked *actor.PanicError
		if err := sayErr(ref, "panic"); !errors.As(err, &panicked) || panicked.Path != "p" || panicked.Value != "told to" {
			t.Errorf("the request that was being handled is answered %v", err)
		}
		if got := say(t, ref, "heard"); got != "" {
			t.Errorf("state %q survived the restart", got)
		}
		if got := say(t, ref, "restarts"); got != "1" {
			t.Errorf("%s restarts", got)
		}
	})
}

func TestExhaustedBudgetRestartsOnlyTheParent(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		children := make(chan actor.Ref[ask], 10)
		branch := actor.Spawn(sys, "branch", func(c *actor.Context[ask]) actor.Actor[ask] {
			children <- spawnEchoActor(c, "leaf", actor.Restarts(2, time.Minute))
			return &echoActor{}
		})
		other := spawnEchoActor(sys, "other")
		say(t, branch, "before")
		leaf := <-children
		for range 3 {
			_ = sayErr(leaf, "panic")
		}
		settle(on)
		renewed := <-children
		if err := sayErr(leaf, "hello"); !errors.Is(err, actor.ErrStopped) {
			t.Errorf("the leaf beyond its budget answers %v", err)
		}
		if got := say(t, renewed, "hello"); got != "heard hello" {
			t.Errorf("the renewed leaf: %q", got)
		}
		if got := say(t, branch, "heard"); got != "" {
			t.Errorf("the branch kept its state: %q", got)
		}
		if got := say(t, other, "hello"); got != "heard hello" {
			t.Errorf("the neighbour: %q", got)
		}
		if err := sys.Err(); err != nil {
			t.Errorf("the system ended: %v", err)
		}
	})
}

func TestExhaustedTopLevelBudgetTerminatesSystem(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		ref := spawnEchoActor(sys, "top", actor.Restarts(1, time.Minute))
		_ = sayErr(ref, "panic")
		_ = sayErr(ref, "panic")
		err := sys.Stop(testTimeout)
		var budget *actor.BudgetError
		if !errors.As(err, &budget) || budget.Path != "top" {
			t.Errorf("the system ended with %v", err)
		}
	})
}

// The root may receive the stop before it receives the failure.
func TestStopReturnsEarlierFailure(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		for range 100 {
			sys := actor.NewSystem("n1", on)
			ref := spawnEchoActor(sys, "top", actor.Restarts(1, time.Minute))
			ref.Send(ask{what: "panic"})
			ref.Send(ask{what: "panic"})
			err := sys.Stop(testTimeout)
			if budget := (*actor.BudgetError)(nil); !errors.As(err, &budget) {
				t.Fatalf("the system ended with %v", err)
			}
		}
	})
}

func TestBudgetIsCountedWithinItsWindow(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	defer stop(t, sys)
	ref := spawnEchoActor(sys, "p", actor.Restarts(1, 10*time.Second))
	for range 5 {
		_ = sayErr(ref, "panic")
		w.Run(11 * time.Second)
	}
	if got := say(t, ref, "restarts"); got != "5" {
		t.Errorf("%s restarts, want 5 spread over five windows", got)
	}
}

func TestStopIsDeliveredOnce(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		ended := make(chan string, 10)
		child := make(chan actor.Ref[ask], 1)
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[ask]) actor.Actor[ask] {
			child <- actor.Spawn(c, "child", func(*actor.Context[ask]) actor.Actor[ask] { return &echoActor{stopped: ended} })
			return &echoActor{}
		})
		say(t, parent, "hello")
		ref := <-child
		ref.Send(ask{what: "stop yourself"}) // The child stops itself,
		parent.Stop()                        // its parent stops it,
		ref.Stop()                           // and so does the test.
		ref.Stop()
		stop(t, sys)
		if len(ended) != 1 {
			t.Errorf("stopped %d times", len(ended))
		}
		if ref.Stop() {
			t.Error("stopping an actor that is not there claims that there was one")
		}
		if (actor.Ref[ask]{}).Stop() {
			t.Error("stopping nobody claims that there was somebody")
		}
	})
}

func TestPanicInStoppedStillTerminatesActor(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		watched := make(chan actor.Ended, 1)
		ref := actor.Spawn(sys, "p", func(*actor.Context[ask]) actor.Actor[ask] {
			return &echoActor{onStop: func() { panic("last words") }}
		})
		watching := make(chan struct{})
		actor.Spawn(sys, "watcher", func(c *actor.Context[actor.Ended]) actor.Actor[actor.Ended] {
			actor.Watch(c, ref, func(e actor.Ended) actor.Ended { return e })
			close(watching)
			return actor.Func[actor.Ended](func(_ *actor.Context[actor.Ended], e actor.Ended) { watched <- e })
		})
		settle(on)
		<-watching
		ref.Send(ask{what: "stop yourself"})
		settle(on)
		e := <-watched
		var panicked *actor.PanicError
		if !errors.As(e.Err, &panicked) {
			t.Errorf("ended with %v", e.Err)
		}
		stop(t, sys)
	})
}

func TestWatchOfTerminatedActorNotifiesImmediately(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		ended := make(chan actor.Ended, 3)
		first := spawnEchoActor(sys, "first")
		spawn := func(name string) {
			actor.Spawn(sys, name, func(c *actor.Context[actor.Ended]) actor.Actor[actor.Ended] {
				actor.Watch(c, first, func(e actor.Ended) actor.Ended { return e })
				return actor.Func[actor.Ended](func(_ *actor.Context[actor.Ended], e actor.Ended) { ended <- e })
			})
			settle(on)
		}
		spawn("before")
		first.Stop()
		settle(on)
		if e := <-ended; e.Path != "first" {
			t.Errorf("told of the end of %q", e.Path)
		}
		spawn("after")
		if e := <-ended; e.Path != "first" || !errors.Is(e.Err, actor.ErrStopped) && e.Err != nil {
			t.Errorf("a late watcher is told %+v", e)
		}
	})
}

func TestStopTimesOutAndNamesHungChild(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	sys := actor.NewSystem("n1", actor.Live())
	release := make(chan struct{})
	defer close(release)
	hanging := make(chan struct{})
	parent := actor.Spawn(sys, "parent", func(c *actor.Context[ask]) actor.Actor[ask] {
		actor.Spawn(c, "fine", func(*actor.Context[ask]) actor.Actor[ask] { return &echoActor{} })
		hung := actor.Spawn(c, "hung", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { close(hanging); <-release })
		})
		hung.Send(1)
		return &echoActor{}
	})
	say(t, parent, "hello")
	<-hanging
	err := sys.Stop(5 * time.Second) // The parent has nine tenths of this time, and still reports the hung child.
	var hung *actor.HungError
	if !errors.As(err, &hung) || !slices.Equal(hung.Paths, []string{"parent/hung"}) {
		t.Errorf("stop: %v", err)
	}
}

func TestConstructorPanicCountsAgainstBudget(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		tries := 0
		actor.Spawn(sys, "stillborn", func(*actor.Context[ask]) actor.Actor[ask] {
			tries++
			panic("no luck")
		}, actor.Restarts(3, time.Minute), actor.EndsAlone())
		other := spawnEchoActor(sys, "other")
		say(t, other, "hello")
		stop(t, sys)
		if tries != 4 {
			t.Errorf("constructed %d times, want once and three restarts", tries)
		}
	})
}

func TestMessagesSentDuringRestartAreKept(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		ref := actor.Spawn(sys, "p", func(c *actor.Context[ask]) actor.Actor[ask] {
			spawnEchoActor(c, "child") // The restart waits for this child to terminate.
			return &echoActor{}
		})
		ref.Send(ask{what: "panic"})
		for i := range 20 {
			ref.Send(ask{what: fmt.Sprint(i)})
		}
		if got := say(t, ref, "heard"); got != "0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19" {
			t.Errorf("after the restart: %q", got)
		}
	})
}

func TestGoexitInAHandlerIsAFailure(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	defer stop(t, sys)
	ref := actor.Spawn(sys, "p", func(c *actor.Context[func()]) actor.Actor[func()] {
		return actor.Func[func()](func(_ *actor.Context[func()], f func()) { f() })
	})
	ref.Send(func() { runtimeGoexit() })
	done := make(chan struct{})
	ref.Send(func() { close(done) })
	<-done
}
