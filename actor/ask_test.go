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
	o := &outcomes{}
	actor.Spawn(s, fmt.Sprintf("asker-%s", what), func(c *actor.Context[actor.Answer[string]]) actor.Actor[actor.Answer[string]] {
		for _, target := range to {
			actor.Ask(c, target, d, func(r actor.Reply[string]) query { return query{what, r} },
				func(a actor.Answer[string]) actor.Answer[string] { return a })
		}
		return actor.Func[actor.Answer[string]](func(_ *actor.Context[actor.Answer[string]], a actor.Answer[string]) { o.add(a) })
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
		t.Errorf("told %q", got)
	}
	if n := late(sys, "asker-early"); n != 1 {
		t.Errorf("%d late answers counted, want 1", n)
	}
}

func TestReplyAfterTimeoutIsCountedAsLate(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	target := actor.Spawn(sys, "sphinx", func(*actor.Context[query]) actor.Actor[query] { return &lateReplier{} })
	o := spawnRequester(sys, time.Second, "q", target, target)
	w.Run(999 * time.Millisecond)
	if len(o.texts) != 0 {
		t.Errorf("told %q before the deadline", o.texts)
	}
	w.Run(time.Millisecond)
	if len(o.texts) != 2 || o.texts[0] != actor.ErrTimeout.Error() {
		t.Errorf("told %q at the deadline", o.texts)
	}
	mustCall(t, target, "answer")
	w.Run(time.Second)
	if len(o.texts) != 2 {
		t.Errorf("told %q after the deadline", o.texts)
	}
	for _, s := range sys.Stats() {
		if s.Path == "asker-q" && (s.Late != 4 || s.Asking != 0) {
			t.Errorf("%+v", s)
		}
	}
}

func TestReplyIsDeliveredToFullMailbox(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		target := actor.Spawn(sys, "target", func(*actor.Context[query]) actor.Actor[query] { return &echoActor{} }, actor.Capacity(256))
		done := make(chan int, 1)
		actor.Spawn(sys, "asker", func(c *actor.Context[actor.Answer[string]]) actor.Actor[actor.Answer[string]] {
			for range 100 { // a hundred replies for a mailbox with capacity 1
				actor.Ask(c, target, testTimeout, func(r actor.Reply[string]) query { return query{"x", r} },
					func(a actor.Answer[string]) actor.Answer[string] { return a })
			}
			got := 0
			return actor.Func[actor.Answer[string]](func(_ *actor.Context[actor.Answer[string]], a actor.Answer[string]) {
				if a.Err != nil {
					t.Errorf("answer %d: %v", got, a.Err)
				}
				if got++; got == 100 {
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
			t.Errorf("answered %q", got)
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
					actor.Ask(c, c.Self(), testTimeout, func(r actor.Reply[int]) message { return message{kind: "question", request: r} },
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
		if a := <-done; a.Value != 42 || a.Err != nil {
			t.Errorf("answered %+v", a)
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
		t.Errorf("the second incarnation heard %d answers to the first", replies)
	}
}

func TestDroppedRequestFailsWithErrFull(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	target := actor.Spawn(sys, "busy", func(*actor.Context[query]) actor.Actor[query] { return &echoActor{} },
		actor.Capacity(1), actor.WhenFull(actor.DropOldest))
	o := spawnRequester(sys, time.Minute, "q", target, target, target)
	w.Run(time.Second)
	if got := strings.Join(o.texts, "; "); strings.Count(got, actor.ErrFull.Error()) != 2 || !strings.Contains(got, "heard q") {
		t.Errorf("told %q", got)
	}
	var none actor.Ref[query]
	if err := callError(none, "hello"); !errors.Is(err, actor.ErrStopped) {
		t.Errorf("calling nobody: %v", err)
	}
}

// A caller is reused, so failures of earlier calls must not displace the reply to a later call.
func TestLateFailuresDoNotDisplaceReply(t *testing.T) {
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
			if kept = append(kept, r); len(kept) > 8 {
				kept = kept[1:]
			}
		})
	})
	same := func(r actor.Reply[int]) actor.Reply[int] { return r }
	for i := range 1000 {
		if n, err := actor.Call(ref, testTimeout, same); n != min(i, 8) || err != nil {
			t.Fatalf("call %d: %d, %v", i, n, err)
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
		if reply, err := call("answer"); reply != "here" || err != nil {
			t.Errorf("%q, %v", reply, err)
		}
		for range 2 { // The context is cancelled during the first call, and before the second.
			if _, err := call("be silent"); !errors.Is(err, tired) {
				t.Errorf("%v, want the cause of the context's end", err)
			}
		}
	})
}

// backlogged spawns an actor that calls start, and then has a backlog of one second. It returns what else it handles.
func backlogged(sys *actor.System, start func(*actor.Context[string])) (self actor.Ref[string], handled *[]string) {
	handled = new([]string)
	return actor.Spawn(sys, "busy", func(c *actor.Context[string]) actor.Actor[string] {
		start(c)
		for range 50 {
			c.Self().Send("job")
		}
		return actor.Func[string](func(_ *actor.Context[string], m string) {
			if m != "job" {
				*handled = append(*handled, m)
			}
		})
	}, actor.ServiceTime(20*time.Millisecond)), handled
}

func TestTimelyReplyIsDeliveredDespiteAnEarlierTimer(t *testing.T) {
	for _, cancelled := range []bool{false, true} { // The wake-up of a cancelled timer still arrives.
		w := actor.NewSimulator(1)
		sys := actor.NewSystem("n1", w)
		target := actor.Spawn(sys, "sphinx", func(*actor.Context[query]) actor.Actor[query] { return &lateReplier{} })
		_, handled := backlogged(sys, func(c *actor.Context[string]) {
			actor.Ask(c, target, 800*time.Millisecond, func(r actor.Reply[string]) query { return query{"question", r} },
				func(a actor.Answer[string]) string { return fmt.Sprint(a.Value, a.Err) })
			if timer := c.After(30*time.Millisecond, "job"); cancelled {
				timer.Cancel()
			}
		})
		w.At(200*time.Millisecond, func() { target.Send(query{what: "answer"}) })
		w.Run(time.Minute)
		if got := strings.Join(*handled, "; "); got != "at last<nil>" {
			t.Errorf("cancelled %v: the actor has handled %q", cancelled, got)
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
