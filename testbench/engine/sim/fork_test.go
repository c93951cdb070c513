package sim

import (
	"encoding/json"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/history"
	"eddy/workload/linkv"
)

// The g-set workload marks no read as final, so each client's last read after the last add is used instead.
func TestAValueIsMissingFromWhatAClientReadLast(t *testing.T) {
	read := func(process int, value string) history.Op {
		return history.Op{Type: history.OK, Process: process, F: "read", Value: json.RawMessage(value)}
	}
	h := history.History{
		{Type: history.OK, Process: 0, F: "add", Value: json.RawMessage("7")},
		read(0, "[]"), read(1, "[]"), read(0, "[7]"),
	}
	if !misses(h, json.RawMessage("7")) {
		t.Error("client 1 never read 7")
	}
	if misses(append(h, read(1, "[7]")), json.RawMessage("7")) {
		t.Error("both clients read 7 last")
	}
}

// forgetful is a register node that occasionally returns the value from before the last write.
type forgetful struct {
	simulator *actor.Simulator
	id        string
	out       func([]byte)
	now, last map[string]int
}

func (n *forgetful) Feed(line []byte) {
	var m struct {
		Src  string
		Body struct {
			Type            string
			Key             json.RawMessage
			Value, From, To int
			MsgID           int `json:"msg_id"`
		}
	}
	if json.Unmarshal(line, &m) != nil {
		return
	}
	b, key, more := m.Body, string(m.Body.Key), ""
	value, known := n.now[key]
	set := func(v int) { n.last[key], n.now[key] = value, v }
	reply := b.Type + "_ok"
	switch {
	case b.Type == "write":
		set(b.Value)
	case b.Type == "init":
	case !known:
		reply, more = "error", `,"code":20`
	case b.Type == "read":
		if n.simulator.Rand().IntN(60) == 0 {
			value = n.last[key]
		}
		more = fmt.Sprintf(`,"value":%d`, value)
	case b.From != value:
		reply, more = "error", `,"code":22`
	default:
		set(b.To)
	}
	n.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":%q,"in_reply_to":%d%s}}`, n.id, m.Src, reply, b.MsgID, more))
}

func (n *forgetful) Err() error             { return nil }
func (n *forgetful) Kill()                  {}
func (n *forgetful) Pause()                 {}
func (n *forgetful) Resume()                {}
func (n *forgetful) SetClock(time.Duration) {}

// Forks that are stopped early or skipped must give the same result as running them in full.
func TestAFutureFailsAsItsWholeRunDoes(t *testing.T) {
	o := testbench.Defaults(workload.Workloads{linkv.New()})
	o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = 1, "2n", 10, 8*time.Second
	var runs atomic.Int64
	config := func() Config {
		runs.Add(1)
		return Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
			return &forgetful{w, id, out, make(map[string]int), make(map[string]int)}
		}}
	}
	compared, made, failing := 0, 0, 0
	for o.Seed = 1; o.Seed < 10; o.Seed++ {
		first := Run(o, config())
		if Failure(&first) != "not linearizable" {
			continue
		}
		f, _ := FuturesOf(&first, config)
		for at := time.Duration(0); at < 9*time.Second; at += 799 * time.Millisecond {
			for _, later := range []time.Duration{0, time.Millisecond} {
				before := runs.Load()
				fails := 0
				f.From(at+later, 2, func(failed bool) bool {
					if failed {
						fails++
					}
					return true
				})
				made += int(runs.Load() - before)
				whole := 0
				for nth := range uint64(2) {
					branched := o
					branched.Branches = []testbench.Branch{{At: at + later, Seed: forkSeed + nth}}
					if out := Run(branched, config()); Failure(&out) != "" {
						whole++
					}
				}
				if fails != whole {
					t.Errorf("seed %d from %v: %d futures fail, and %d whole runs", o.Seed, at+later, fails, whole)
				}
				compared, failing = compared+2, failing+whole
			}
		}
	}
	if compared < 100 || made > compared/2 || failing == 0 || failing == compared {
		t.Errorf("%d of %d futures were made, %d fail", made, compared, failing)
	}
}
