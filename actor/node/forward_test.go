package node_test

import (
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

func TestRequestThatIsPassedOnGetsOneReply(t *testing.T) {
	type request = node.Request[node.None, node.None]
	spawn := func(n *node.Node, name string, handle func(request)) actor.Ref[request] {
		return actor.Spawn(n, name, func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) { handle(r) })
		})
	}

	for last, want := range map[string]string{
		"replies": `"type":"job_ok"`,
		"panics":  `"code":13`,
		"stopped": `"code":11`,
	} {
		var lines []string
		sim := actor.NewSimulator(1)
		n := node.Simulate(sim, "n1", func(n *node.Node) error {
			workers := map[string]actor.Ref[request]{
				"replies": spawn(n, "replies", func(r request) { r.Reply(node.None{}) }),
				"panics":  spawn(n, "panics", func(request) { panic("bad job") }),
				"stopped": spawn(n, "stopped", nil),
			}
			workers["stopped"].Stop()
			node.Handle(n, "job", spawn(n, "router", func(r request) {
				if workers["stopped"].TryForward(r, r) == actor.Stopped {
					workers[last].Forward(r, r)
				}
			}), func(r request) request { return r })
			return nil
		}, func(l node.Line) { lines = append(lines, string(l.Data)) }, node.Options{})

		for _, body := range []string{
			`"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]`,
			`"type":"job","msg_id":2`,
		} {
			n.Feed([]byte(`{"src":"c1","dest":"n1","body":{` + body + `}}`))
			sim.Run(time.Millisecond)
		}

		if len(lines) != 2 || !strings.Contains(lines[1], want) {
			t.Errorf("%s: the output is %q, but should end with one reply with %s", last, lines, want)
		}
	}
}
