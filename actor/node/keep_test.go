package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
)

// holderService has an actor that stores requests. The type of a request says what the actor does with it.
func holderService(n *node.Node) error {
	type request = noneRequest
	spawn := func(name string, receive func(c *actor.Context[request], r request, held *[]request)) actor.Ref[request] {
		return actor.Spawn(n, name, func(*actor.Context[request]) actor.Actor[request] {
			var held []request
			return actor.Func[request](func(c *actor.Context[request], r request) { receive(c, r, &held) })
		}, actor.Restarts(1000, time.Second))
	}

	second := spawn("second", func(c *actor.Context[request], r request, _ *[]request) {
		r.Keep(c)
		r.Reply(node.None{})
	})

	holder := spawn("holder", func(c *actor.Context[request], r request, held *[]request) {
		switch r.MessageType() {
		case "keep":
			*held = append(*held, r) // The stored copy is older than the call of Keep.
			r.Keep(c)
			return
		case "lose":
			return
		case "keep-and-panic":
			r.Keep(c)
			panic("a bug")
		case "forward-and-panic":
			second.Forward(r, r)
			panic("a bug")
		case "answer", "forward":
			for _, h := range *held {
				if r.MessageType() == "answer" {
					h.Reply(node.None{})
				} else {
					second.Forward(h, h)
				}
			}
			*held = nil
		case "stop":
			c.Stop()
		}
		r.Reply(node.None{})
	})

	for typ := range strings.FieldsSeq("keep lose keep-and-panic forward-and-panic answer forward stop") {
		node.Handle(n, typ, holder, func(r request) request { return r })
	}
	return nil
}

// firstMsgID is the msg_id of the first request from requestLines.
const firstMsgID = 10

// requestLines returns requests of the given types, with consecutive msg_ids.
func requestLines(types string) (lines []string) {
	for i, typ := range strings.Fields(types) {
		lines = append(lines, request(firstMsgID+i, typ, ""))
	}
	return lines
}

// outcomes returns "ok", the code of the error, or "none" for each of those requests.
func outcomes(t testing.TB, all []outputLine, count int) string {
	var words []string
	for i := range count {
		switch reply := replyTo(t, all, "c1", firstMsgID+i); {
		case reply == nil:
			words = append(words, "none")
		case reply.typ() == "error":
			words = append(words, reply.text("code"))
		default:
			words = append(words, "ok")
		}
	}
	return strings.Join(words, " ")
}

func TestKeptRequestGetsOneReply(t *testing.T) {
	for types, want := range map[string]string{
		"keep keep keep-and-panic":        "13 13 13",
		"keep stop":                       "13 ok",
		"keep answer keep keep-and-panic": "ok ok 13 13",
		"keep forward keep-and-panic":     "ok ok 13",
		"keep forward stop":               "ok ok ok",
		"keep":                            "13", // The node stops.
	} {
		lines := requestLines(types)
		live := run(t, holderService, node.Options{}, afterInit(lines...))
		if got := outcomes(t, live.out, len(lines)); got != want {
			t.Errorf("%s, live: the outcomes are %s, want %s", types, got, want)
		}

		actor.Explore(t, actor.Bounds{Runs: 200}, func(sim *actor.Simulator) error {
			if got := outcomes(t, stopAfter(sim, holderService, node.Options{}, lines), len(lines)); got != want {
				return fmt.Errorf("%s: the outcomes are %s, want %s", types, got, want)
			}
			return nil
		})
	}
}

// The race detector checks this test: the runtime fails each request while the second actor keeps it.
func TestRequestMayBeKeptWhileItsRouterPanics(t *testing.T) {
	lines := requestLines(strings.Repeat("forward-and-panic ", 50))
	got := run(t, holderService, node.Options{}, afterInit(lines...))
	if crashes := strings.Count(string(got.raw), `"code":13`); crashes != len(lines) {
		t.Errorf("%d requests have failed, want %d", crashes, len(lines))
	}
}

func TestSecondReplyDoesNotUntieALaterRequest(t *testing.T) {
	var first noneRequest
	sim, n := alone(1, func(n *node.Node) error {
		to := actor.Spawn(n, "a", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
			return actor.Func[noneRequest](func(c *actor.Context[noneRequest], r noneRequest) {
				if first.From == "" {
					first = r
					r.Reply(node.None{})
					return
				}
				r.Keep(c)
				first.Reply(node.None{})
				c.Stop()
			})
		})
		node.Handle(n, "x", to, func(r noneRequest) noneRequest { return r })
		return nil
	}, node.Options{})

	for _, line := range requestLines("x x") {
		n.Feed([]byte(line))
		sim.Run(time.Millisecond)
	}
	wantError(t, n.output, "c1", firstMsgID+1, codeCrash)
}

func TestLogNamesARequestWithoutAReply(t *testing.T) {
	const event = "a request got no reply in time"
	for _, stops := range []bool{false, true} {
		onBothNodes(t, func(r *rig) {
			r.start(node.Options{}, func(n *node.Node) { _ = holderService(n) })

			r.request("c1", "answer")
			r.request("c2", "lose")
			r.request("n1", "lose")
			r.request("c3", "keep")
			r.run(4 * time.Second)
			r.request("c1", "answer")
			r.run(time.Millisecond)
			if r.logs.FilterMessage(event).Len() > 0 {
				r.t.Errorf("the client is still waiting, but the log has %v", r.logs.All())
			}

			switch {
			case stops: // The stop would fail a request whose client was still waiting.
				r.run(time.Second)
				r.stop()
				r.run(time.Minute)
			case r.isLive:
				r.run(4 * time.Second)
			default: // A simulated node checks only when it gets input.
				r.every(time.Second, 4*time.Second, func() { r.request("c1", "answer") })
			}

			logged := r.logs.FilterMessage(event)
			named := logged.FilterField(zap.String("src", "c2")).
				FilterField(zap.Int64("msg_id", 1)).
				FilterField(zap.String("routed_to", "holder"))
			if logged.Len() != 1 || named.Len() != 1 {
				r.t.Errorf("the log has %v, want one warning, about request 1 from c2 to holder", r.logs.All())
			}
		})
	}
}

func TestSimulatorReportsANodeRequestThatIsForwardedTwice(t *testing.T) {
	sim := actor.NewSimulator(1)
	sim.CheckRules()
	n := begin(sim, "n1", func(n *node.Node) error {
		replicas := actor.SpawnShards(n, "replica", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
			return actor.Func[noneRequest](func(_ *actor.Context[noneRequest], r noneRequest) { r.Reply(node.None{}) })
		}, actor.Shards(2))
		router := actor.Spawn(n, "router", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
			return actor.Func[noneRequest](func(_ *actor.Context[noneRequest], r noneRequest) {
				for _, to := range replicas {
					to.Forward(r, r)
				}
			})
		})
		node.Handle(n, "x", router, func(r noneRequest) noneRequest { return r })
		return nil
	}, node.Options{})

	n.Feed([]byte(initLine))
	n.Feed([]byte(`{"src":"c1","dest":"n1","body":{"type":"x"}}`)) // Nobody waits for a reply to this one.
	sim.Run(time.Second)
	if len(sim.Violations()) > 0 {
		t.Fatalf("the violations are %v, want none", sim.Violations())
	}

	n.Feed([]byte(request(2, "x", "")))
	sim.Run(time.Second)
	const want = "router forwarded a request to replica/0, and then again to replica/1"
	if got := fmt.Sprint(sim.Violations()); !strings.Contains(got, want) {
		t.Errorf("the violations are %s, want %q", got, want)
	}
}

// A router holds a request until an account has terminated. The account may be its child, or belong to another parent.
func TestStopWaitsForAnActorThatIsTerminating(t *testing.T) {
	type terminated struct{}
	newAccount := func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(*actor.Context[any], any) {})
	}

	for _, isChild := range []bool{true, false} {
		service := func(n *node.Node) error {
			account := actor.Spawn(n, "account", newAccount)
			router := actor.Spawn(n, "router", func(c *actor.Context[any]) actor.Actor[any] {
				var held noneRequest
				account := account
				if isChild {
					account = actor.Spawn(c, "account", newAccount)
				}
				actor.Watch(c, account, func(actor.Ended) any { return terminated{} })
				return actor.Func[any](func(_ *actor.Context[any], m any) {
					if r, isRequest := m.(noneRequest); isRequest {
						held = r
						account.Stop()
					} else {
						held.Reply(node.None{})
					}
				})
			})
			node.Handle(n, "deposit", router, func(r noneRequest) any { return r })
			return nil
		}

		actor.Explore(t, actor.Bounds{Runs: 5000}, func(sim *actor.Simulator) error {
			output := stopAfter(sim, service, node.Options{}, requestLines("deposit"))
			if got := outcomes(t, output, 1); got != "ok" {
				return fmt.Errorf("the outcome is %s, want ok", got)
			}
			return nil
		})
	}
}
