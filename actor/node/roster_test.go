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
	peers := map[string][]string{}
	service := func(n *node.Node) error {
		peers[n.ID()] = slices.DeleteFunc(n.IDs(), func(id string) bool { return id == n.ID() })
		return nil
	}
	acknowledged := 0
	output := func(l node.Line) { acknowledged += strings.Count(string(l.Data), "init_ok") }

	sim := actor.NewSimulator(1)
	options := node.Options{Reader: new(node.Reader)}
	for _, id := range []string{"n1", "n2", "n3"} {
		n := node.Simulate(sim, id, service, output, options)
		for range 2 {
			n.Feed([]byte(strings.Replace(initLine, `"node_id":"n1"`, `"node_id":"`+id+`"`, 1)))
		}
	}
	sim.Run(time.Second)

	const want = "map[n1:[n2 n3] n2:[n1 n3] n3:[n1 n2]]"
	if got := fmt.Sprint(peers); got != want {
		t.Errorf("the peers are %s, want %s", got, want)
	}
	if acknowledged != 6 {
		t.Errorf("init got %d replies, want 6", acknowledged)
	}
}
