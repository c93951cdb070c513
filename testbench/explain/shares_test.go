package explain

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/counter"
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

// The files of a run of real processes show only what the nodes sent. Either n1
// is at fault, or the messages implicate no node.
func TestTheNodeWhoseMessagesMiscountIsNamed(t *testing.T) {
	seeds := testscale.Seeds(4, 4, 20)
	for wrong, want := range map[string]string{"forgets": "n1 reported a wrong total of its own adds from ", "sums": "n1 reported in its gossip at ", "reads": "", "news": ""} {
		named := uint64(0)
		for seed := range seeds {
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
			switch said := shareText(run, &out); {
			case said != "" && (want == "" || !strings.HasPrefix(said, want)):
				t.Errorf("%s, seed %d: %s", wrong, o.Seed, said)
			case said != "":
				named++
			}
		}
		if want != "" && named < seeds*3/4 {
			t.Errorf("%s: n1 is named in %d of %d runs", wrong, named, seeds)
		}
	}
}

// shareText returns the first claim about the nodes' messages that passes the check.
func shareText(run *trace.Run, out *testbench.Outcome) string {
	d := diagnose(run, nil, out)
	if c := d.First(slices.Values(wrongShares(run, out))); c != nil {
		return c.Text
	}
	return ""
}
