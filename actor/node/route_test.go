package node_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"eddy/actor"
	"eddy/actor/node"
)

type (
	// tallyMessage is the message type of a tally. Each message has a handler, which runs in the tally's goroutine.
	tallyMessage interface {
		handle(*tally, *actor.Context[tallyMessage])
	}
	increase struct{ node.Request[step, node.None] }
	show     struct{ node.Request[node.None, total] }

	step struct {
		By int64 `json:"by" wire:"required"`
	}
	total struct {
		Total int64 `json:"total"`
	}
)

// tally is an actor that counts.
type tally struct{ total int64 }

func (t *tally) Receive(c *actor.Context[tallyMessage], m tallyMessage) { m.handle(t, c) }

func (m increase) handle(t *tally, _ *actor.Context[tallyMessage]) {
	t.total += m.Body.By
	m.Reply(node.None{})
}

func (m show) handle(t *tally, _ *actor.Context[tallyMessage]) { m.Reply(total{t.total}) }

func newTally(*actor.Context[tallyMessage]) actor.Actor[tallyMessage] { return &tally{} }

// Each message type has its handler as a method, so a route is one line, and a message without a handler does not
// compile.
func ExampleRoute() {
	service := func(n *node.Node) error {
		to := actor.Spawn(n, "tally", newTally)
		node.Route[increase](n, "increase", to)
		node.Route[show](n, "show", to)
		return nil
	}
	err := node.Run(service, node.Options{Out: os.Stdout, In: strings.NewReader(`
{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"increase","msg_id":1,"by":40}}
{"src":"c1","dest":"n1","body":{"type":"increase","msg_id":2,"by":2}}
{"src":"c1","dest":"n1","body":{"type":"show","msg_id":3}}
`[1:])})
	fmt.Println(err)
	// Output:
	// {"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"increase_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"increase_ok","in_reply_to":2}}
	// {"src":"n1","dest":"c1","body":{"type":"show_ok","in_reply_to":3,"total":42}}
	// <nil>
}

// unhandled is a request that no actor handles.
type unhandled struct{ node.Request[step, node.None] }

func TestRouteWithWrongMessageTypeFailsInit(t *testing.T) {
	const (
		missingMethod = "node: route x to tally: interface conversion: " +
			"node_test.unhandled is not node_test.tallyMessage: missing method handle"
		otherType = "node: route x to numbers: interface conversion: interface {} is node_test.unhandled, not int"
	)
	for want, route := range map[string]func(*node.Node){
		missingMethod: func(n *node.Node) {
			node.Route[unhandled](n, "x", actor.Spawn(n, "tally", newTally))
		},
		otherType: func(n *node.Node) {
			node.Route[unhandled](n, "x", actor.Spawn(n, "numbers", func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(*actor.Context[int], int) {})
			}))
		},
	} {
		got := run(t, func(n *node.Node) error { route(n); return nil }, node.Options{}, afterInit())
		wantErrorText(t, got.err, want)
		wantError(t, got.out, "c0", 1, codeCrash)
	}
}

func TestRouteRejectsMissingFields(t *testing.T) {
	got := run(t, func(n *node.Node) error {
		node.Route[increase](n, "increase", actor.Spawn(n, "tally", newTally))
		return nil
	}, node.Options{}, afterInit(request(2, "increase", ""), request(3, "increase", `,"by":1`)))
	wantError(t, got.out, "c1", 2, codeMalformed)
	wantReplyType(t, got.out, "c1", 3, "increase_ok")
}
