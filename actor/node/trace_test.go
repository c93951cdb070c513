package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// parsedRecord is a trace record as parsed from the log.
type parsedRecord struct {
	Time   int64           `json:"time"`
	Event  string          `json:"event"`
	Node   string          `json:"node"`
	Actor  string          `json:"actor"`
	Type   string          `json:"type"`
	ID     string          `json:"id"`
	Cause  string          `json:"cause"`
	From   string          `json:"from"`
	Src    string          `json:"src"`
	Dest   string          `json:"dest"`
	Clock  uint64          `json:"clock"`
	Depth  int             `json:"depth"`
	Waited int64           `json:"waited_ns"`
	Took   int64           `json:"took_ns"`
	Body   json.RawMessage `json:"body"`
	Text   string          `json:"text"`
	Count  int             `json:"count"`
}

// recordsOf parses records strictly. A field that is not in the table in docs/log-formats.md fails the test.
func recordsOf(t *testing.T, log []byte) []parsedRecord {
	t.Helper()
	var all []parsedRecord
	for line := range bytes.Lines(log) {
		if bytes.Contains(line, []byte(`"event":"start"`)) {
			continue
		}
		var r parsedRecord
		in := json.NewDecoder(bytes.NewReader(line))
		in.DisallowUnknownFields()
		if err := in.Decode(&r); err != nil {
			t.Fatalf("got %s, want a record with documented fields: %v", line, err)
		}
		all = append(all, r)
	}
	return all
}

// where returns the records with the given event and actor.
func where(all []parsedRecord, event, path string) []parsedRecord {
	return slices.DeleteFunc(slices.Clone(all), func(r parsedRecord) bool {
		return r.Event != event || r.Actor != path
	})
}

// gathered collects records from any goroutine.
type gathered chan []byte

func (g gathered) options(mode node.TraceMode, sample int) node.TraceOptions {
	return node.TraceOptions{Mode: mode, Sample: sample, To: func(lines []byte) { g <- lines }}
}

func (g gathered) all() []byte {
	var all []byte
	for len(g) > 0 {
		all = append(all, <-g...)
	}
	return all
}

// relayService passes numbers on from node to node.
func relayService(n *node.Node) error {
	to := actor.Spawn(n, "teller", func(*actor.Context[numberRequest]) actor.Actor[numberRequest] {
		return actor.Func[numberRequest](func(c *actor.Context[numberRequest], r numberRequest) {
			r.Reply(r.Body)
			if r.Body.N > 0 {
				n.Send(n.IDs()[1], "number", numberBody{r.Body.N - 1})
			}
		})
	})
	node.Handle(n, "number", to, func(r numberRequest) numberRequest { return r })
	return nil
}

func TestLiveTraceLinksOutputToRequests(t *testing.T) {
	for _, mode := range []node.TraceMode{node.TraceMessages, node.TraceFull} {
		t.Run(string(mode), func(t *testing.T) {
			var in strings.Builder
			in.WriteString(initLine + "\n")
			const requests = 3000
			for i := range requests {
				fmt.Fprintln(&in, request(2+i, "number", `,"n":1`))
			}

			log := make(gathered, 1<<20)
			got := run(t, relayService, node.Options{Trace: log.options(mode, sampleAll)}, in.String())
			if got.err != nil {
				t.Fatal(got.err)
			}

			all := recordsOf(t, log.all())
			read := where(all, "receive", "stdin")
			if len(read) != requests+1 {
				t.Fatalf("%d input lines have records, want %d", len(read), requests+1)
			}
			sent := where(all, "send", "stdout")
			if len(sent) != 2*requests+1 {
				t.Fatalf("%d output lines have records, want %d", len(sent), 2*requests+1)
			}

			known := map[string]parsedRecord{}
			for _, r := range read {
				known[r.ID] = r
			}
			replied := map[string]bool{}
			for _, s := range sent {
				cause, traced := known[s.Cause]
				switch {
				case s.Dest == "c1":
					replied[s.Cause] = true
					fallthrough
				case mode == node.TraceFull:
					if !traced || cause.Clock >= s.Clock {
						t.Fatalf("%+v has the cause %+v, want an earlier input line", s, cause)
					}
				}
			}
			if len(replied) != requests {
				t.Errorf("%d requests are the cause of a reply, want %d", len(replied), requests)
			}

			wantHandled := 0
			if mode == node.TraceFull {
				wantHandled = requests
			}
			if handled := where(all, "receive", "teller"); len(handled) != wantHandled {
				t.Errorf("the actor has %d records, want %d", len(handled), wantHandled)
			}
		})
	}
}

func TestTracingMarksOnlyMessagesToPeers(t *testing.T) {
	input := initLine + "\n" + request(2, "number", `,"n":1`) + "\n" + request(3, "number", `,"n":0`) + "\n"
	plain := run(t, relayService, node.Options{}, input)
	log := make(gathered, 1000)
	marked := run(t, relayService, node.Options{Trace: log.options(node.TraceFull, sampleAll)}, input)
	if len(plain.out) != len(marked.out) || len(plain.out) != 4 {
		t.Fatalf("%d lines without a trace, %d with one, want 4 of each", len(plain.out), len(marked.out))
	}

	for i, m := range marked.out {
		p := plain.out[i]
		if m.Dest == "n2" {
			if mark := m.text("eddy"); !strings.HasPrefix(mark, `"n1.`) || !strings.Contains(mark, "/3@") {
				t.Errorf("the line to n2 is marked %s, want the ID of n1's third message", mark)
			}
			delete(m.Body, "eddy")
		}
		if m.String() != p.String() {
			t.Errorf("with a trace the node wrote %v, want %v", m, p)
		}
	}
}

// traceLatency is the latency between the nodes of overTwo.
const traceLatency = 10 * time.Millisecond

// overTwo starts two fully traced simulated nodes that send each other numbers.
func overTwo(seed uint64, sample int) (logs map[string][]byte, w *actor.Simulator, nodes map[string]*node.Simulated) {
	w = actor.NewSimulator(seed)
	nodes = map[string]*node.Simulated{}
	logs = map[string][]byte{}
	for _, name := range []string{"n1", "n2"} {
		start(w, nodes, logs, name, sample)
	}
	return logs, w, nodes
}

func start(w *actor.Simulator, nodes map[string]*node.Simulated, logs map[string][]byte, name string, sample int) {
	record := func(lines []byte) { logs[name] = append(logs[name], lines...) }
	nodes[name] = node.Simulate(w, name, relayService, func(l node.Line) {
		if to := nodes[l.Dest]; to != nil {
			w.At(w.Elapsed()+traceLatency, func() { to.Feed(l.Data) })
		}
	}, node.Options{Trace: node.TraceOptions{Mode: node.TraceFull, Sample: sample, To: record}})

	const initFormat = `{"src":"c0","dest":%q,"body":{"type":"init","msg_id":1,"node_id":%q,"node_ids":["n1","n2"]}}`
	nodes[name].Feed(fmt.Appendf(nil, initFormat, name, name))
}

func TestTraceIDsPropagateBetweenNodes(t *testing.T) {
	logs, w, nodes := overTwo(1, sampleAll)
	nodes["n1"].Feed([]byte(request(2, "number", `,"n":1`)))
	w.Run(time.Second)
	one := recordsOf(t, logs["n1"])
	two := recordsOf(t, logs["n2"])

	var sent parsedRecord
	for _, s := range where(one, "send", "stdout") {
		if s.Dest == "n2" {
			sent = s
		}
	}
	if sent.ID != "n1/3" {
		t.Fatalf("n1 sent %+v, want the ID n1/3", sent)
	}
	if sent.Cause != "c1/2" || sent.From != "teller" {
		t.Fatalf("n1 sent %+v, want the cause c1/2 and the sender teller", sent)
	}

	input := where(two, "receive", "stdin")
	if len(input) != 2 {
		t.Fatalf("n2 read %+v, want init and one message", input)
	}
	received := input[1]
	if received.ID != sent.ID || received.Src != "n1" {
		t.Fatalf("n2 read %+v, want the message %s from n1", received, sent.ID)
	}
	if received.Clock <= sent.Clock {
		t.Fatalf("n2 read the message at the clock %d, want more than %d", received.Clock, sent.Clock)
	}
	if took := time.Duration(received.Time - sent.Time); took != traceLatency {
		t.Fatalf("n2 read the message after %v, want %v", took, traceLatency)
	}

	handled := where(two, "receive", "teller")
	if len(handled) != 1 {
		t.Fatalf("n2 handled %+v, want one message", handled)
	}
	if handled[0].ID != sent.ID || handled[0].Type != "number" {
		t.Errorf("n2 handled %+v, want the message %s of type number", handled[0], sent.ID)
	}
	if handled[0].Clock <= received.Clock {
		t.Errorf("n2 handled the message at the clock %d, want more than %d", handled[0].Clock, received.Clock)
	}
}

func TestTraceSamplingAgreesAcrossNodes(t *testing.T) {
	const requests, sample = 20, 5
	logs, w, nodes := overTwo(1, sample)
	for i := range requests {
		nodes["n1"].Feed([]byte(request(2+i, "number", `,"n":1`)))
	}
	w.Run(time.Second)

	one := recordsOf(t, logs["n1"])
	two := recordsOf(t, logs["n2"])
	sent := map[string]bool{}
	for _, s := range where(one, "send", "stdout") {
		if s.Dest == "n2" {
			sent[s.ID] = true
		}
	}
	if len(sent) != requests/sample {
		t.Errorf("%d of %d chains are traced, want %d", len(sent), requests, requests/sample)
	}

	for _, r := range where(two, "receive", "teller") {
		if !sent[r.ID] {
			t.Errorf("%s was handled with a trace, and sent without", r.ID)
		}
		delete(sent, r.ID)
	}
	if len(sent) > 0 {
		t.Errorf("sent with a trace, and handled without: %v", sent)
	}
}

func TestKillStopsTraceAndRestartUsesNewIDs(t *testing.T) {
	logs, w, nodes := overTwo(1, sampleAll)
	nodes["n1"].Feed([]byte(request(2, "number", `,"n":1`)))
	w.Run(time.Second)

	nodes["n1"].Kill()
	before := len(logs["n1"])
	w.Run(time.Second)
	if len(logs["n1"]) != before {
		t.Errorf("a killed node recorded %s, want nothing", logs["n1"][before:])
	}

	start(w, nodes, logs, "n1", sampleAll)
	nodes["n1"].Feed([]byte(request(3, "number", `,"n":1`)))
	w.Run(time.Second)

	seen := map[string]bool{}
	for _, s := range where(recordsOf(t, logs["n1"]), "send", "stdout") {
		if seen[s.ID] {
			t.Errorf("%s is the id of two messages", s.ID)
		}
		seen[s.ID] = true
	}
	if !seen["n1/3"] || !seen["n1.1/3"] {
		t.Errorf("the IDs are %v, want n1/3 and n1.1/3 among them", seen)
	}
}

func TestTracedBodiesAreShortenedToBodyMax(t *testing.T) {
	log := make(gathered, 1000)
	o := log.options(node.TraceMessages, sampleAll)
	o.BodyMax = 60
	long := strings.Repeat("ä", 200)
	got := run(t, echoService, node.Options{Trace: o}, afterInit(echo(2, `"`+long+`"`), echo(3, `"ö"`)))
	if got.err != nil {
		t.Fatal(got.err)
	}

	for _, r := range recordsOf(t, log.all()) {
		if r.Type != "echo" {
			continue
		}

		body := string(r.Body)
		isCut := strings.Contains(body, "…")
		switch {
		case strings.HasSuffix(r.ID, "/2"):
			if !isCut || !strings.HasPrefix(body, `{"type":"echo"`) {
				t.Errorf("a long body is %s, want its beginning and an ellipsis", body)
			}
			if len(body) > o.BodyMax {
				t.Errorf("a long body has %d bytes, want at most %d", len(body), o.BodyMax)
			}
		case strings.HasSuffix(r.ID, "/3") && isCut:
			t.Errorf("a short body is %s, want all of it", body)
		}
	}
}

func TestUntracedNodeRecordsNothing(t *testing.T) {
	for _, mode := range []node.TraceMode{"", node.TraceOff} {
		log := make(gathered, 1000)
		run(t, echoService, node.Options{Trace: log.options(mode, sampleAll)}, afterInit(echo(2, `1`)))
		if all := log.all(); len(all) > 0 {
			t.Errorf("--trace %q recorded %s, want nothing", mode, all)
		}
	}
}

func TestTheMarkOfATraceIsRemovedOnlyFromAPeersMessage(t *testing.T) {
	type marked struct {
		Eddy string `json:"eddy"`
	}
	type markedRequest = node.Request[marked, echoBody]
	service := func(n *node.Node) error {
		to := actor.Spawn(n, "mirror", func(*actor.Context[markedRequest]) actor.Actor[markedRequest] {
			return actor.Func[markedRequest](func(_ *actor.Context[markedRequest], r markedRequest) {
				r.Reply(echoBody{wire.Raw(`"` + r.Body.Eddy + `"`)})
			})
		})
		node.Handle(n, "echo", to, func(r markedRequest) markedRequest { return r })
		return nil
	}

	fromPeer := `{"src":"n2","dest":"n1","body":{"type":"echo","msg_id":1,"eddy":"n2/1@2"}}`
	got := run(t, service, node.Options{}, afterInit(request(1, "echo", `,"eddy":"c1/1@2"`), fromPeer))
	wantEcho(t, got.out, "c1", 1, `"c1/1@2"`)
	wantEcho(t, got.out, "n2", 1, `""`)
}
