package diagnosis

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/explain/claim"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/counter"
	"eddy/workload/report"
)

// tally is a counter without a store, in which a node sends each add to all
// other nodes. It records which adds each node has counted.
type tally struct {
	wrong   string
	nodes   []string
	acked   map[string]string         // keyed by acknowledging node and time, as in a report
	counted map[string]map[string]int // keyed by node and add
}

type tallyNode struct {
	*tally
	simulator *actor.Simulator
	id        string
	out       func([]byte)
	sum, sent int
	open      map[int]func() // retransmit functions, keyed by msg_id
	killed    bool
}

type tallyMessage struct {
	Src  string
	Body struct {
		Type      string
		Delta     int
		Add       string
		MsgID     int `json:"msg_id"`
		InReplyTo int `json:"in_reply_to"`
	}
}

func (n *tallyNode) Feed(line []byte) {
	var m tallyMessage
	if err := json.Unmarshal(line, &m); err != nil {
		panic(err)
	}
	n.simulator.At(n.simulator.Elapsed(), func() { n.take(m) })
}

func (n *tallyNode) take(m tallyMessage) {
	b := m.Body
	if n.killed {
		return
	}
	value := ""
	switch b.Type {
	case "apply_ok":
		delete(n.open, b.InReplyTo)
		return
	case "read":
		value = fmt.Sprintf(`,"value":%d`, n.sum)
	case "apply":
		if n.wrong == "repeats" || n.counted[n.id][b.Add] == 0 {
			n.count(b.Add, b.Delta)
		}
	case "add":
		add := fmt.Sprintf("%s-%d-%d", n.id, n.simulator.Elapsed(), n.sent)
		n.acked[n.id+" "+report.Seconds(n.simulator.Elapsed())] = add
		if n.wrong != "forgets" || n.sent%5 != 3 {
			n.count(add, b.Delta)
		}
		for _, peer := range n.nodes {
			if n.sent++; peer != n.id && !(n.wrong == "forgets" && (n.sent-1)%5 == 3) {
				n.send(peer, n.sent, fmt.Sprintf(`{"type":"apply","add":%q,"delta":%d,"msg_id":%d}`, add, b.Delta, n.sent))
			}
		}
	}
	n.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"%s_ok","in_reply_to":%d%s}}`, n.id, m.Src, b.Type, b.MsgID, value))
}

func (n *tallyNode) count(add string, delta int) {
	n.counted[n.id][add]++
	n.sum += delta
}

// send sends a message and retransmits it until it is acknowledged.
func (n *tallyNode) send(to string, id int, body string) {
	line := fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":%s}`, n.id, to, body)
	n.open[id] = func() {
		if n.open[id] != nil && !n.killed {
			n.out(line)
			n.simulator.At(n.simulator.Elapsed()+300*time.Millisecond, n.open[id])
		}
	}
	n.open[id]()
	if n.wrong == "once" {
		delete(n.open, id)
	}
}

func (n *tallyNode) Err() error             { return nil }
func (n *tallyNode) Kill()                  { n.killed = true }
func (n *tallyNode) Pause()                 {}
func (n *tallyNode) Resume()                {}
func (n *tallyNode) SetClock(time.Duration) {}

func (t *tally) start(w *actor.Simulator, id string, out func([]byte)) sim.Process {
	t.counted[id] = make(map[string]int)
	return &tallyNode{tally: t, simulator: w, id: id, out: out, open: make(map[int]func())}
}

func (t *tally) run(o testbench.Options, to testbench.Recorder) testbench.Outcome {
	t.nodes, t.acked, t.counted = o.Nodes(), make(map[string]string), make(map[string]map[string]int)
	return sim.Run(o, sim.Config{Start: t.start, Meta: report.Meta{NodeOf: o.NodeOf()}, Recorder: to})
}

func TestTheAddThatAWrongSumLacksOrRepeatsIsNamed(t *testing.T) {
	seeds := testscale.Seeds(4, 4, 20)
	for _, wrong := range []string{"forgets", "once", "repeats", "memory"} {
		failed := uint64(0)
		for seed := range seeds {
			o := testbench.Defaults(workload.Workloads{counter.PN()})
			o.Recovery, o.NodeCount, o.Rate, o.TimeLimit, o.Seed, o.LatencyMs = 2*time.Second, 3, 10, 5*time.Second, seed+1, 20
			o.Nemesis, o.NemesisInterval = []string{"partition"}, time.Second
			o.Concurrency = []string{"1n", "2n"}[seed%2]
			if wrong == "memory" {
				o.Nemesis = []string{"kill"}
			}
			tally := &tally{wrong: wrong}
			out := tally.run(o, nil)
			if sim.Failure(&out) != "wrong sums" {
				continue
			}
			failed++
			counted, acked := tally.counted, tally.acked
			r := explainedWith(t, &out, tally.run)
			if r.Cause.Rule != "miscounted add" {
				t.Fatalf("%s, seed %d: no add is named: %s", wrong, o.Seed, r.Text)
			}
			ack, reader := r.Cause.Events[0], out.Meta.NodeOf(out.Results.Witnesses[0].Known.Process)
			r.states(reader, ack.Src, report.Seconds(ack.At))
			add := acked[ack.Src+" "+report.Seconds(ack.At)]
			if times := counted[reader][add]; add == "" || times == 1 || (times == 0) != (r.Cause.Detail == "missing") {
				t.Errorf("%s, seed %d: %s has add %q %d times: %s", wrong, o.Seed, reader, add, times, r.Text)
			}
		}
		if failed < seeds/2 {
			t.Errorf("%s: only %d of %d runs failed", wrong, failed, seeds)
		}
	}
}

// A run of real processes cannot be repeated, so only its files show which
// messages with adds were lost or delivered twice.
func TestLostAndRepeatedMessagesWithAddsAreNamedIfTheyMakeTheDifference(t *testing.T) {
	for wrong, want := range map[string]claim.Mechanism{"once": claim.LostMessage, "repeats": claim.Miscounted, "forgets": ""} {
		named := 0
		for seed := range uint64(10) {
			o := testbench.Defaults(workload.Workloads{counter.PN()})
			o.Recovery, o.NodeCount, o.Rate, o.TimeLimit, o.Seed, o.Loss = 2*time.Second, 3, 10, 5*time.Second, seed+1, 0.05
			files := make(stored.Memory)
			recording, err := stored.NewRecordingTo(files.Create, 0)
			if err != nil {
				t.Fatal(err)
			}
			out := (&tally{wrong: wrong}).run(o, recording)
			if err := recording.Close(); err != nil || out.Err != nil {
				t.Fatal(err, out.Err)
			}
			run, err := trace.Held(files.Texts(), nil)
			if err != nil {
				t.Fatal(err)
			}
			switch c := diagnose(model.Of(run), nil, &out).cause(); {
			case c.Rule != "forwarded adds":
			case c.Mechanism != want || c.Detail != "":
				t.Errorf("%s, seed %d: %s", wrong, o.Seed, c.Text)
			default:
				named++
			}
		}
		if want != "" && named < 5 {
			t.Errorf("%s: messages are named in %d of 10 runs", wrong, named)
		}
	}
}
