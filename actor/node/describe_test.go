package node_test

import (
	"strings"
	"testing"

	"eddy/actor"
	"eddy/actor/node"
)

type viewedEcho struct {
	Padding []int  `json:"padding"`
	Echo    string `json:"echo"`
}

var _ actor.Viewer = (*viewedEcho)(nil)

func (e *viewedEcho) View() string { return "initial " + e.Echo[:1] }

func TestRequestsDescribeThemselvesAndKeepTheirFields(t *testing.T) {
	type request struct {
		node.Request[viewedEcho, node.None]
	}
	service := func(n *node.Node) error {
		node.Route[request](n, "echo", actor.Spawn(n, "echo", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) { r.Reply(node.None{}) })
		}))
		return nil
	}
	log := make(gathered, 1000)
	long := `"word","padding":[` + strings.Repeat("1,", 999) + "1]"
	got := run(t, service, node.Options{Trace: log.options(node.TraceFull, 1)}, initLine+"\n"+echo(2, long)+"\n"+echo(3, `""`)+"\n")
	if got.err != nil {
		t.Fatal(got.err)
	}
	described, panicked, replies := 0, 0, 0
	for _, r := range recordsOf(t, log.all()) {
		switch {
		case r.Text == "initial w" && strings.Contains(string(r.Body), `cho":"word"`) && strings.Contains(string(r.Body), `adding":[1,1,`):
			described++
		case strings.Contains(r.Text, "View panicked"):
			panicked++
		case r.Type == "echo_ok":
			replies++
		}
	}
	if described != 2 || panicked != 2 || replies != 2 {
		t.Errorf("%d records are described, %d show the panic, and %d are replies; want 2 of each", described, panicked, replies)
	}
}
