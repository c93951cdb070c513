package node_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/replay"
)

// These tests check that a full trace finds the actor and the message behind Ref.Send, Node.Send and Node.Log, none of
// which is given a Context.

// label is a message whose type in a trace is its text.
type label string

func (l label) MessageType() string { return string(l) }

// order is a request that tells an emitter where in its code to emit.
type order = node.Request[struct {
	Position string `json:"position"`
}, node.None]

// emitter is an actor that sends a message to an actor, sends one to a peer and writes a log line, all with one label.
// It replies to an order after it has done so.
type emitter struct {
	node      *node.Node
	sink      actor.Ref[label]
	onIdle    *order
	onStopped *order
}

func (e *emitter) emit(l string) {
	e.sink.Send(label(l))
	e.node.Send("n2", l, node.None{})
	e.node.Log().Warn(l)
}

func (e *emitter) Receive(c *actor.Context[any], m any) {
	if timer, ok := m.(*order); ok {
		e.emit("timer")
		timer.Reply(node.None{})
		return
	}

	switch o := m.(order); o.Body.Position {
	case "timer":
		c.After(time.Millisecond, &o)
	case "idle":
		e.onIdle = &o
	case "stopped":
		e.onStopped = &o
		e.emit("stopping")
		c.Stop()
	case "panic":
		panic("told to")
	case "goexit":
		runtime.Goexit()
	case "goroutine":
		done := make(chan struct{})
		go func() {
			defer close(done)
			e.emit("goroutine")
		}()
		<-done
		o.Reply(node.None{})
	default:
		e.emit(o.Body.Position)
		o.Reply(node.None{})
	}
}

func (e *emitter) Idle() {
	if o := e.onIdle; o != nil {
		e.onIdle = nil
		e.emit("idle")
		o.Reply(node.None{})
	}
}

func (e *emitter) Stopped() {
	if o := e.onStopped; o != nil {
		e.emit("stopped")
		o.Reply(node.None{})
	}
}

func spawnSink(n *node.Node) actor.Ref[label] {
	return actor.Spawn(n, "sink", func(*actor.Context[label]) actor.Actor[label] {
		return actor.Func[label](func(*actor.Context[label], label) {})
	})
}

func emitterService(options ...actor.Option) node.Service {
	return func(n *node.Node) error {
		sink := spawnSink(n)
		to := actor.Spawn(n, "emitter", func(c *actor.Context[any]) actor.Actor[any] {
			e := &emitter{node: n, sink: sink}
			e.emit(fmt.Sprint("constructor-", c.Restarts()))
			return e
		}, options...)
		node.Handle(n, "order", to, func(o order) any { return o })
		return nil
	}
}

// evidence is the trace and the log of one run.
type evidence struct {
	records []parsedRecord
	log     *observer.ObservedLogs // nil for a replay, which writes no log
}

// orderLines returns init, followed by one order for each position. The first order has the ID c1/2.
func orderLines(positions []string) []string {
	lines := []string{initLine}
	for i, position := range positions {
		lines = append(lines, request(2+i, "order", fmt.Sprintf(`,"position":%q`, position)))
	}
	return lines
}

// converse runs a live node, and sends it each order after the reply to the previous one.
func converse(t *testing.T, service node.Service, o node.Options, positions []string) {
	t.Helper()
	in, input := io.Pipe()
	output, out := io.Pipe()
	o.In = in
	o.Out = out
	result := make(chan error, 1)
	go func() {
		defer out.Close()
		result <- node.Run(service, o)
	}()

	lines := bufio.NewScanner(output)
	for _, line := range orderLines(positions) {
		fmt.Fprintln(input, line)
		for lines.Scan() && !strings.Contains(lines.Text(), "in_reply_to") {
			continue
		}
	}

	input.Close()
	_, _ = io.Copy(io.Discard, output)
	if err := <-result; err != nil {
		t.Fatal(err)
	}
}

// executors has a function for each way to get the full trace of a service that handles orders.
var executors = map[string]func(t *testing.T, service node.Service, sample int, positions ...string) evidence{
	"live": func(t *testing.T, service node.Service, sample int, positions ...string) evidence {
		core, log := observer.New(zap.WarnLevel)
		trace := make(gathered, 1000)
		o := node.Options{Log: zap.New(core), Trace: trace.options(node.TraceFull, sample)}
		converse(t, service, o, positions)
		return evidence{recordsOf(t, trace.all()), log}
	},
	"simulated": func(t *testing.T, service node.Service, sample int, positions ...string) evidence {
		core, log := observer.New(zap.WarnLevel)
		trace := make(gathered, 1000)
		o := node.Options{Log: zap.New(core), Trace: trace.options(node.TraceFull, sample)}
		simulator := actor.NewSimulator(1)
		n := node.Simulate(simulator, "n1", service, func(node.Line) {}, o)

		for _, line := range orderLines(positions) {
			n.Feed([]byte(line))
			simulator.Run(time.Second)
		}
		return evidence{recordsOf(t, trace.all()), log}
	},
	"replayed": func(t *testing.T, service node.Service, _ int, positions ...string) evidence {
		dir := t.TempDir()
		converse(t, service, node.Options{Log: zap.NewNop(), Record: node.RecordOptions{Dir: dir}}, positions)
		files, _ := filepath.Glob(filepath.Join(dir, "*"+replay.Suffix))
		if len(files) != 1 {
			t.Fatalf("got the recordings %v, want one", files)
		}

		r := replay.Request{File: files[0], Result: filepath.Join(dir, "result"), Trace: filepath.Join(dir, "trace")}
		text, _ := json.Marshal(r)
		t.Setenv(replay.Variable, string(text))
		if err := node.Run(service, node.Options{}); err != nil {
			t.Fatal(err)
		}

		var result replay.Result
		text, _ = os.ReadFile(r.Result)
		if err := json.Unmarshal(text, &result); err != nil {
			t.Fatalf("the result of the replay is %q, want JSON: %v", text, err)
		}
		if !result.Finished || result.Ended != "" {
			t.Fatalf("the result of the replay is %s, want a complete replay", text)
		}

		trace, _ := os.ReadFile(r.Trace)
		return evidence{records: recordsOf(t, trace)}
	},
}

// origin is the actor and the message that a record or a log line is attributed to.
type origin struct{ actor, cause string }

// expectRecords checks the origins of the messages with a label, both to the sink and to the peer.
func (e evidence) expectRecords(t *testing.T, l string, want ...origin) {
	t.Helper()
	for call, records := range map[string][]parsedRecord{
		"Ref.Send": where(e.records, "receive", "sink"), "Node.Send": where(e.records, "send", "stdout"),
	} {
		var got []origin
		for _, r := range records {
			if r.Type == l {
				got = append(got, origin{r.From, r.Cause})
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s in %s: got %+v, want %+v", call, l, got, want)
		}
	}
}

// expectLog checks the origins of the log lines with a label.
func (e evidence) expectLog(t *testing.T, l string, want ...origin) {
	t.Helper()
	if e.log == nil {
		return
	}
	var got []origin
	for _, line := range e.log.FilterMessage(l).All() {
		path, _ := line.ContextMap()["actor"].(string)
		cause, _ := line.ContextMap()["cause"].(string)
		got = append(got, origin{path, cause})
	}
	if !slices.Equal(got, want) {
		t.Errorf("Node.Log in %s: got %+v, want %+v", l, got, want)
	}
}

func (e evidence) expect(t *testing.T, l string, want origin) {
	t.Helper()
	e.expectRecords(t, l, want)
	e.expectLog(t, l, want)
}

func TestPlainSendsAndLogLinesHaveSenderAndCause(t *testing.T) {
	options := map[string]actor.Option{"own goroutine": actor.OwnGoroutine(), "on demand": actor.OnDemand()}
	for executor, run := range executors {
		for goroutine, option := range options {
			t.Run(executor+"/"+goroutine, func(t *testing.T) {
				e := run(t, emitterService(option), sampleAll,
					"handler", "timer", "idle", "panic", "restarted", "stopped")
				e.expect(t, "handler", origin{"emitter", "c1/2"})
				e.expect(t, "restarted", origin{"emitter", "c1/6"})
				e.expect(t, "stopping", origin{"emitter", "c1/7"})

				ticks := where(e.records, "tick", "emitter")
				if len(ticks) != 1 {
					t.Fatalf("got the ticks %+v, want one", ticks)
				}
				if ticks[0].ID == "" || ticks[0].Cause != "c1/3" {
					t.Fatalf("got the tick %+v, want one with an ID and the cause c1/3", ticks[0])
				}
				e.expect(t, "timer", origin{"emitter", ticks[0].ID})

				// The actor handles no message at these positions, so there is a sender but no cause.
				for _, l := range []string{"constructor-0", "idle", "constructor-1", "stopped"} {
					e.expect(t, l, origin{actor: "emitter"})
				}
			})
		}
	}
}

// After runtime.Goexit, the constructor runs in a new goroutine before that has handled any message.
func TestConstructorAfterGoexitIsTheSender(t *testing.T) {
	e := executors["live"](t, emitterService(), sampleAll, "goexit", "restarted")
	e.expect(t, "constructor-1", origin{actor: "emitter"})
	e.expect(t, "restarted", origin{"emitter", "c1/3"})
}

// A replay is not sampled.
func TestPlainSendsAreSampledWithTheirCause(t *testing.T) {
	for _, executor := range []string{"live", "simulated"} {
		t.Run(executor, func(t *testing.T) {
			const sample = 3
			e := executors[executor](t, emitterService(), sample, slices.Repeat([]string{"handler"}, 2*sample)...)

			first := origin{"emitter", "c1/4"}
			second := origin{"emitter", "c1/7"}
			skipped := origin{actor: "emitter"}
			e.expectRecords(t, "handler", first, second) // Init is the first of the sampled requests.
			e.expectLog(t, "handler", skipped, skipped, first, skipped, skipped, second)
		})
	}
}

// A node whose goroutines send cannot be replayed.
func TestGoroutineOfAHandlerIsNoSender(t *testing.T) {
	for _, executor := range []string{"live", "simulated"} {
		t.Run(executor, func(t *testing.T) {
			e := executors[executor](t, emitterService(), sampleAll, "goroutine", "handler")
			e.expect(t, "goroutine", origin{})
			e.expect(t, "handler", origin{"emitter", "c1/3"})
		})
	}
}

func TestChildThatUsesItsParentsCopyOfTheNodeIsTheSender(t *testing.T) {
	service := func(n *node.Node) error {
		sink := spawnSink(n)
		parent := actor.Spawn(n, "parent", func(c *actor.Context[order]) actor.Actor[order] {
			e := &emitter{node: n.For(c), sink: sink}
			child := actor.Spawn(c, "child", func(*actor.Context[any]) actor.Actor[any] { return e })
			return actor.Func[order](func(_ *actor.Context[order], o order) { child.Send(o) })
		})
		node.Handle(n, "order", parent, func(o order) order { return o })
		return nil
	}

	for executor, run := range executors {
		t.Run(executor, func(t *testing.T) {
			e := run(t, service, sampleAll, "handler")
			handled := where(e.records, "receive", "parent/child")
			if len(handled) != 1 || handled[0].Cause != "c1/2" {
				t.Fatalf("the child handled %+v, want one message with the cause c1/2", handled)
			}
			e.expect(t, "handler", origin{"parent/child", handled[0].ID})
		})
	}
}
