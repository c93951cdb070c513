package actor_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// outcomes collects the outcomes of a requester's requests, as text.
type outcomes struct{ texts []string }

func (o *outcomes) add(a actor.Answer[string]) {
	if a.Err != nil {
		o.texts = append(o.texts, a.Err.Error())
	} else {
		o.texts = append(o.texts, a.Value)
	}
}

// spawnRequester spawns an actor that sends one request to each target, with timeout d.
func spawnRequester(s actor.Scope, d time.Duration, what string, to ...actor.Ref[query]) *outcomes {
	type outcome = actor.Answer[string]
	o := &outcomes{}
	actor.Spawn(s, fmt.Sprintf("asker-%s", what), func(c *actor.Context[outcome]) actor.Actor[outcome] {
		for _, target := range to {
			actor.Ask(c, target, d, func(r actor.Reply[string]) query { return query{what, r} }, identity)
		}
		return actor.Func[outcome](func(_ *actor.Context[outcome], a outcome) { o.add(a) })
	})
	return o
}

// lateReplier keeps each Reply, and replies twice when it receives "answer".
type lateReplier struct{ kept []actor.Reply[string] }

func (s *lateReplier) Receive(_ *actor.Context[query], m query) {
	if m.what != "answer" {
		s.kept = append(s.kept, m.reply)
		return
	}

	for _, r := range s.kept {
		r.Send("at last")
		r.Send("and again")
	}
	m.reply.Send("done")
}

func late(sys *actor.System, path string) uint64 {
	for _, s := range sys.Stats() {
		if s.Path == path {
			return s.Late
		}
	}
	return 0
}

func TestDuplicateReplyIsCountedAsLate(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	target := actor.Spawn(sys, "sphinx", func(*actor.Context[query]) actor.Actor[query] { return &lateReplier{} })
	o := spawnRequester(sys, time.Minute, "early", target)
	w.Run(time.Second)

	mustCall(t, target, "answer")
	w.Run(time.Second)
	if got := strings.Join(o.texts, "; "); got != "at last" {
		t.Errorf("the outcomes are %q, want only the first reply", got)
	}

	if n := late(sys, "asker-early"); n != 1 {
		t.Errorf("%d late replies were counted, want 1", n)
	}
}

func TestReplyAfterTimeoutIsCountedAsLate(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	target := actor.Spawn(sys, "sphinx", func(*actor.Context[query]) actor.Actor[query] { return &lateReplier{} })
	o := spawnRequester(sys, time.Second, "q", target, target)

	w.Run(999 * time.Millisecond)
	if len(o.texts) != 0 {
		t.Errorf("the outcomes before the deadline are %q, want none", o.texts)
	}

	w.Run(time.Millisecond)
	if len(o.texts) != 2 {
		t.Fatalf("the outcomes at the deadline are %q, want two", o.texts)
	}
	if o.texts[0] != actor.ErrTimeout.Error() {
		t.Errorf("the first outcome is %q, want %q", o.texts[0], actor.ErrTimeout)
	}

	mustCall(t, target, "answer")
	w.Run(time.Second)
	if len(o.texts) != 2 {
		t.Errorf("the outcomes after the deadline are %q, want only the two timeouts", o.texts)
	}

	for _, s := range sys.Stats() {
		if s.Path != "asker-q" {
			continue
		}
		if s.Late != 4 {
			t.Errorf("%d late replies were counted, want 4: two for each request", s.Late)
		}
		if s.Asking != 0 {
			t.Errorf("%d requests are open, want 0", s.Asking)
		}
	}
}

func TestReplyIsDeliveredToFullMailbox(t *testing.T) {
	const requests = 100
	type outcome = actor.Answer[string]
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		target := spawnEchoActor(sys, "target", actor.Capacity(256))

		done := make(chan int, 1)
		actor.Spawn(sys, "asker", func(c *actor.Context[outcome]) actor.Actor[outcome] {
			for range requests {
				actor.Ask(c, target, testTimeout, func(r actor.Reply[string]) query { return query{"x", r} }, identity)
			}

			got := 0
			return actor.Func[outcome](func(_ *actor.Context[outcome], a outcome) {
				if a.Err != nil {
					t.Errorf("outcome %d is %v, want a reply", got, a.Err)
				}
				got++
				if got == requests {
					done <- got
				}
			})
		}, actor.Capacity(1))

		settle(on)
		<-done
	})
}

func TestRequestCanBeForwarded(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		back := spawnEchoActor(sys, "back")
		front := actor.Spawn(sys, "front", func(*actor.Context[query]) actor.Actor[query] {
			return actor.Func[query](func(_ *actor.Context[query], m query) { back.Send(m) })
		})

		if got := mustCall(t, front, "hello"); got != "heard hello" {
			t.Errorf("the reply is %q, want %q", got, "heard hello")
		}
	})
}

func TestAskSelf(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)

		type message struct {
			request actor.Reply[int]
			reply   actor.Answer[int]
			kind    string
		}

		done := make(chan actor.Answer[int], 1)
		ref := actor.Spawn(sys, "narcissus", func(*actor.Context[message]) actor.Actor[message] {
			return actor.Func[message](func(c *actor.Context[message], m message) {
				switch m.kind {
				case "begin":
					actor.Ask(c, c.Self(), testTimeout,
						func(r actor.Reply[int]) message { return message{kind: "question", request: r} },
						func(a actor.Answer[int]) message { return message{kind: "answer", reply: a} })
				case "question":
					m.request.Send(42)
				case "answer":
					done <- m.reply
				}
			})
		})

		ref.Send(message{kind: "begin"})
		settle(on)
		if got, want := <-done, (actor.Answer[int]{Value: 42}); got != want {
			t.Errorf("the outcome is %+v, want %+v", got, want)
		}
	})
}

func TestRestartDiscardsPendingReplies(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	target := actor.Spawn(sys, "sphinx", func(*actor.Context[query]) actor.Actor[query] { return &lateReplier{} })
	replies := 0
	ref := actor.Spawn(sys, "asker", func(c *actor.Context[string]) actor.Actor[string] {
		if c.Restarts() == 0 {
			actor.Ask(c, target, time.Minute, func(r actor.Reply[string]) query { return query{"q", r} },
				func(actor.Answer[string]) string { return "answer" })
		}
		return actor.Func[string](func(_ *actor.Context[string], m string) {
			if m == "panic" {
				panic(m)
			}
			replies++
		})
	})

	ref.Send("panic")
	w.Run(time.Second)
	mustCall(t, target, "answer")
	w.Run(2 * time.Minute)

	if replies != 0 {
		t.Errorf("the second incarnation received %d replies to the first, want 0", replies)
	}
}

func TestDroppedRequestFailsWithErrFull(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	target := actor.Spawn(sys, "busy", func(*actor.Context[query]) actor.Actor[query] { return &echoActor{} },
		actor.Capacity(1), actor.WhenFull(actor.DropOldest))
	o := spawnRequester(sys, time.Minute, "q", target, target, target)
	w.Run(time.Second)

	got := strings.Join(o.texts, "; ")
	if strings.Count(got, actor.ErrFull.Error()) != 2 {
		t.Errorf("the outcomes are %q, want %q twice", got, actor.ErrFull)
	}
	mustContain(t, got, "heard q")

	var none actor.Ref[query]
	if err := callError(none, "hello"); !errors.Is(err, actor.ErrStopped) {
		t.Errorf("a call to the zero Ref returned %v, want %v", err, actor.ErrStopped)
	}
}

// A caller is reused, so failures of earlier calls must not displace the reply to a later call.
func TestLateFailuresDoNotDisplaceReply(t *testing.T) {
	const keptMax = 8 // the number of earlier calls that get further replies
	sys := actor.NewSystem("n1", actor.Live())
	defer stop(t, sys)

	var kept []actor.Reply[int]
	ref := actor.Spawn(sys, "answers", func(*actor.Context[actor.Reply[int]]) actor.Actor[actor.Reply[int]] {
		return actor.Func[actor.Reply[int]](func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) {
			for _, earlier := range kept {
				earlier.Send(-1)
			}
			r.Send(len(kept))
			for _, earlier := range kept {
				earlier.Send(-1)
			}
			kept = append(kept, r)
			if len(kept) > keptMax {
				kept = kept[1:]
			}
		})
	})

	for i := range 1000 {
		n, err := actor.Call(ref, testTimeout, identity)
		if err != nil {
			t.Fatalf("call %d returned %v, want a reply", i, err)
		}
		if want := min(i, keptMax); n != want {
			t.Fatalf("the reply to call %d is %d, want %d", i, n, want)
		}
	}
}

func TestCallContextReturnsOnCancel(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)

		ctx, cancel := context.WithCancelCause(t.Context())
		tired := errors.New("tired")
		ref := actor.Spawn(sys, "silent", func(*actor.Context[query]) actor.Actor[query] {
			return actor.Func[query](func(_ *actor.Context[query], m query) {
				if m.what == "answer" {
					m.reply.Send("here")
				} else {
					cancel(tired)
				}
			})
		})
		call := func(what string) (string, error) {
			return actor.CallContext(ctx, ref, func(r actor.Reply[string]) query { return query{what, r} })
		}

		reply, err := call("answer")
		if err != nil {
			t.Errorf("the call returned %v, want a reply", err)
		}
		if reply != "here" {
			t.Errorf("the reply is %q, want %q", reply, "here")
		}

		for range 2 { // The context is cancelled during the first call, and before the second.
			if _, err := call("be silent"); !errors.Is(err, tired) {
				t.Errorf("the call returned %v, want the context's cause, %v", err, tired)
			}
		}
	})
}

// backlogged spawns an actor that calls start, and then has a backlog of one second. It returns what else it handles.
func backlogged(sys *actor.System, start func(*actor.Context[string])) (self actor.Ref[string], handled *[]string) {
	const serviceTime = 20 * time.Millisecond
	handled = new([]string)
	return actor.Spawn(sys, "busy", func(c *actor.Context[string]) actor.Actor[string] {
		start(c)
		for range time.Second / serviceTime {
			c.Self().Send("job")
		}
		return actor.Func[string](func(_ *actor.Context[string], m string) {
			if m != "job" {
				*handled = append(*handled, m)
			}
		})
	}, actor.ServiceTime(serviceTime)), handled
}

func TestTimelyReplyIsDeliveredDespiteAnEarlierTimer(t *testing.T) {
	for _, cancelled := range []bool{false, true} { // The wake-up of a cancelled timer still arrives.
		w := actor.NewSimulator(1)
		sys := actor.NewSystem("n1", w)
		target := actor.Spawn(sys, "sphinx", func(*actor.Context[query]) actor.Actor[query] { return &lateReplier{} })
		_, handled := backlogged(sys, func(c *actor.Context[string]) {
			actor.Ask(c, target, 800*time.Millisecond,
				func(r actor.Reply[string]) query { return query{"question", r} },
				func(a actor.Answer[string]) string { return fmt.Sprint(a.Value, a.Err) })
			timer := c.After(30*time.Millisecond, "job")
			if cancelled {
				timer.Cancel()
			}
		})

		w.At(200*time.Millisecond, func() { target.Send(query{what: "answer"}) })
		w.Run(time.Minute)

		if got, want := strings.Join(*handled, "; "), "at last<nil>"; got != want {
			t.Errorf("cancelled %v: the actor has handled %q, want %q", cancelled, got, want)
		}
	}
}

func TestTimersWaitBehindEarlierMessagesAndThenFireTogether(t *testing.T) {
	w := actor.NewSimulator(1)
	self, handled := backlogged(actor.NewSystem("n1", w), func(c *actor.Context[string]) {
		for _, ms := range []time.Duration{30, 700, 800, 900} {
			c.After(ms*time.Millisecond, (ms * time.Millisecond).String())
		}
	})

	w.At(200*time.Millisecond, func() { self.Send("early") })
	w.At(1055*time.Millisecond, func() { self.Send("late") })
	w.Run(time.Minute)

	if got, want := strings.Join(*handled, " "), "30ms early 700ms 800ms 900ms late"; got != want {
		t.Errorf("the order is %q, want %q", got, want)
	}
}
