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

// only checks that there is exactly one record, and returns it.
func only(t *testing.T, records []actor.Record) actor.Record {
	t.Helper()
	if len(records) != 1 {
		t.Fatalf("got the records %+v, want one", records)
	}
	return records[0]
}

// The values of the parameter live of traced and await.
const (
	onSimulator = false
	onLive      = true
)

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
		on = simulator
		letRun = func() { simulator.Run(time.Second) }
	}

	tracing := actor.TraceTo(log, every)
	tracing.Name("n1:")
	sys := actor.NewSystem("n1", on, actor.WithTracing(tracing))
	return sys, func() []actor.Record {
		letRun()
		stop(t, sys)
		return log.all()
	}
}

// bothWays runs a test on both executors.
func bothWays(t *testing.T, f func(t *testing.T, live bool)) {
	t.Run("simulated", func(t *testing.T) { f(t, onSimulator) })
	t.Run("live", func(t *testing.T) { f(t, onLive) })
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
			return actor.Func[hopMessage](func(_ *actor.Context[hopMessage], m hopMessage) {
				to.Send(hopMessage{m.hops + 1})
			})
		}, actor.Capacity(256))
	}
	return next
}

func TestTraceLinksMessagesToTheirCauses(t *testing.T) {
	const fromClient = 100 // One more message has no source.
	bothWays(t, func(t *testing.T, live bool) {
		sys, finish := traced(t, live, 1)
		first := chain(sys)
		for i := range fromClient {
			first.SendFrom(hopMessage{}, &actor.Source{ID: actor.MessageID{Of: "c1/", N: int64(i)}, Clock: uint64(i)})
		}
		first.Send(hopMessage{})
		await(t, sys, live, 3*(fromClient+1))
		all := finish()

		byID := make(map[string]actor.Record)
		for _, r := range all {
			if r.Kind == actor.RecordReceive {
				byID[r.ID.String()] = r
			}
		}
		handled := of(all, actor.RecordReceive, "c")
		if len(handled) != fromClient+1 {
			t.Fatalf("c handled %d messages, want %d", len(handled), fromClient+1)
		}

		begunByClient := 0
		for _, c := range handled {
			b := byID[c.Cause.String()]
			a := byID[b.Cause.String()]
			if got, want := []string{a.Path, b.Path}, []string{"a", "b"}; !slices.Equal(got, want) {
				t.Fatalf("the causes of %+v were handled by %q, want %q", c, got, want)
			}
			if got, want := []string{a.From, b.From, c.From}, []string{"", "a", "b"}; !slices.Equal(got, want) {
				t.Fatalf("the chain of %+v has the senders %q, want %q", c, got, want)
			}
			if want := "actor_test.hopMessage"; c.Type != want {
				t.Fatalf("the type is %q, want %q", c.Type, want)
			}
			if a.Clock >= b.Clock || b.Clock >= c.Clock {
				t.Fatalf("the clocks are %d, %d and %d, want them to increase", a.Clock, b.Clock, c.Clock)
			}
			if c.Depth < 1 {
				t.Fatalf("the depth is %d, want at least 1", c.Depth)
			}
			if c.Waited < 0 {
				t.Fatalf("the message waited %v, want at least 0", c.Waited)
			}
			if a.ID.Of == "c1/" {
				begunByClient++
			}
		}
		if begunByClient != fromClient {
			t.Errorf("%d chains begin with the client's message, want %d", begunByClient, fromClient)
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
						build := func(r actor.Reply[string]) query { return query{"what", r} }
						actor.Ask(c, to, timeout, build, identity)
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

		request := only(t, of(all, actor.RecordReceive, "clerk"))
		if got := request.Cause.String(); got != "c1/1" {
			t.Fatalf("the cause of the request is %s, want c1/1", got)
		}
		if request.From != "asker" {
			t.Fatalf("the sender of the request is %q, want asker", request.From)
		}

		var replies []actor.Record
		for _, r := range of(all, actor.RecordReceive, "asker") {
			if r.From == "clerk" {
				replies = append(replies, r)
			}
		}
		if got := only(t, replies).Cause; got != request.ID {
			t.Errorf("the cause of the reply is %v, want the request, %v", got, request.ID)
		}

		timeout := only(t, of(all, actor.RecordTimeout, "asker"))
		if got := timeout.Cause.String(); got != "c1/1" {
			t.Errorf("the cause of the timeout is %s, want c1/1", got)
		}
	})
}

func TestTraceLinksTimerToItsCause(t *testing.T) {
	sys, finish := traced(t, onSimulator, 1)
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

	tick := only(t, of(all, actor.RecordTick, "sleeper"))
	if got := tick.Cause.String(); got != "c1/7" {
		t.Fatalf("the cause of the tick is %s, want c1/7", got)
	}
	if tick.At != time.Millisecond {
		t.Fatalf("the tick is at %v, want 1ms", tick.At)
	}

	facts := of(all, actor.RecordState, "sleeper")
	if len(facts) != 2 {
		t.Fatalf("the facts are %+v, want two", facts)
	}
	if got := facts[0].Cause.String(); got != "c1/7" {
		t.Errorf("the cause of the first fact is %s, want c1/7", got)
	}
	if facts[1].Cause != tick.ID {
		t.Errorf("the cause of the second fact is %v, want the tick, %v", facts[1].Cause, tick.ID)
	}
	if want := (actor.Fact{About: "now", Value: "wake"}); facts[1].Fact != want {
		t.Errorf("the second fact is %+v, want %+v", facts[1].Fact, want)
	}
}

func TestTraceRecordsDropsAndPanics(t *testing.T) {
	const poison = 13 // the message that makes the actor panic
	bothWays(t, func(t *testing.T, live bool) {
		sys, finish := traced(t, live, 1)
		sent := make(chan struct{})
		full := actor.Spawn(sys, "full", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(_ *actor.Context[int], n int) {
				if n == poison {
					<-sent
					panic("thirteen")
				}
			})
		}, actor.Capacity(1), actor.WhenFull(actor.Reject))
		from := actor.Spawn(sys, "from", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(c *actor.Context[int], _ int) {
				full.Send(poison)
				full.Send(2)
				full.Send(3)
				close(sent)
			})
		})

		if live { // Wait until the actor has started, so that its mailbox has space for the poison.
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
		takenEarly := live && len(drops) == 1 // A live actor may take the poison before the next message is sent.
		if len(drops) != 2 && !takenEarly {
			t.Fatalf("the drops are %+v, want two", drops)
		}
		for _, d := range drops {
			if d.From != "from" {
				t.Errorf("the sender of a dropped message is %q, want from", d.From)
			}
			if want := "the mailbox is full"; d.Text != want {
				t.Errorf("the text of a drop is %q, want %q", d.Text, want)
			}
			if want := of(all, actor.RecordReceive, "from")[0].ID; d.Cause != want {
				t.Errorf("the cause of a drop is %v, want %v", d.Cause, want)
			}
		}

		mustContain(t, only(t, of(all, "panic", "full")).Text, "thirteen")
		if restarts := of(all, "restart", "full"); len(restarts) != 1 {
			t.Errorf("the restarts are %+v, want one", restarts)
		}
	})
}

func TestSampledTraceKeepsWholeChains(t *testing.T) {
	const messages, every = 60, 10
	bothWays(t, func(t *testing.T, live bool) {
		sys, finish := traced(t, live, every)
		first := chain(sys)
		for range messages {
			first.Send(hopMessage{})
		}
		await(t, sys, live, 3*messages)

		all := finish()
		for _, path := range []string{"a", "b", "c"} {
			if n := len(of(all, actor.RecordReceive, path)); n != messages/every {
				t.Errorf("%s has %d records of %d messages, want %d", path, n, messages, messages/every)
			}
		}
	})
}

func TestTracingDoesNotChangeSimulatedRun(t *testing.T) {
	run := func(options ...actor.SystemOption) string {
		w := actor.NewSimulator(7)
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

	plain := run()
	traced := run(actor.WithTracing(actor.TraceTo(newTraceLog(), 1)))
	if plain != traced {
		t.Errorf("without a trace:\n%s\nwith one:\n%s", plain, traced)
	}
}

func TestTracedHandlersRunConcurrently(t *testing.T) {
	sys, finish := traced(t, onLive, 1)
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
	await(t, sys, onLive, 2)
	finish()
}

func TestTraceIDsAreUniqueAcrossActors(t *testing.T) {
	// The first message has three generations of effects, in which each handler sends to all workers.
	const workers = 8
	const wantEffects = workers + workers*workers + workers*workers*workers
	sys, finish := traced(t, onLive, 1)
	var refs []actor.Ref[int]
	ready := make(chan bool)
	for i := range workers {
		refs = append(refs, actor.Spawn(sys, fmt.Sprint("worker/", i), func(*actor.Context[int]) actor.Actor[int] {
			<-ready // Wait until refs is complete.
			return actor.Func[int](func(c *actor.Context[int], n int) {
				for to := range refs {
					if n > 0 {
						refs[to].Send(n - 1)
					}
				}
			})
		}, actor.Capacity(1024)))
	}
	close(ready)
	refs[0].Send(3)

	await(t, sys, onLive, 1+wantEffects)
	ids := make(map[string]bool)
	effects := 0
	for _, r := range finish() {
		if r.Kind == actor.RecordReceive {
			ids[r.ID.String()] = true
			if r.Cause.Of != "" {
				effects++
			}
		}
	}
	if len(ids) != 1+wantEffects {
		t.Errorf("the records have %d distinct IDs, want %d", len(ids), 1+wantEffects)
	}
	if effects != wantEffects {
		t.Errorf("%d records have a cause, want %d", effects, wantEffects)
	}
}

func TestTracedSystemRecordsSpawnAndStop(t *testing.T) {
	type outcome = actor.Answer[string]
	sys, finish := traced(t, onLive, 1)
	got := make(chan error, 1)
	client := actor.Spawn(sys, "asker", func(c *actor.Context[outcome]) actor.Actor[outcome] {
		return actor.Func[outcome](func(c *actor.Context[outcome], a outcome) {
			if a.Value == "begin" {
				gone := actor.Spawn(c, "gone", func(*actor.Context[query]) actor.Actor[query] {
					return actor.Func[query](func(*actor.Context[query], query) {})
				})
				gone.Stop()
				actor.Watch(c, gone, func(actor.Ended) outcome { return outcome{Value: "ended"} })
				return
			}
			if a.Value == "ended" {
				got <- nil
			}
		})
	})

	client.Send(outcome{Value: "begin"})
	select {
	case err := <-got:
		if err != nil {
			t.Errorf("the watcher reported %v, want nil", err)
		}
	case <-time.After(testTimeout):
		t.Error("the watcher was not notified that its child has terminated")
	}

	all := finish()
	if stops := of(all, actor.RecordStop, "asker/gone"); len(stops) != 1 {
		t.Errorf("the child has %d stop records, want 1, in %v", len(stops), all)
	}
	if spawns := of(all, actor.RecordSpawn, "asker"); len(spawns) != 1 {
		t.Errorf("the parent has %d spawn records, want 1, in %v", len(spawns), all)
	}
	if errors.Is(sys.Err(), actor.ErrStopped) {
		t.Errorf("the system's error is %v, want anything but ErrStopped", sys.Err())
	}
}

// Tracing adds no allocations to a system that is not traced.
func TestUntracedRequestCostsOneAllocation(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	target := actor.Spawn(sys, "target", func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(_ *actor.Context[request], r request) { r.reply.Send(r.n) })
	})
	const requests, allocationsMax = 10_000, 1.2
	done := make(chan struct{})
	ref := actor.Spawn(sys, "asker", func(*actor.Context[actor.Answer[int]]) actor.Actor[actor.Answer[int]] {
		return &requester{left: requests, target: target, done: done}
	})

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	ref.Send(actor.Answer[int]{})
	<-done
	runtime.ReadMemStats(&after)
	if each := float64(after.Mallocs-before.Mallocs) / requests; each > allocationsMax {
		t.Errorf("a request costs %.2f allocations, want at most %v", each, allocationsMax)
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
	sys, finish := traced(t, onSimulator, 1)
	schedule.Of(sys.Executor()).Stall(func(string, string) time.Duration { return time.Millisecond })
	sink := spawnFunc(sys, "sink", func(*actor.Context[int], int) {})
	actor.Spawn(sys, "speaker", func(*actor.Context[int]) actor.Actor[int] { return lastWords{sink} }).Send(0)
	var senders []string
	for _, r := range of(finish(), actor.RecordReceive, "sink") {
		senders = append(senders, r.From)
	}
	if want := []string{"speaker", "speaker", "speaker"}; !slices.Equal(senders, want) {
		t.Errorf("the senders are %q, want %q", senders, want)
	}
}

// The zero Source, passed by value, means a message that is not traced.
func TestSendFromTakesASourceByValue(t *testing.T) {
	tracer := newTraceLog()
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator, actor.WithTracing(actor.TraceTo(tracer, 1)))
	to := actor.Spawn(sys, "set", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) {})
	})

	id := actor.MessageID{Of: "c1/", N: 7}
	to.SendFrom(1, actor.Source{ID: id})
	to.SendFrom(1, actor.Source{})
	simulator.Run(time.Second)

	if got := only(t, of(tracer.all(), actor.RecordReceive, "set")).ID; got != id {
		t.Errorf("the record has the ID %v, want %v", got, id)
	}
}

func TestUntracedFactDoesNotAllocate(t *testing.T) {
	simulator := actor.NewSimulator(1)
	allocations := -1.0
	actor.Spawn(actor.NewSystem("n1", simulator), "set", func(c *actor.Context[int]) actor.Actor[int] {
		last := int64(7)
		allocations = testing.AllocsPerRun(100, func() {
			c.Trace(actor.RecordState, actor.Fact{About: actor.FactAcked, Peer: c.Path(), Last: last})
		})
		return actor.Func[int](func(*actor.Context[int], int) {})
	})

	simulator.Run(time.Second)
	if allocations != 0 {
		t.Errorf("tracing a fact takes %v allocations, want 0", allocations)
	}
}
