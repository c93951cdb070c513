package diagnosis

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/counter"
	"eddy/workload/history"
	"eddy/workload/report"
)

// sharer is a counter node that gossips every node's totals to its peers.
type sharer struct {
	simulator *actor.Simulator
	id, wrong string
	nodes     []string
	out       func([]byte)
	inc, dec  map[string]int
	adds      int
}

func (n *sharer) Feed(line []byte) {
	var m struct {
		Src  string
		Body struct {
			Type     string
			Delta    int
			Inc, Dec map[string]int
			MsgID    int `json:"msg_id"`
		}
	}
	if err := json.Unmarshal(line, &m); err != nil {
		panic(err)
	}
	n.simulator.At(n.simulator.Elapsed(), func() {
		b, value := m.Body, ""
		switch b.Type {
		case "init":
			n.gossip()
		case "gossip":
			n.merge(n.inc, b.Inc)
			n.merge(n.dec, b.Dec)
			return
		case "add":
			if n.adds++; n.wrong == "forgets" && n.id == "n1" && n.adds > 8 {
				break
			}
			n.inc[n.id] += max(b.Delta, 0)
			n.dec[n.id] += max(-b.Delta, 0)
		case "read":
			sum := 0
			for _, id := range n.nodes {
				sum += n.inc[id] - n.dec[id]
			}
			if n.wrong == "reads" || n.wrong == "news" {
				sum++
			}
			value = fmt.Sprintf(`,"value":%d`, sum)
		}
		n.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"%s_ok","in_reply_to":%d%s}}`, n.id, m.Src, b.Type, b.MsgID, value))
	})
}

func (n *sharer) merge(mine, other map[string]int) {
	for id, v := range other {
		switch {
		case n.wrong == "news":
			mine[id] += v
		case n.wrong == "sums" && n.id == "n1" && id != n.id && v != mine[id]:
			mine[id] += v
		default:
			mine[id] = max(mine[id], v)
		}
	}
}

func (n *sharer) gossip() {
	inc, _ := json.Marshal(n.inc)
	dec, _ := json.Marshal(n.dec)
	for _, peer := range n.nodes {
		if peer != n.id {
			n.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"gossip","inc":%s,"dec":%s}}`, n.id, peer, inc, dec))
		}
	}
	if n.wrong == "news" { // This variant sends only deltas.
		clear(n.inc)
		clear(n.dec)
	}
	n.simulator.At(n.simulator.Elapsed()+200*time.Millisecond, n.gossip)
}

func (n *sharer) Err() error             { return nil }
func (n *sharer) Kill()                  {}
func (n *sharer) Pause()                 {}
func (n *sharer) Resume()                {}
func (n *sharer) SetClock(time.Duration) {}

// The messages do not show what a node's totals mean, so the files of such a run yield only facts.
func TestGossipedTotalsAreExplainedByTheAddsOfEachNode(t *testing.T) {
	for _, wrong := range []string{"forgets", "sums", "reads", "news"} {
		for seed := range testscale.Seeds(1, 1, 4) {
			o := testbench.Defaults(workload.Workloads{counter.PN()})
			o.Recovery, o.NodeCount, o.Rate, o.TimeLimit, o.Seed = 2*time.Second, 3, 20, 5*time.Second, seed+1
			files := make(stored.Memory)
			recording, err := stored.NewRecordingTo(files.Create, 0)
			if err != nil {
				t.Fatal(err)
			}
			out := sim.Run(o, sim.Config{Meta: report.Meta{NodeOf: o.NodeOf()}, Recorder: recording, Start: func(w *actor.Simulator, id string, out func([]byte)) sim.Process {
				return &sharer{simulator: w, id: id, wrong: wrong, nodes: o.Nodes(), out: out, inc: make(map[string]int), dec: make(map[string]int)}
			}})
			if err := recording.Close(); err != nil || out.Err != nil {
				t.Fatal(err, out.Err)
			}
			run, err := trace.Held(files.Texts(), nil)
			if err != nil {
				t.Fatal(err)
			}
			e := Explain(model.Of(run), nil, &out)
			adds, total := 0, 0
			for _, op := range out.History {
				if op.F == "add" && op.Type == history.OK && out.Meta.NodeOf(op.Process) == "n1" {
					delta, _ := strconv.Atoi(string(op.Value))
					adds, total = adds+1, total+delta
				}
			}
			fact := regexp.MustCompile(fmt.Sprintf(`n1 \D+ %d \D+ %d\b`, adds, total))
			if e.Cause.Rule != "" || !fact.MatchString(e.Text) {
				t.Errorf("%s, seed %d: want no cause, and %s: %s", wrong, o.Seed, fact, e.Text)
			}
		}
	}
}
