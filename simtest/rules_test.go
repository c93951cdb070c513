package simtest

import (
	"strings"
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/gossip"
	"eddy/testbench"
	"eddy/workload/broadcast"
)

type (
	element struct {
		Message int `json:"message"`
	}
	elements struct {
		Messages []int `json:"messages"`
	}
	setMessage interface{ Refuse(error) }
	setAdd     struct {
		node.Request[element, node.None]
	}
	setRead struct {
		node.Request[node.None, elements]
	}
	setTopology struct {
		node.Request[node.None, node.None]
	}
)

// mistaken returns a cluster of one broadcast node. The function add decides whether it stores a value, and replies.
func mistaken(add func(seen map[int]bool, value int) (store, reply bool)) Cluster {
	service := func(n *node.Node) error {
		to := actor.Spawn(n, "set", func(*actor.Context[setMessage]) actor.Actor[setMessage] {
			seen, log := map[int]bool{}, []int{}
			return actor.Func[setMessage](func(_ *actor.Context[setMessage], m setMessage) {
				switch m := m.(type) {
				case setTopology:
					m.Reply(node.None{})
				case setRead:
					m.Reply(elements{log})
				case setAdd:
					store, reply := add(seen, m.Body.Message)
					if seen[m.Body.Message] = true; store {
						log = append(log, m.Body.Message)
					}
					if reply {
						m.Reply(node.None{})
					}
				}
			})
		})
		node.Route[setAdd](n, "broadcast", to)
		node.Route[setRead](n, "read", to)
		node.Route[setTopology](n, "topology", to)
		return nil
	}
	return Cluster{Service: service, Workload: broadcast.New(), Nodes: 1, Seeds: 2}
}

func anyKeyIsEven(m map[int]bool) bool {
	for key := range m {
		return key%2 == 0
	}
	return true
}

func TestAFailureThatCannotBeReproducedIsExplainedFromAnotherRun(t *testing.T) {
	c := mistaken(func(seen map[int]bool, _ int) (bool, bool) { return anyKeyIsEven(seen), true })
	r := record(t, func(tb testing.TB) { Run(tb, c) })
	output := r.output.String()
	if !r.failed || !strings.Contains(output, "values lost\nnot deterministic: seed 1 gave two different runs. They first differ at") ||
		!strings.Contains(output, "actor set of n0") || strings.Contains(output, "\nVALID") ||
		!strings.Contains(output, "from another run") || !strings.Contains(output, "went wrong first") {
		t.Errorf("want a failure that is not deterministic, with the first difference and a cause from another run, "+
			"got:\n%s", output)
	}
}

func TestFindingsFailATestOnlyWithStrictActors(t *testing.T) {
	calls := 0 // shared by all runs, like a package-level variable
	unanswered := mistaken(func(_ map[int]bool, value int) (bool, bool) { return true, value != 3 })
	unanswered.Options = func(o *testbench.Options) { o.Loss = 0.01 } // Loss could explain a timeout, but not an open request.
	changing := mistaken(func(map[int]bool, int) (bool, bool) { return true, true })
	changing.Seeds, changing.Service, changing.Start = 1, nil, func(*Checks) node.Service {
		calls++
		shift := calls
		return func(n *node.Node) error {
			if shift%2 == 0 {
				n.Send(n.ID(), "hello", nil)
			}
			return mistaken(func(map[int]bool, int) (bool, bool) { return true, true }).Service(n)
		}
	}
	for want, c := range map[string]Cluster{"actor set received broadcast c": unanswered, "not deterministic: seed 1": changing} {
		for _, c.StrictActors = range []bool{false, true} {
			r := record(t, func(tb testing.TB) { Run(tb, c) })
			if r.failed != c.StrictActors || !strings.Contains(r.output.String(), want) {
				t.Errorf("StrictActors %v: failed %v, expected %q in\n%s", c.StrictActors, r.failed, want, &r.output)
			}
		}
	}
}

func TestWriteToSharedMemoryFailsATestUnlessItIsLenient(t *testing.T) {
	c := mistaken(func(map[int]bool, int) (bool, bool) { return true, true })
	correct := c.Service
	c.Service = func(n *node.Node) error {
		reader := actor.Spawn(n, "reader", func(*actor.Context[[]int]) actor.Actor[[]int] {
			return actor.Func[[]int](func(*actor.Context[[]int], []int) {})
		})
		actor.Spawn(n, "writer", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) {
				buffer := []int{1}
				reader.Send(buffer)
				buffer[0]++
			})
		}).Send(0)
		return correct(n)
	}

	for _, lenient := range []bool{false, true} {
		c.Options = func(o *testbench.Options) { o.Lenient = lenient }
		r := record(t, func(tb testing.TB) { Run(tb, c) })
		if r.failed == lenient || !strings.Contains(r.output.String(), "writer sent the slice") {
			t.Errorf("Lenient %v: failed %v, with the output\n%s", lenient, r.failed, &r.output)
		}
	}
}

func TestActorChecksDoNotChangeARun(t *testing.T) {
	c := flooding(gossip.AckEach)
	o := c.options(3)
	checked, _ := c.run(o, "")
	traced, _ := c.run(o, t.TempDir())
	o.NoActorChecks = true
	unchecked, _ := c.run(o, "")
	if d := checked.Run.Digest; d == 0 || d != unchecked.Run.Digest || d != traced.Run.Digest {
		t.Errorf("digests: %x with checks, %x without, %x with a trace (%v)", d, unchecked.Run.Digest, traced.Run.Digest, checked.Err)
	}
}
