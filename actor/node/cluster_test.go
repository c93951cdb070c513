package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// singleNode is a simulated node without peers. It records the node's output.
type singleNode struct {
	*node.Simulated
	simulator *actor.Simulator
	output    []outputLine
	at        []time.Duration // virtual time of each output line
}

// begin starts a node that waits for its init.
func begin(w *actor.Simulator, name string, service node.Service, o node.Options) *singleNode {
	s := &singleNode{simulator: w}
	s.Simulated = node.Simulate(w, name, service, func(l node.Line) {
		var m outputLine
		if err := json.Unmarshal(l.Data, &m); err != nil {
			panic(fmt.Sprintf("%q is not a message: %v", l.Data, err))
		}
		if m.Dest != l.Dest || !bytes.HasSuffix(l.Data, []byte("\n")) {
			panic(fmt.Sprintf("got %q, want a whole line for %q", l.Data, l.Dest))
		}

		s.output = append(s.output, m)
		s.at = append(s.at, w.Elapsed())
	}, o)
	return s
}

// alone starts node n1 of the cluster n1, n2, n3, and feeds it its init.
func alone(seed uint64, service node.Service, o node.Options) (*actor.Simulator, *singleNode) {
	w := actor.NewSimulator(seed)
	n := begin(w, "n1", service, o)
	n.Feed([]byte(initLine))
	return w, n
}
