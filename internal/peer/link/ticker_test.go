package link_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/peer/link"
)

func TestPendingTickDoesNotDelayTheEndOfANode(t *testing.T) {
	service := func(n *node.Node) error {
		actor.Spawn(n, "owner", func(c *actor.Context[struct{}]) actor.Actor[struct{}] {
			link.NewTicker(c, "ticker", struct{}{}).Next(time.Hour)
			return actor.Func[struct{}](func(*actor.Context[struct{}], struct{}) {})
		})
		return nil
	}
	const input = `{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}` + "\n"
	ended := make(chan error, 1)
	go func() {
		ended <- node.Run(service, node.Options{In: strings.NewReader(input), Out: io.Discard, DrainFor: time.Hour})
	}()
	select {
	case err := <-ended:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(time.Minute):
		t.Error("the node waits for its next tick after its input has ended")
	}
}
