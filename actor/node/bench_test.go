package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	stdlog "log"
	"runtime"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/actor/node/wire"
)

const benchRequests = 200_000

// echoInput returns the input that Maelstrom's echo workload sends from ten clients.
func echoInput() []byte {
	const clients, payloads = 10, 128
	const echoFormat = `{"id":%d,"src":"c%d","dest":"n1","body":{"echo":"Please echo %d","type":"echo","msg_id":%d}}`

	var in bytes.Buffer
	fmt.Fprintln(&in,
		`{"id":0,"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1"],"msg_id":1}}`)
	for i := range benchRequests {
		fmt.Fprintf(&in, echoFormat+"\n", i+1, i%clients, i%payloads, i/clients+1)
	}
	return in.Bytes()
}

// lineCount counts the lines that are written to it, and discards them.
type lineCount int

func (n *lineCount) Write(p []byte) (int, error) {
	*n += lineCount(bytes.Count(p, []byte{'\n'}))
	return len(p), nil
}

// echoing is a service that echoes and nothing else.
func echoing(n *node.Node) error {
	to := actor.Spawn(n, "echo", func(*actor.Context[echoRequest]) actor.Actor[echoRequest] {
		return actor.Func[echoRequest](func(_ *actor.Context[echoRequest], r echoRequest) { r.Reply(r.Body) })
	}, actor.Capacity(256))
	node.Handle(n, "echo", to, func(r echoRequest) echoRequest { return r })
	return nil
}

// echoingSequentially is the same service with a handler of package task.
func echoingSequentially(n *node.Node) error {
	type payload struct {
		Echo wire.Raw `json:"echo" wire:"required"`
	}
	task.Handle(n, "echo", func(_ *task.Task, p payload) (payload, error) { return p, nil })
	return nil
}

// runLibrary runs an echo service on the Node of Maelstrom's Go library, as that library's demo does.
func runLibrary(in io.Reader, out io.Writer) error {
	n := maelstrom.NewNode()
	n.Stdin = in
	n.Stdout = out
	n.Handle("echo", func(msg maelstrom.Message) error {
		var body map[string]any
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}
		body["type"] = "echo_ok"
		return n.Reply(msg, body)
	})
	return n.Run()
}

// BenchmarkEchoNode runs 200,000 echo requests in memory, alternately through this node and through the Go library's
// node with its logging off. For each it reports requests per second and bytes allocated per request. It also reports
// the speedup of this node.
//
//	go test -run '^$' -bench EchoNode -benchtime 5x ./actor/node
func BenchmarkEchoNode(b *testing.B) { compareWithLibrary(b, echoing) }

// BenchmarkEchoHandler is BenchmarkEchoNode with a sequential handler.
func BenchmarkEchoHandler(b *testing.B) { compareWithLibrary(b, echoingSequentially) }

func compareWithLibrary(b *testing.B, service node.Service) {
	stdlog.SetOutput(io.Discard)
	stdlog.SetFlags(0)
	in := echoInput()
	ours := measured{run: func(in io.Reader, out io.Writer) error {
		return node.Run(service, node.Options{In: in, Out: out})
	}}
	theirs := measured{run: runLibrary}

	for b.Loop() {
		ours.turn(b, in)
		theirs.turn(b, in)
	}

	ours.report(b, "eddy")
	theirs.report(b, "library")
	b.ReportMetric(theirs.took.Seconds()/ours.took.Seconds(), "times-as-fast")
	b.ReportMetric(0, "ns/op") // The total for both is meaningless.
}

// measured is one node configuration together with its accumulated measurements.
type measured struct {
	run       func(io.Reader, io.Writer) error
	turns     int
	took      time.Duration
	allocated uint64 // bytes
}

func (m *measured) turn(b *testing.B, in []byte) {
	runtime.GC()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)

	start := time.Now()
	var lines lineCount
	if err := m.run(bytes.NewReader(in), &lines); err != nil {
		b.Fatal(err)
	}
	m.took += time.Since(start)

	runtime.ReadMemStats(&after)
	m.turns++
	m.allocated += after.TotalAlloc - before.TotalAlloc

	if lines != benchRequests+1 {
		b.Fatalf("got %d lines of output, want %d", lines, benchRequests+1)
	}
}

func (m *measured) report(b *testing.B, name string) {
	requests := float64(m.turns * benchRequests)
	b.ReportMetric(requests/m.took.Seconds(), name+"-requests/s")
	b.ReportMetric(float64(m.allocated)/requests, name+"-B/request")
}

// BenchmarkEchoNodeTraced runs the same requests through this node in several modes, in turn: untraced, with metrics
// only, with a recording, with a message trace, with a full trace, and with a full trace of one request in a hundred.
// For each mode it reports requests per second and the slowdown relative to the untraced node. Records are written to a
// writer that only counts lines.
//
//	go test -run '^$' -bench EchoNodeTraced -benchtime 5x ./actor/node
func BenchmarkEchoNodeTraced(b *testing.B) {
	in := echoInput()
	modes := []struct {
		name    string
		trace   node.TraceOptions
		records int // minimum number of records per request
		metrics time.Duration
	}{
		{"off", node.TraceOptions{}, 0, 0},
		{"metrics", node.TraceOptions{}, 0, time.Second},
		{"recorded", node.TraceOptions{}, 0, 0},
		{"messages", node.TraceOptions{Mode: node.TraceMessages}, 2, 0},
		{"full", node.TraceOptions{Mode: node.TraceFull}, 3, 0},
		{"sampled", node.TraceOptions{Mode: node.TraceFull, Sample: 100}, 0, 0},
	}

	all := make([]measured, len(modes))
	for i, m := range modes {
		all[i].run = func(in io.Reader, out io.Writer) error {
			var recorded lineCount
			log, records, flush := node.NewTracedLog(&recorded, zapcore.WarnLevel)
			m.trace.To = records
			o := node.Options{In: in, Out: out, Log: log, Trace: m.trace, Metrics: m.metrics}
			if m.name == "recorded" {
				o.Record.Dir = b.TempDir()
			}

			err := node.Run(echoing, o)
			flush()

			if int(recorded) < m.records*benchRequests {
				b.Errorf("%s: only %d records of %d requests: some were lost", m.name, recorded, benchRequests)
			}
			return err
		}
	}

	for b.Loop() {
		for i := range all {
			all[i].turn(b, in)
		}
	}

	for i, m := range modes {
		all[i].report(b, m.name)
		b.ReportMetric(all[i].took.Seconds()/all[0].took.Seconds(), m.name+"-times-off")
	}
	b.ReportMetric(0, "ns/op") // The total for all modes is meaningless.
}
