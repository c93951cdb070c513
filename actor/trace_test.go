package actor_test

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/schedule"
)

// traceLog is a tracer that keeps all records. They pass through a channel, because in a live system they come from
// many goroutines.
type traceLog struct {
	records chan actor.Record
}

type traceBuffer struct {
	log    *traceLog
	unsent []actor.Record
}

func newTraceLog() *traceLog { return &traceLog{records: make(chan actor.Record, 1<<16)} }

func (b *traceLog) Trail(string) actor.Trail { return &traceBuffer{log: b} }

func (p *traceBuffer) Record(r *actor.Record) { p.unsent = append(p.unsent, *r) }

func (p *traceBuffer) Flush() {
	for _, r := range p.unsent {
		p.log.records <- r
	}
	p.unsent = p.unsent[:0]
}

// all removes and returns the records so far.
func (b *traceLog) all() []actor.Record {
	var all []actor.Record
	for len(b.records) > 0 {
		all = append(all, <-b.records)
	}
	return all
}

// of returns the records with the given kind and actor.
func of(all []actor.Record, kind actor.RecordKind, path string) []actor.Record {
	return slices.DeleteFunc(slices.Clone(all), func(r actor.Record) bool { return r.Kind != kind || r.Path != path })
}

// traced returns a traced system, live or simulated, and a function that lets it become idle, stops it and returns the
// records.
func traced(t *testing.T, live bool, every int) (*actor.System, func() []actor.Record) {
	t.Helper()
	log := newTraceLog()
	var on actor.Executor
	letRun := func() { time.Sleep(time.Millisecond) }
	if live {
		on = actor.Live()
	} else {
		simulator := actor.NewSimulator(1)
		on, letRun = simulator, func() { simulator.Run(time.Second) }
	}
	tracing := actor.TraceTo(log, every)
	tracing.Name("n1:")
	sys := actor.NewSystem("n1", on, actor.WithTracing(tracing))
	return sys, func() []actor.Record {
		letRun()
		if err := sys.Stop(testTimeout); err != nil {
			t.Error(err)
		}
		return log.all()
	}
}

// bothWays runs a test on both executors.
func bothWays(t *testing.T, f func(t *testing.T, live bool)) {
	for _, live := range []bool{false, true} {
		t.Run(map[bool]string{false: "simulated", true: "live"}[live], func(t *testing.T) { f(t, live) })
	}
}

// await waits until the actors of a live system have handled the given number of messages.
func await(t *testing.T, sys *actor.System, live bool, messages uint64) {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); live; time.Sleep(time.Millisecond) {
		handled := uint64(0)
		for _, s := range sys.Stats() {
			handled += s.Received
		}
		if handled >= messages {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d of %d messages were handled", handled, messages)
		}
	}
}

type hopMessage struct{ hops int }

// chain spawns actors a, b and c that pass a hopMessage on.
func chain(sys *actor.System) actor.Ref[hopMessage] {
	var next actor.Ref[hopMessage]
	for _, name := range []string{"c", "b", "a"} {
		to := next
		next = actor.Spawn(sys, name, func(*actor.Context[hopMessage]) actor.Actor[hopMessage] {
			return actor.Func[hopMessage](func(c *actor.Context[hopMessage], l hopMessage) { to.Send(hopMessage{l.hops + 1}) })
		}, actor.Capacity(256))
	}
	return next
}

func TestTraceLinksMessagesToTheirCauses(t *testing.T) {
	bothWays(t, func(t *testing.T, live bool) {
		sys, finish := traced(t, live, 1)
		first := chain(sys)
		for i := range 100 {
			first.SendFrom(hopMessage{}, &actor.Source{ID: actor.MessageID{Of: "c1/", N: int64(i)}, Clock: uint64(i)})
		}
		first.Send(hopMessage{})
		await(t, sys, live, 3*101)
		all := finish()
		byID := make(map[string]actor.Record)
		for _, r := range all {
			if r.Kind == actor.RecordReceive {
				byID[r.ID.String()] = r
			}
		}
		handled := of(all, actor.RecordReceive, "c")
		if len(handled) != 101 {
			t.Fatalf("c handled %d letters", len(handled))
		}
		fromClient := 0
		for _, r := range handled {
			b, a := byID[r.Cause.String()], byID[byID[r.Cause.String()].Cause.String()]
			if r.From != "b" || b.Path != "b" || b.From != "a" || a.Path != "a" || a.From != "" || r.Type != "actor_test.hopMessage" {
				t.Fatalf("%+v came of %+v, which came of %+v", r, b, a)
			}
			if !(a.Clock < b.Clock && b.Clock < r.Clock) || r.Depth < 1 || r.Waited < 0 {
				t.Fatalf("clocks %d, %d, %d, depth %d, waited %v", a.Clock, b.Clock, r.Clock, r.Depth, r.Waited)
			}
			if a.ID.Of == "c1/" {
				fromClient++
			}
		}
		if fromClient != 100 {
			t.Errorf("%d of 100 chains begin with the client's message", fromClient)
		}
	})
}

func TestTraceRecordsRequestReplyAndTimeout(t *testing.T) {
	bothWays(t, func(t *testing.T, live bool) {
		type outcome = actor.Answer[string]
		sys, finish := traced(t, live, 1)
		deaf := actor.Spawn(sys, "deaf", func(*actor.Context[query]) actor.Actor[query] {
			return actor.Func[query](func(*actor.Context[query], query) {})
		})
		jobRunner := actor.Spawn(sys, "clerk", func(*actor.Context[query]) actor.Actor[query] {
			return actor.Func[query](func(_ *actor.Context[query], a query) { a.reply.Send("so") })
		})
		got := make(chan error, 2)
		client := actor.Spawn(sys, "asker", func(*actor.Context[outcome]) actor.Actor[outcome] {
			return actor.Func[outcome](func(c *actor.Context[outcome], a outcome) {
				if a.Value == "begin" {
					send := func(to actor.Ref[query], timeout time.Duration) {
						actor.Ask(c, to, timeout, func(r actor.Reply[string]) query { return query{"what", r} }, func(a outcome) outcome { return a })
					}
					send(jobRunner, time.Minute)
					send(deaf, 2*time.Millisecond)
					return
				}
				got <- a.Err
			})
		})
		client.SendFrom(outcome{Value: "begin"}, &actor.Source{ID: actor.MessageID{Of: "c1/", N: 1}})
		if live {
			<-got
			<-got
		}
		all := finish()
		requests := of(all, actor.RecordReceive, "clerk")
		if len(requests) != 1 || requests[0].Cause.String() != "c1/1" || requests[0].From != "asker" {
			t.Fatalf("the clerk handled %+v", requests)
		}
		var replies []actor.Record
		for _, r := range of(all, actor.RecordReceive, "asker") {
			if r.From == "clerk" {
				replies = append(replies, r)
			}
		}
		if len(replies) != 1 || replies[0].Cause != requests[0].ID {
			t.Errorf("the answer is %+v, of the question %+v", replies, requests[0])
		}
		if waited := of(all, actor.RecordTimeout, "asker"); len(waited) != 1 || waited[0].Cause.String() != "c1/1" {
			t.Errorf("timeouts: %+v", waited)
		}
	})
}

func TestTraceLinksTimerToItsCause(t *testing.T) {
	sys, finish := traced(t, false, 1)
	to := actor.Spawn(sys, "sleeper", func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(c *actor.Context[string], m string) {
			if m == "sleep" {
				c.After(time.Millisecond, "wake")
			}
			c.Trace(actor.RecordState, actor.Fact{About: "now", Value: m})
		})
	})
	to.SendFrom("sleep", &actor.Source{ID: actor.MessageID{Of: "c1/", N: 7}})
	all := finish()
	ticks, facts := of(all, actor.RecordTick, "sleeper"), of(all, actor.RecordState, "sleeper")
	if len(ticks) != 1 || ticks[0].Cause.String() != "c1/7" || ticks[0].At != time.Millisecond {
		t.Fatalf("ticks: %+v", ticks)
	}
	if len(facts) != 2 || facts[0].Cause.String() != "c1/7" || facts[1].Cause != ticks[0].ID || facts[1].Fact != (actor.Fact{About: "now", Value: "wake"}) {
		t.Errorf("said: %+v", facts)
	}
}

func TestTraceRecordsDropsAndPanics(t *testing.T) {
	bothWays(t, func(t *testing.T, live bool) {
		sys, finish := traced(t, live, 1)
		sent := make(chan struct{})
		full := actor.Spawn(sys, "full", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(_ *actor.Context[int], n int) {
				if n == 13 {
					<-sent
					panic("thirteen")
				}
			})
		}, actor.Capacity(1))
		from := actor.Spawn(sys, "from", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(c *actor.Context[int], _ int) {
				full.SendBy(c, 13)
				full.SendBy(c, 2)
				full.SendBy(c, 3)
				close(sent)
			})
		})
		if live { // Wait until the actor has started, so that its mailbox has space for 13.
			full.Send(0)
			await(t, sys, live, 1)
		}
		from.Send(1)
		if live { // await sends signals, and a mailbox may exceed its capacity while its actor is taking one.
			<-sent
		}
		await(t, sys, live, 3)
		all := finish()
		drops := of(all, actor.RecordDrop, "full")
		if len(drops) != 2 && !(live && len(drops) == 1) { // Live, 13 may be taken before 2 is sent.
			t.Fatalf("drops: %+v", drops)
		}
		for _, d := range drops {
			if d.From != "from" || d.Text != "the mailbox is full" || d.Cause != of(all, actor.RecordReceive, "from")[0].ID {
				t.Errorf("dropped: %+v", d)
			}
		}
		failed := of(all, "panic", "full")
		if len(failed) != 1 || !strings.Contains(failed[0].Text, "thirteen") || len(of(all, "restart", "full")) != 1 {
			t.Errorf("failed: %+v", failed)
		}
	})
}

func TestSampledTraceKeepsWholeChains(t *testing.T) {
	bothWays(t, func(t *testing.T, live bool) {
		sys, finish := traced(t, live, 10)
		first := chain(sys)
		for range 60 {
			first.Send(hopMessage{})
		}
		await(t, sys, live, 3*60)
		all := finish()
		for _, path := range []string{"a", "b", "c"} {
			if n := len(of(all, actor.RecordReceive, path)); n != 6 {
				t.Errorf("%s has %d records of 60 letters", path, n)
			}
		}
	})
}

func TestTracingDoesNotChangeSimulatedRun(t *testing.T) {
	run := func(trace bool) string {
		w := actor.NewSimulator(7)
		var options []actor.SystemOption
		if trace {
			options = append(options, actor.WithTracing(actor.TraceTo(newTraceLog(), 1)))
		}
		sys := actor.NewSystem("n1", w, options...)
		var order []string
		for _, name := range []string{"x", "y", "z"} {
			to := actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(c *actor.Context[int], n int) {
					order = append(order, fmt.Sprint(name, n, c.Elapsed()))
					if n < 20 {
						c.After(time.Duration(c.Rand().IntN(1000)), n+1)
						c.Self().Send(n + 7)
					}
				})
			})
			to.Send(0)
		}
		w.Run(time.Second)
		return strings.Join(order, " ")
	}
	if plain, traced := run(false), run(true); plain != traced {
		t.Errorf("without a trace:\n%s\nwith one:\n%s", plain, traced)
	}
}

func TestTracedHandlersRunConcurrently(t *testing.T) {
	sys, finish := traced(t, true, 1)
	met := make(chan bool)
	for _, name := range []string{"one", "other"} {
		actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) {
				select { // Real handlers must not block like this.
				case met <- true:
				case <-met:
				}
			})
		}).Send(1)
	}
	await(t, sys, true, 2)
	finish()
}

func TestTraceIDsAreUniqueAcrossActors(t *testing.T) {
	sys, finish := traced(t, true, 1)
	var refs []actor.Ref[int]
	ready := make(chan bool)
	for i := range 8 {
		refs = append(refs, actor.Spawn(sys, fmt.Sprint("worker/", i), func(*actor.Context[int]) actor.Actor[int] {
			<-ready // Wait until refs is complete.
			return actor.Func[int](func(c *actor.Context[int], n int) {
				for to := range refs {
					if n > 0 {
						refs[to].SendBy(c, n-1)
					}
				}
			})
		}, actor.Capacity(1024)))
	}
	close(ready)
	refs[0].Send(3)
	await(t, sys, true, 1+8+64+512)
	ids, effects := make(map[string]bool), 0
	for _, r := range finish() {
		if r.Kind == actor.RecordReceive {
			ids[r.ID.String()] = true
			if r.Cause.Of != "" {
				effects++
			}
		}
	}
	if len(ids) != 1+8+64+512 || effects != 8+64+512 {
		t.Errorf("%d messages have a record, %d of them a cause", len(ids), effects)
	}
}

func TestTracedSystemRecordsSpawnAndStop(t *testing.T) {
	sys, finish := traced(t, true, 1)
	got := make(chan error, 1)
	client := actor.Spawn(sys, "asker", func(c *actor.Context[actor.Answer[string]]) actor.Actor[actor.Answer[string]] {
		return actor.Func[actor.Answer[string]](func(c *actor.Context[actor.Answer[string]], a actor.Answer[string]) {
			if a.Value == "begin" {
				gone := actor.Spawn(c, "gone", func(*actor.Context[query]) actor.Actor[query] {
					return actor.Func[query](func(*actor.Context[query], query) {})
				})
				gone.Stop()
				actor.Watch(c, gone, func(actor.Ended) actor.Answer[string] { return actor.Answer[string]{Value: "ended"} })
				return
			}
			if a.Value == "ended" {
				got <- nil
			}
		})
	})
	client.Send(actor.Answer[string]{Value: "begin"})
	select {
	case err := <-got:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(testTimeout):
		t.Error("the end of a child is not heard of")
	}
	all := finish()
	if len(of(all, actor.RecordStop, "asker/gone")) != 1 || len(of(all, actor.RecordSpawn, "asker")) != 1 {
		t.Errorf("no record of the actors' births and ends in %v", all)
	}
	if errors.Is(sys.Err(), actor.ErrStopped) {
		t.Error(sys.Err())
	}
}

// Tracing adds no allocations to a system that is not traced.
func TestUntracedRequestCostsOneAllocation(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	target := actor.Spawn(sys, "target", func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(_ *actor.Context[request], r request) { r.reply.Send(r.n) })
	})
	const requests = 10_000
	done := make(chan struct{})
	ref := actor.Spawn(sys, "asker", func(*actor.Context[actor.Answer[int]]) actor.Actor[actor.Answer[int]] {
		return &requester{left: requests, target: target, done: done}
	})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	ref.Send(actor.Answer[int]{})
	<-done
	runtime.ReadMemStats(&after)
	if each := float64(after.Mallocs-before.Mallocs) / requests; each > 1.2 {
		t.Errorf("a request costs %.2f allocations", each)
	}
	_ = sys.Stop(time.Second)
}

// lastWords is an actor that sends two messages and stops, and then sends another one from Stopped.
type lastWords struct{ to actor.Ref[int] }

func (w lastWords) Stopped() { w.to.Send(2) }

func (w lastWords) Receive(c *actor.Context[int], _ int) {
	w.to.Send(0)
	w.to.Send(1)
	c.Stop()
}

// If a stall holds back a send of the last handler, a simulation calls Stopped in a step of its own.
func TestTraceNamesSenderInStoppedAfterStall(t *testing.T) {
	sys, finish := traced(t, false, 1)
	schedule.Of(sys.Executor()).Stall(func(string, string) time.Duration { return time.Millisecond })
	sink := spawnFunc(sys, "sink", func(*actor.Context[int], int) {})
	actor.Spawn(sys, "speaker", func(*actor.Context[int]) actor.Actor[int] { return lastWords{sink} }).Send(0)
	var senders []string
	for _, r := range of(finish(), actor.RecordReceive, "sink") {
		senders = append(senders, r.From)
	}
	if !slices.Equal(senders, []string{"speaker", "speaker", "speaker"}) {
		t.Errorf("the senders are %q", senders)
	}
}
