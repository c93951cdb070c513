package node_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// declareLater makes an actor call f, 100 ms after the service has returned.
func declareLater(n *node.Node, name string, f func()) {
	actor.Spawn(n, name, func(c *actor.Context[int]) actor.Actor[int] {
		c.After(100*ms, 0)
		return actor.Func[int](func(*actor.Context[int], int) { f() })
	})
}

func TestLateRouteGetsBackPressure(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(withTimeouts, func(n *node.Node) {
			ready := n.HoldInit()
			declareLater(n, "setup", func() {
				r.routeToSlowActor(n, "worker", 100*ms, func(int) {}, "work")
				ready()
			})
		})
		r.load("work", 30, 20*time.Second)

		r.expectGoodput("work", 9)
		const want = "its actor worker is busy"
		if causes := r.causes("work"); !slices.Contains(causes, want) {
			r.t.Errorf("the rejections name the causes %q, want %q", causes, want)
		}
	})
}

// The race detector finds it if the input and the actors share the routes.
func TestActorsDeclareRoutesWhileInputArrives(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(node.Options{}, func(n *node.Node) {
			handle := func(typ string) { r.routeToSlowActor(n, "for-"+typ, ms, func(int) {}, typ) }
			keep(n, func(q node.Request[node.None, node.None]) {
				for i := range 4 {
					declareLater(n, fmt.Sprint("setup", i), func() { handle(fmt.Sprint("late", i)) })
				}
				q.Reply(node.None{})
			})
		})
		r.request("", "wait")
		r.load("unknown", 100, 200*ms)

		for i := range 4 {
			r.request("", fmt.Sprint("late", i))
			r.expectAllServed(fmt.Sprint("late", i), time.Second)
		}
	})
}
