package node_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/logformat/mistake"
)

// nextLine returns the position of the line after its call, as a mistake begins with it.
func nextLine() string {
	_, _, line, _ := runtime.Caller(1)
	return fmt.Sprintf("mistakes_test.go:%d: ", line+1)
}

// expectMistakes checks that the node has logged exactly one mistake for each of the given beginnings.
func (r *rig) expectMistakes(want ...string) {
	r.t.Helper()
	got := r.logs.FilterMessage(mistake.Event).All()
	if len(got) != len(want) {
		r.t.Fatalf("the log has the mistakes %v, want %q", got, want)
	}
	for i, entry := range got {
		if text := entry.ContextMap()["error"].(string); !strings.HasPrefix(text, want[i]) {
			r.t.Errorf("mistake %d is %q, want one that begins with %q", i, text, want[i])
		}
	}
}

type (
	hiddenBody struct{ n int }

	// JSON can handle these as the program intends.
	partlyHidden struct{ seq, N int }
	embedsFields struct{ partlyHidden }
	excludesAll  struct {
		N int `json:"-"`
		_ int
	}
	recursiveBody struct {
		At       time.Time
		Children []*recursiveBody
		Local    hiddenBody `json:"-"`
	}
)

type slipper struct {
	self   actor.Self[slipper]
	stored []noneRequest
	calls  int
}

func newSlipper(self actor.Self[slipper]) *slipper { return &slipper{self: self} }

func (s *slipper) accept[Q any](Q)     {}
func (s *slipper) run(f func())        { f() }
func (s *slipper) forget(noneRequest)  {}
func (s *slipper) store(r noneRequest) { s.stored = append(s.stored, r) }

func (s *slipper) replyToOne(r noneRequest) {
	s.calls++
	if s.calls == 5 {
		r.Reply(node.None{})
	}
}

func (s *slipper) replyToClients(r noneRequest) {
	if r.From != "n1" {
		r.Reply(node.None{})
	}
}

func TestBodyWithoutExportedFieldsIsNamedOnceAtItsLine(t *testing.T) {
	type (
		self  = actor.Self[slipper]
		owner = actor.Ref[actor.Method[slipper]]
	)
	var at string
	ignore := actor.To((*slipper).accept[actor.Answer[hiddenBody]])

	for name, use := range map[string]func(*node.Node, self){
		"send": func(n *node.Node, _ self) {
			at = nextLine()
			n.Send("lin-kv", "x", &hiddenBody{1})
		},
		"call": func(n *node.Node, c self) {
			call := node.Call{Dest: "lin-kv", Type: "x", Fields: hiddenBody{1}}
			at = nextLine()
			node.RPC(c, n, call, actor.To((*slipper).accept[actor.Answer[node.None]]))
		},
		"result of a call": func(n *node.Node, c self) {
			at = nextLine()
			node.RPC(c, n, node.Call{Dest: "lin-kv", Type: "x"}, ignore)
		},
		"read": func(n *node.Node, c self) {
			at = nextLine()
			node.Read(c, n.LinKV(), "key", node.KVOptions{}, ignore)
		},
		"write": func(n *node.Node, c self) {
			at = nextLine()
			node.Write(c, n.LinKV(), "key", hiddenBody{1}, node.KVOptions{}, actor.To((*slipper).accept[error]))
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.start(node.Options{}, func(n *node.Node) {
					actor.Spawn(n, "slipper", actor.Own(func(c self) *slipper {
						use(n, c)
						use(n, c)
						return newSlipper(c)
					}))
				})
				r.expectMistakes(at + "the body node_test.hiddenBody has no exported field")
			})
		})
	}

	for name, route := range map[string]func(*node.Node, owner){
		"request": func(n *node.Node, to owner) {
			at = nextLine()
			node.Accept(n, "x", to, (*slipper).accept[hiddenBody])
		},
		"nested": func(n *node.Node, to owner) {
			at = nextLine()
			node.Accept(n, "x", to, (*slipper).accept[struct{ Items map[string][]*hiddenBody }])
		},
		"result of a handler": func(n *node.Node, _ owner) {
			at = nextLine()
			task.Handle(n, "x", func(*task.Task, node.None) (hiddenBody, error) { return hiddenBody{}, nil })
		},
		"reply": func(n *node.Node, to owner) {
			node.Handle(n, "x", to, actor.To(func(_ *slipper, r node.Request[node.None, any]) {
				at = nextLine()
				r.Reply(hiddenBody{1})
			}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				r.start(node.Options{}, func(n *node.Node) { route(n, actor.Spawn(n, "a", actor.Own(newSlipper))) })
				r.request("", "x")
				r.run(time.Second)
				r.expectMistakes(at + "the body node_test.hiddenBody has no exported field")
			})
		})
	}
}

func TestBodyThatJSONHandlesAsIntendedIsNoMistake(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(node.Options{}, func(n *node.Node) {
			to := actor.Spawn(n, "slipper", actor.Own(newSlipper))
			node.Accept(n, "none", to, (*slipper).accept[node.None])
			node.Accept(n, "partly", to, (*slipper).accept[partlyHidden])
			node.Accept(n, "embeds", to, (*slipper).accept[embedsFields])
			node.Accept(n, "excludes", to, (*slipper).accept[excludesAll])
			node.Accept(n, "recursive", to, (*slipper).accept[recursiveBody])
			n.Send("lin-kv", "embeds", embedsFields{partlyHidden{seq: 1}})
		})
		r.expectMistakes()
	})
}

func TestStateOfSeveralActorsIsNamedOnceAtItsConstructor(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		state := &slipper{}
		at := nextLine()
		construct := func(actor.Self[slipper]) *slipper { return state }

		r.start(node.Options{}, func(n *node.Node) { actor.SpawnShards(n, "a", actor.Own(construct), actor.Shards(4)) })

		r.expectMistakes(at + "several actors get the same state, a node_test.slipper,")
	})
}

func TestStateThatIsEmptyOrHasOneActorAtATimeIsNoMistake(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		state := &slipper{}
		construct := actor.Own(func(self actor.Self[slipper]) *slipper {
			state.self = self
			return state
		})

		var first actor.Ref[actor.Method[slipper]]
		var started *node.Node
		r.start(node.Options{}, func(n *node.Node) {
			started = n
			empty := func(actor.Self[struct{}]) *struct{} { return &struct{}{} }
			actor.SpawnShards(n, "empty", actor.Own(empty), actor.Shards(4))
			actor.SpawnShards(n, "own", actor.Own(newSlipper), actor.Shards(4))
			first = actor.Spawn(n, "first", construct)
		})
		first.Send(actor.To((*slipper).run)(func() { panic("restart") }))
		first.Send(actor.To((*slipper).run)(func() { state.self.Stop() }))
		r.run(time.Second)
		actor.Spawn(started, "second", construct)
		r.run(time.Second)

		r.expectMistakes()
	})
}

func TestMethodThatDropsAllRequestsOfPeersIsNamedOnceAtItsRoute(t *testing.T) {
	for _, c := range []struct {
		name      string
		method    func(*slipper, noneRequest)
		mayWait   bool
		noMsgID   bool
		isMistake bool
	}{
		{name: "forgets", method: (*slipper).forget, isMistake: true},
		{name: "replies only to clients", method: (*slipper).replyToClients, isMistake: true},
		{name: "stores", method: (*slipper).store},
		{name: "replies to one", method: (*slipper).replyToOne},
		{name: "long poll", method: (*slipper).forget, mayWait: true},
		{name: "no reply wanted", method: (*slipper).forget, noMsgID: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			onBothNodes(t, func(r *rig) {
				var at string
				r.start(node.Options{}, func(n *node.Node) {
					at = nextLine()
					node.Handle(n, "x", actor.Spawn(n, "slipper", actor.Own(newSlipper)), actor.To(c.method))
					if c.mayWait {
						n.MayWait("x")
					}
				})

				r.every(time.Second, 15*time.Second, func() {
					if c.noMsgID {
						r.feed(`{"src":"n1","dest":"n0","body":{"type":"x"}}`)
						return
					}
					r.request("n1", "x")
					r.request("", "x")
				})

				if c.isMistake {
					r.expectMistakes(at + `the method for "x" never replies to other nodes`)
				} else {
					r.expectMistakes()
				}
			})
		})
	}
}

func TestRemedyNamesKeepOnlyAfterAFailure(t *testing.T) {
	for _, fails := range []bool{false, true} {
		onBothNodes(t, func(r *rig) {
			r.start(node.Options{}, func(n *node.Node) {
				to := actor.Spawn(n, "slipper", actor.Own(newSlipper))
				node.Handle(n, "store", to, actor.To((*slipper).store))
				node.Accept(n, "next", to, func(*slipper, node.None) {
					if fails {
						panic("lose the request")
					}
				})
			})
			r.request("", "store")
			r.every(4*time.Second, 16*time.Second, func() { r.request("", "next") })

			logged := r.logs.FilterMessage("a request got no reply in time").All()
			if len(logged) != 1 {
				r.t.Fatalf("the log has %v, want one request without a reply", logged)
			}
			if remedy := logged[0].ContextMap()["remedy"].(string); strings.Contains(remedy, "Keep") != fails {
				r.t.Errorf("the actor has failed: %t, but the remedy is %q", fails, remedy)
			}
		})
	}
}

func TestTickerWithoutAUnitIsNamedOnceAtItsLine(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		var at string
		r.start(node.Options{}, func(n *node.Node) {
			for i, period := range []time.Duration{0, time.Second, 200, 200} {
				at = nextLine()
				ticker := actor.SpawnTicker(n, fmt.Sprint("ticker", i), period, 0)
				ticker.Send(actor.Pace{})
			}
		})
		r.expectMistakes(at + "the ticker's period is 200 nanoseconds")
	})
}

type (
	misnamed struct {
		Key   string
		Delta int `json:"value"`
	}
	optionalFields struct {
		Type  string
		A     int `json:"a,omitempty"`
		B     *int
		Names []string // The value of the unread key does not fit.
	}
)

func TestMisnamedFieldOfARequestIsNamedOnceAtItsRoute(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		var at string
		r.start(node.Options{}, func(n *node.Node) {
			to := actor.Spawn(n, "slipper", actor.Own(newSlipper))
			at = nextLine()
			node.Accept(n, "wrong", to, (*slipper).accept[misnamed])
			node.Accept(n, "optional", to, (*slipper).accept[optionalFields])
			node.Accept(n, "unread", to, (*slipper).accept[struct{ Key string }])
			node.Accept(n, "absent", to, (*slipper).accept[struct{ Key, Delta, Other any }])
		})
		for _, typ := range []string{"wrong", "wrong", "optional", "unread", "absent"} {
			r.feed(fmt.Sprintf(`{"src":"n1","dest":"n0","body":{"type":%q,"key":"k","delta":1}}`, typ))
		}
		r.run(time.Second)

		r.expectMistakes(at + `a request of type "wrong" has the key "delta", which node_test.misnamed does not ` +
			`read, and lacks the key "value" of its field Delta`)
	})
}

func TestMisnamedFieldOfAReplyIsNamedOnce(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.storeFields = `,"delta":1`
		r.start(node.Options{}, func(n *node.Node) {
			actor.Spawn(n, "slipper", actor.Own(func(c actor.Self[slipper]) *slipper {
				for range 2 {
					call := node.Call{Dest: "lin-kv", Type: "x"}
					node.RPC(c, n, call, actor.To((*slipper).accept[actor.Answer[misnamed]]))
				}
				return newSlipper(c)
			}))
		})
		r.run(time.Second)

		r.expectMistakes(`a reply has the key "delta", which node_test.misnamed does not read`)
	})
}

func TestOnlyTheUnknownTypeOfAPeerIsLoggedWithTheRoutes(t *testing.T) {
	onBothNodes(t, func(r *rig) {
		r.start(node.Options{}, func(n *node.Node) { node.Acknowledge(n, "gosip") })
		r.request("", "read")
		r.request("n1", "gossip")
		r.run(time.Second)

		var got []any
		for _, entry := range r.logs.FilterMessage(mistake.UnknownType).All() {
			got = append(got, entry.ContextMap()[mistake.RoutesField])
		}
		if len(got) != 2 || got[0] != nil || !strings.Contains(fmt.Sprint(got[1]), "gosip") {
			r.t.Errorf("the warnings list the routes %v, want none for the client and gosip for the peer", got)
		}
	})
}
