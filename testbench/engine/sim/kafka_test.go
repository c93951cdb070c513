package sim

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"eddy/actor"
	"eddy/testbench"
	"eddy/workload/builtin"
)

// sink is a node that accepts messages but never returns any.
type sink struct {
	simulator *actor.Simulator
	id        string
	out       func([]byte)
	offset    int
}

func (n *sink) Feed(line []byte) {
	var m struct {
		Src  string
		Body struct {
			Type  string
			MsgID int `json:"msg_id"`
		}
	}
	if err := json.Unmarshal(line, &m); err != nil {
		panic(err)
	}
	n.offset++
	fields := map[string]string{"send": fmt.Sprintf(`,"offset":%d`, n.offset), "poll": `,"msgs":{}`, "list_committed_offsets": `,"offsets":{}`}
	reply := fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"%s_ok","in_reply_to":%d%s}}`, n.id, m.Src, m.Body.Type, m.Body.MsgID, fields[m.Body.Type])
	n.simulator.At(n.simulator.Elapsed()+time.Millisecond, func() { n.out(reply) })
}

func (*sink) Err() error             { return nil }
func (*sink) Kill()                  {}
func (*sink) Pause()                 {}
func (*sink) Resume()                {}
func (*sink) SetClock(time.Duration) {}

// A node that withholds messages is polled for no more than 10 s.
func TestFinalPollsGiveUp(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Seed = "kafka", 2, "2n", 200, 10*time.Second, 5
	out := Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		return &sink{simulator: w, id: id, out: out}
	}})
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	began, last := o.TimeLimit+o.Recovery, out.History[len(out.History)-1].Time
	if last < began+9*time.Second || last > began+11*time.Second {
		t.Errorf("the run ended at %v, final polls began after %v", last, began)
	}
}
