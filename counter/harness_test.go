package counter

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
)

const ms = time.Millisecond

// lab is a cluster with a seq-kv that never returns stale values.
type lab struct {
	*nodetest.Cluster
	t *testing.T
}

func newLab(t *testing.T, service node.Service, ids ...string) *lab {
	l := &lab{nodetest.Empty(t, 1, service), t}
	l.Stores["seq-kv"] = nodetest.Store{}
	l.IDs = ids
	l.StartAll()
	return l
}

// store returns the contents of seq-kv.
func (l *lab) store() nodetest.Store { return l.Stores["seq-kv"] }

func (l *lab) add(node string, delta any) int64 {
	return l.Ask(node, fmt.Sprintf(`"type":"add","delta":%v`, delta))
}

func (l *lab) read(node string) int64 { return l.Ask(node, `"type":"read"`) }

// describeReply describes the reply to a request: the type for an add, the value for a read, or the code of an error.
func (l *lab) describeReply(n int64) string {
	m := l.Reply(n)
	switch {
	case m == nil:
		return "nothing"
	case m.Type() == "error":
		return "error " + m.Text("code")
	case m.Type() == "read_ok":
		return m.Text("value")
	}
	return m.Type()
}

// expect runs the simulation, and checks the replies to requests.
func (l *lab) expect(want string, numbers ...int64) {
	l.t.Helper()
	l.Run(3 * time.Second)
	for _, n := range numbers {
		if got := l.describeReply(n); got != want {
			l.t.Errorf("reply to request %d = %s, want %s", n, got, want)
		}
	}
}

// expectReads checks that every node returns a sum.
func (l *lab) expectReads(want string) {
	l.t.Helper()
	var all []int64
	for _, id := range l.IDs {
		all = append(all, l.read(id))
	}
	l.expect(want, all...)
}

// strategies holds every strategy, named after its flags.
var strategies = map[string]Config{
	"crdt":           {},
	"crdt mesh":      {Topology: Mesh},
	"through store":  {Strategy: Store},
	"through owners": {Strategy: Store, Read: FromOwners},
	"behind store":   {Strategy: Store, Write: Behind},
	"behind owners":  {Strategy: Store, Write: Behind, Read: FromOwners},
}

// forEachStrategy runs a test with every strategy, on three nodes.
func forEachStrategy(t *testing.T, test func(l *lab)) {
	for name, config := range strategies {
		t.Run(name, func(t *testing.T) { test(newLab(t, PNCounter(config), "n0", "n1", "n2")) })
	}
}
