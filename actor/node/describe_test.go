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
	input := afterInit(echo(2, long), echo(3, `""`))
	got := run(t, service, node.Options{Trace: log.options(node.TraceFull, sampleAll)}, input)
	if got.err != nil {
		t.Fatal(got.err)
	}

	var described, panicked, replies int
	for _, r := range recordsOf(t, log.all()) {
		body := string(r.Body)
		hasFields := strings.Contains(body, `cho":"word"`) && strings.Contains(body, `adding":[1,1,`)
		switch {
		case r.Text == "initial w" && hasFields:
			described++
		case strings.Contains(r.Text, "View panicked"):
			panicked++
		case r.Type == "echo_ok":
			replies++
		}
	}

	if described != 2 {
		t.Errorf("%d records are described, want 2", described)
	}
	if panicked != 2 {
		t.Errorf("%d records show the panic, want 2", panicked)
	}
	if replies != 2 {
		t.Errorf("%d records are replies, want 2", replies)
	}
}
