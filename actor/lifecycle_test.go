package actor_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

// onBoth runs a test live and in the simulator, which must behave the same.
func onBoth(t *testing.T, test func(t *testing.T, on actor.Executor)) {
	t.Run("live", func(t *testing.T) { test(t, actor.Live()) })
	for _, seed := range []uint64{1, 2, 3} {
		t.Run(fmt.Sprintf("simulator-%d", seed), func(t *testing.T) { test(t, actor.NewSimulator(seed)) })
	}
}

// query is the message of the test actors below.
type query struct {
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

func mustCall(t *testing.T, to actor.Ref[query], what string) string {
	t.Helper()
	reply, err := actor.Call(to, testTimeout, func(r actor.Reply[string]) query { return query{what, r} })
	if err != nil {
		t.Fatalf("the request %q to %s failed with %v, want a reply", what, to.Path(), err)
	}
	return reply
}

func callError(to actor.Ref[query], what string) error {
	_, err := actor.Call(to, testTimeout, func(r actor.Reply[string]) query { return query{what, r} })
	return err
}

// echoActor records the messages that it receives and replies to them. Some messages are commands.
type echoActor struct {
	received []string
	stopped  chan<- string
	onStop   func()
}

func (p *echoActor) Receive(c *actor.Context[query], m query) {
	switch m.what {
	case "panic":
		panic("told to")
	case "stop yourself":
		c.Stop()
		m.reply.Send("stopping")
		return
	case "heard":
		m.reply.Send(strings.Join(p.received, ","))
		return
	case "restarts":
		m.reply.Send(fmt.Sprint(c.Restarts()))
		return
	}
	p.received = append(p.received, m.what)
	m.reply.Send("heard " + m.what)
}

func (p *echoActor) Stopped() {
	if p.onStop != nil {
		p.onStop()
	}
	if p.stopped != nil {
		p.stopped <- strings.Join(p.received, ",")
	}
}

func spawnEchoActor(s actor.Scope, name string, opts ...actor.Option) actor.Ref[query] {
	return actor.Spawn(s, name, func(*actor.Context[query]) actor.Actor[query] { return &echoActor{} }, opts...)
}

func stop(t *testing.T, sys *actor.System) {
	t.Helper()
	if err := sys.Stop(testTimeout); err != nil {
		t.Errorf("Stop returned %v, want nil", err)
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
		ref := actor.Spawn(sys, "late", func(*actor.Context[query]) actor.Actor[query] {
			<-release
			return &echoActor{}
		})

		for i := range 10 {
			if d := ref.Send(query{what: fmt.Sprint(i)}); d != actor.Accepted {
				t.Fatalf("message %d before the start is %v, want accepted", i, d)
			}
		}

		select {
		case <-release:
		default:
			close(release)
		}

		if got, want := mustCall(t, ref, "heard"), "0,1,2,3,4,5,6,7,8,9"; got != want {
			t.Errorf("the actor received %q, want %q", got, want)
		}
	})
}

// rejectable is a message that reports its rejection on a channel.
type rejectable struct {
	n          int
	rejections chan<- error
}

func (r rejectable) Refuse(cause error) { r.rejections <- cause }

func TestStopLosesNoMessageSilently(t *testing.T) {
	for round := range 200 {
		sys := actor.NewSystem("n1", actor.Live())
		const senders, each = 4, 50
		rejections := make(chan error, senders*each)
		handled := 0
		ref := actor.Spawn(sys, "sponge", func(*actor.Context[rejectable]) actor.Actor[rejectable] {
			return actor.Func[rejectable](func(*actor.Context[rejectable], rejectable) { handled++ })
		}, actor.Capacity(8))

		counts := make(chan int, senders)
		for range senders {
			go func() {
				rejected := 0
				for i := range each {
					if d := ref.Send(rejectable{n: i, rejections: rejections}); d == actor.Rejected {
						rejected++
					}
				}
				counts <- rejected
			}()
		}

		ref.Stop()
		rejected := 0
		for range senders {
			rejected += <-counts
		}
		stop(t, sys)

		// If the mailbox was full, a goroutine delivers the stop signal. If the actor has terminated in the meantime,
		// that goroutine helps to empty the mailbox, and may still be rejecting a message when the stop returns.
		notified := 0
		for late := time.After(testTimeout); handled+rejected+notified < senders*each; notified++ {
			select {
			case <-rejections:
			case <-late:
				t.Fatalf("round %d: %d handled + %d rejected + %d notified = %d, want %d",
					round, handled, rejected, notified, handled+rejected+notified, senders*each)
			}
		}
		if len(rejections) > 0 {
			t.Fatalf("round %d: %d more messages were notified of a rejection, want 0", round, len(rejections))
		}
	}
}

func TestStopDrainsQueueAndRejectsNewMessages(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		stopped := make(chan string, 1)
		gate := make(chan struct{})
		if _, simulated := on.(*actor.Simulator); simulated {
			close(gate)
		}
		ref := actor.Spawn(sys, "p", func(*actor.Context[query]) actor.Actor[query] {
			<-gate
			return &echoActor{stopped: stopped}
		})

		ref.Send(query{what: "a"})
		ref.Send(query{what: "b"})
		ref.Stop()

		select {
		case <-gate:
		default:
			close(gate)
		}
		stop(t, sys)

		if got := <-stopped; got != "a,b" {
			t.Errorf("the actor handled %q before it terminated, want a,b", got)
		}
		if err := callError(ref, "c"); !errors.Is(err, actor.ErrStopped) {
			t.Errorf("a request after the termination failed with %v, want %v", err, actor.ErrStopped)
		}
		if d := ref.Send(query{what: "d"}); d != actor.Stopped {
			t.Errorf("a message after the termination is %v, want stopped", d)
		}
	})
}

func TestAskToTerminatedActorFailsImmediately(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		dead := spawnEchoActor(sys, "dead")
		dead.Stop()
		mustCall(t, spawnEchoActor(sys, "other"), "hello")
		for dead.Send(query{what: "?"}) != actor.Stopped {
			mustCall(t, spawnEchoActor(sys, fmt.Sprint("again", time.Now().UnixNano())), "wait")
		}

		got := make(chan error, 2)
		actor.Spawn(sys, "asker", func(c *actor.Context[error]) actor.Actor[error] {
			for _, to := range []actor.Ref[query]{dead, {}} {
				actor.Ask(c, to, time.Hour, func(r actor.Reply[string]) query { return query{"hello", r} },
					func(a actor.Answer[string]) error { return a.Err })
			}
			return actor.Func[error](func(_ *actor.Context[error], err error) { got <- err })
		})

		mustCall(t, spawnEchoActor(sys, "time-passes"), "x")
		for range 2 {
			settle(on)
			if err := <-got; !errors.Is(err, actor.ErrStopped) {
				t.Errorf("a request to a terminated actor failed with %v, want %v", err, actor.ErrStopped)
			}
		}
	})
}

func TestPanicRestartsActorAndKeepsMailbox(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		ref := spawnEchoActor(sys, "p")
		mustCall(t, ref, "one")

		err := callError(ref, "panic")
		expectPanicError(t, err, "told to")
		if panicked, ok := errors.AsType[*actor.PanicError](err); ok && panicked.Path != "p" {
			t.Errorf("the panic has the path %q, want p", panicked.Path)
		}

		if got := mustCall(t, ref, "heard"); got != "" {
			t.Errorf("the state after the restart is %q, want none", got)
		}
		if got := mustCall(t, ref, "restarts"); got != "1" {
			t.Errorf("got %s restarts, want 1", got)
		}
	})
}

func TestExhaustedBudgetRestartsOnlyTheParent(t *testing.T) {
	const budget = 2
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		children := make(chan actor.Ref[query], 10)
		branch := actor.Spawn(sys, "branch", func(c *actor.Context[query]) actor.Actor[query] {
			children <- spawnEchoActor(c, "leaf", actor.Restarts(budget, time.Minute))
			return &echoActor{}
		})
		other := spawnEchoActor(sys, "other")
		mustCall(t, branch, "before")
		leaf := <-children

		for range budget + 1 {
			_ = callError(leaf, "panic")
		}
		settle(on)
		renewed := <-children

		if err := callError(leaf, "hello"); !errors.Is(err, actor.ErrStopped) {
			t.Errorf("a request to the leaf beyond its budget failed with %v, want %v", err, actor.ErrStopped)
		}
		if got := mustCall(t, renewed, "hello"); got != "heard hello" {
			t.Errorf("the new leaf replied %q, want %q", got, "heard hello")
		}
		if got := mustCall(t, branch, "heard"); got != "" {
			t.Errorf("the state of the branch is %q, want none after its restart", got)
		}
		if got := mustCall(t, other, "hello"); got != "heard hello" {
			t.Errorf("the sibling of the branch replied %q, want %q", got, "heard hello")
		}
		if err := sys.Err(); err != nil {
			t.Errorf("the system terminated with %v, want it to keep running", err)
		}
	})
}

func TestExhaustedTopLevelBudgetTerminatesSystem(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		ref := spawnEchoActor(sys, "top", actor.Restarts(1, time.Minute))
		_ = callError(ref, "panic")
		_ = callError(ref, "panic")

		err := sys.Stop(testTimeout)
		budget, ok := errors.AsType[*actor.BudgetError](err)
		if !ok {
			t.Fatalf("Stop returned %v, want a BudgetError", err)
		}
		if budget.Path != "top" {
			t.Errorf("the error has the path %q, want top", budget.Path)
		}
	})
}

// The root may receive the stop before it receives the failure.
func TestStopReturnsEarlierFailure(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		for range 100 {
			sys := actor.NewSystem("n1", on)
			ref := spawnEchoActor(sys, "top", actor.Restarts(1, time.Minute))
			ref.Send(query{what: "panic"})
			ref.Send(query{what: "panic"})
			err := sys.Stop(testTimeout)
			if _, ok := errors.AsType[*actor.BudgetError](err); !ok {
				t.Fatalf("Stop returned %v, want a BudgetError", err)
			}
		}
	})
}

func TestBudgetIsCountedWithinItsWindow(t *testing.T) {
	const window = 10 * time.Second
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	defer stop(t, sys)
	ref := spawnEchoActor(sys, "p", actor.Restarts(1, window))

	for range 5 {
		_ = callError(ref, "panic")
		w.Run(window + time.Second)
	}
	if got := mustCall(t, ref, "restarts"); got != "5" {
		t.Errorf("%s restarts, want 5 spread over five windows", got)
	}
}

func TestStopIsDeliveredOnce(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		stopped := make(chan string, 10)
		child := make(chan actor.Ref[query], 1)
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[query]) actor.Actor[query] {
			child <- actor.Spawn(c, "child", func(*actor.Context[query]) actor.Actor[query] {
				return &echoActor{stopped: stopped}
			})
			return &echoActor{}
		})
		mustCall(t, parent, "hello")
		ref := <-child

		ref.Send(query{what: "stop yourself"}) // The child stops itself,
		parent.Stop()                          // its parent stops it,
		ref.Stop()                             // and so does the test.
		ref.Stop()
		stop(t, sys)

		if len(stopped) != 1 {
			t.Errorf("Stopped ran %d times, want once", len(stopped))
		}
		if ref.Stop() {
			t.Error("Stop of a terminated actor returned true, want false")
		}
		if (actor.Ref[query]{}).Stop() {
			t.Error("Stop of the zero Ref returned true, want false")
		}
	})
}

func TestPanicInStoppedStillTerminatesActor(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		watched := make(chan actor.Ended, 1)
		ref := actor.Spawn(sys, "p", func(*actor.Context[query]) actor.Actor[query] {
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

		ref.Send(query{what: "stop yourself"})
		settle(on)
		e := <-watched
		if _, ok := errors.AsType[*actor.PanicError](e.Err); !ok {
			t.Errorf("the actor terminated with %v, want a PanicError", e.Err)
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
			t.Errorf("the early watcher was notified of %q, want first", e.Path)
		}

		spawn("after")
		e := <-ended
		if e.Path != "first" {
			t.Errorf("the late watcher was notified of %q, want first", e.Path)
		}
		if e.Err != nil && !errors.Is(e.Err, actor.ErrStopped) {
			t.Errorf("the late watcher got the error %v, want nil or %v", e.Err, actor.ErrStopped)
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
	parent := actor.Spawn(sys, "parent", func(c *actor.Context[query]) actor.Actor[query] {
		actor.Spawn(c, "fine", func(*actor.Context[query]) actor.Actor[query] { return &echoActor{} })
		hung := actor.Spawn(c, "hung", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) {
				close(hanging)
				<-release
			})
		})
		hung.Send(1)
		return &echoActor{}
	})

	mustCall(t, parent, "hello")
	<-hanging

	err := sys.Stop(5 * time.Second) // The parent has nine tenths of this time, and still reports the hung child.
	expectHung(t, err, "parent/hung")
}

func TestConstructorPanicCountsAgainstBudget(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		tries := 0
		actor.Spawn(sys, "stillborn", func(*actor.Context[query]) actor.Actor[query] {
			tries++
			panic("no luck")
		}, actor.Restarts(3, time.Minute), actor.EndsAlone())
		other := spawnEchoActor(sys, "other")
		mustCall(t, other, "hello")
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
		ref := actor.Spawn(sys, "p", func(c *actor.Context[query]) actor.Actor[query] {
			spawnEchoActor(c, "child") // The restart waits for this child to terminate.
			return &echoActor{}
		})

		ref.Send(query{what: "panic"})
		for i := range 20 {
			ref.Send(query{what: fmt.Sprint(i)})
		}
		const want = "0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19"
		if got := mustCall(t, ref, "heard"); got != want {
			t.Errorf("after the restart, the actor received %q, want %q", got, want)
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
