package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

func TestSimulatedNodesDoNotShareTheirListOfIDs(t *testing.T) {
	sim, options := actor.NewSimulator(1), node.Options{Reader: new(node.Reader)}
	peers, acknowledged := map[string][]string{}, 0
	service := func(n *node.Node) error {
		peers[n.ID()] = slices.DeleteFunc(n.IDs(), func(id string) bool { return id == n.ID() })
		return nil
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		n := node.Simulate(sim, id, service, func(l node.Line) { acknowledged += strings.Count(string(l.Data), "init_ok") }, options)
		for range 2 {
			n.Feed([]byte(strings.Replace(initLine, `"node_id":"n1"`, `"node_id":"`+id+`"`, 1)))
		}
	}
	sim.Run(time.Second)
	if got := fmt.Sprint(peers, acknowledged); got != "map[n1:[n2 n3] n2:[n1 n3] n3:[n1 n2]] 6" {
		t.Errorf("the peers and the number of replies to init are %s", got)
	}
}
