package txn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/servicekit/link"
)

type cluster struct {
	*nodetest.Cluster
	t      *testing.T
	states int // number of items sent that complete a transfer of registers
}

func newCluster(t *testing.T, config Config, nodes int) *cluster {
	t.Helper()
	c := &cluster{Cluster: nodetest.New(t, 1, Service(config), nodes), t: t}
	c.OnMessage = func(m *nodetest.Message) {
		var sent struct{ Body link.Frame }
		if err := json.Unmarshal(m.Data, &sent); err != nil {
			t.Fatal(err)
		}
		for _, item := range sent.Body.Items {
			if bytes.Contains(item, fmt.Appendf(nil, `"kind":%d`, itemState)) {
				c.states++
			}
		}
	}
	c.Run(time.Millisecond)
	return c
}

// ask sends a transaction to a node and returns the line that holds its reply.
func (c *cluster) ask(id, txn string) string {
	c.t.Helper()
	m := c.Call(id, `"type":"txn","txn":`+txn)
	if m == nil {
		c.t.Fatalf("%s does not reply to %s", id, txn)
	}
	return string(m.Data)
}

// expect sends a transaction to a node and checks that the completed transaction equals want.
func (c *cluster) expect(id, txn, want string) {
	c.t.Helper()
	if m := c.Must(id, `"type":"txn","txn":`+txn); string(m.Body["txn"]) != want {
		c.t.Errorf("%s answered %s with %s, want %s", id, txn, m.Data, want)
	}
}
