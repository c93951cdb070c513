//go:build check

package durability

import (
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/services/kv"
	"eddy/kafka"
)

// A program can pass a configuration to a service without having checked it.
func TestInvalidConfigurationStopsTheStart(t *testing.T) {
	data := journal.Options{Dir: "simulated"}
	for _, c := range []struct {
		service node.Service
		want    string
	}{
		{counter.GCounter(counter.Config{Strategy: counter.Store, Journal: data}), "has nothing to persist"},
		{gossip.Broadcast(gossip.Config{Ack: gossip.AckNone, Journal: data}), "could still lose values"},
		{gossip.GSet(gossip.Config{Ack: gossip.AckNone, Journal: data}), "could still lose values"},
		{kafka.Service(kafka.Config{Strategy: kafka.CAS, Journal: data}), "has nothing to persist"},
		{kv.Service(kv.Config{Heartbeat: 5, Silence: 2}), "expected at least"},
		{kv.Service(kv.Config{Members: []string{"n9"}}), `the unknown node "n9"`},
	} {
		cluster := nodetest.Empty(t, 1, c.service)
		cluster.IDs, cluster.Options.Log = []string{"n0"}, zap.NewNop()
		cluster.StartAll()
		cluster.Run(time.Millisecond)
		if err := cluster.Nodes["n0"].Err(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want an error with %q", err, c.want)
		}
	}
}
