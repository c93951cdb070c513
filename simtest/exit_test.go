package simtest

import (
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/echo"
	workload "eddy/workload/echo"
)

// exiting is an echo service with an actor that starts to panic after a second, until its supervisor gives up.
func exiting(n *node.Node) error {
	actor.Spawn(n, "doomed", func(c *actor.Context[struct{}]) actor.Actor[struct{}] {
		c.After(time.Second, struct{}{})
		return actor.Func[struct{}](func(*actor.Context[struct{}], struct{}) { panic("boom") })
	})
	return echo.Service(n)
}

func TestFindsAcceptsBothSpellingsOfAnExit(t *testing.T) {
	for _, failure := range []string{"a node exited", "a node broke the protocol: exit"} {
		Finds(t, Cluster{Service: exiting, Workload: workload.New(), Nodes: 1, Seeds: 1}, failure)
	}
}
