package sim_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/echo"
	"eddy/workload/history"
)

// echoes returns a short run of three nodes under the workload echo.
func echoes(service node.Service) sim.Simulation {
	o := testbench.Defaults(workload.Workloads{echo.New()})
	o.Seed, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = 1, 3, 20, time.Second, 5
	return sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}
}

type echoBody struct {
	Echo string `json:"echo"`
}

// proxy returns a service whose nodes pass each request on to the next one, and return its reply. The last node stores
// the body, and compares it with the stored one. see receives every body that a handler gets.
func proxy[Body any](see func(any)) node.Service {
	return func(n *node.Node) error {
		later := n.IDs()[slices.Index(n.IDs(), n.ID())+1:]
		task.Handle(n, "echo", func(t *task.Task, body Body) (reply Body, err error) {
			see(body)
			if len(later) > 0 {
				reply, err = task.RPC[Body](t, node.Call{Dest: later[0], Type: "echo", Fields: body})
				see(reply)
				return reply, err
			}
			see(task.Write(t, n.LinKV(), "last", body))
			see(task.CompareAndSet(t, n.LinKV(), "last", body, body, false))
			return body, nil
		})
		return nil
	}
}

// namesake returns a service whose messages have fields of their own with the name of a trace's field.
func namesake(see func(any)) node.Service {
	return func(n *node.Node) error {
		task.Handle(n, "note", func(_ *task.Task, body json.RawMessage) (node.None, error) {
			see(body)
			return node.None{}, nil
		})
		task.Handle(n, "echo", func(_ *task.Task, body echoBody) (echoBody, error) {
			n.Send("n0", "note", map[string]any{"eddy": "me@example.org"})
			n.Send("n1", "note", map[string]any{"inner": map[string]any{"eddy": n.ID() + "/1@2"}})
			return body, nil
		})
		return nil
	}
}

func TestTraceChangesNeitherBodiesNorHistoriesNorByteCounts(t *testing.T) {
	type observation struct {
		bodies  []string
		history history.History
		bytes   int64
	}
	for name, service := range map[string]func(func(any)) node.Service{
		"maps": proxy[map[string]any], "raw": proxy[json.RawMessage], "structs": proxy[echoBody], "own field": namesake,
	} {
		t.Run(name, func(t *testing.T) {
			observe := func(trace node.TraceOptions, untraced string) (seen observation) {
				s := echoes(service(func(body any) {
					text, _ := json.Marshal(body)
					seen.bodies = append(seen.bodies, string(text))
				}))
				s.Actors.Trace = trace
				config := s.Config(sim.LogsTo(func(string, []byte) {}, zapcore.WarnLevel))
				traced, plain := config.Start, s.Config(nil).Start
				config.Start = func(w *actor.Simulator, id string, out func([]byte)) sim.Process {
					if id == untraced {
						return plain(w, id, out)
					}
					return traced(w, id, out)
				}
				out := sim.Run(s.Options, config)
				if failure := sim.Failure(&out); failure != "" || len(seen.bodies) == 0 {
					t.Fatalf("with %+v, the handlers saw %d bodies, and the failure is %q", trace, len(seen.bodies), failure)
				}
				seen.history, seen.bytes = out.History, out.Run.Net.ServerBytes
				return seen
			}
			want := observe(node.TraceOptions{}, "")
			for _, trace := range []node.TraceOptions{
				{Mode: node.TraceMessages}, {Mode: node.TraceFull}, {Mode: node.TraceMessages, Sample: 3}, {Mode: node.TraceFull, Sample: 3},
			} {
				for _, untraced := range []string{"", "n1"} {
					if got := observe(trace, untraced); !reflect.DeepEqual(got, want) {
						t.Fatalf("with %+v on all nodes but %q:\n%v\nwithout a trace:\n%v", trace, untraced, got, want)
					}
				}
			}
		})
	}
}
