package node_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// play runs one node, n1, in virtual time. It sends the node a client's requests one at a time, given their bodies, and
// prints the replies. A map and a counter stand in for Maelstrom's services.
func play(service node.Service, requests ...string) {
	simulator := actor.NewSimulator(1)
	store := map[string]string{}
	stamps := 0
	var n1 *node.Simulated
	n1 = node.Simulate(simulator, "n1", service, func(l node.Line) {
		var sent struct {
			Body struct {
				Type           string
				MsgID          int64 `json:"msg_id"`
				Key            json.RawMessage
				Value          json.RawMessage
				From, To       json.RawMessage
				CreateIfAbsent bool `json:"create_if_not_exists"`
			}
		}
		if err := json.Unmarshal(l.Data, &sent); err != nil {
			panic(err)
		}
		body := sent.Body
		reply := func(text string) {
			n1.Feed(fmt.Appendf(nil, `{"src":%q,"dest":"n1","body":{"in_reply_to":%d,%s}}`, l.Dest, body.MsgID, text))
		}

		value, known := store[string(body.Key)]
		switch {
		case strings.HasPrefix(l.Dest, "c"):
			if !strings.Contains(string(l.Data), "init_ok") {
				fmt.Printf("%s", l.Data)
			}
		case body.Type == "ts":
			stamps++
			reply(fmt.Sprintf(`"type":"ts_ok","ts":%d`, stamps))
		case body.Type == "write":
			store[string(body.Key)] = string(body.Value)
			reply(`"type":"write_ok"`)
		case !known && !body.CreateIfAbsent:
			reply(`"type":"error","code":20,"text":"key does not exist"`)
		case body.Type == "read":
			reply(`"type":"read_ok","value":` + value)
		case known && value != string(body.From):
			reply(`"type":"error","code":22,"text":"the value is another"`)
		default:
			store[string(body.Key)] = string(body.To)
			reply(`"type":"cas_ok"`)
		}
	}, node.Options{})

	n1.Feed([]byte(`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}`))
	for _, body := range requests {
		n1.Feed(fmt.Appendf(nil, `{"src":"c1","dest":"n1","body":%s}`, body))
		simulator.Run(2 * time.Second)
	}
}

// The actors below receive requests, and continuations that run when a service has replied.
type (
	message any
	then    func()
	empty   = node.Request[node.None, node.None]
	number  = node.Request[node.None, numbered]
)

type numbered struct {
	Number int64 `json:"number"`
}

// does returns a service with one actor, which calls do for each request of the given type.
func does[Q, R any](typ string, do func(c *actor.Context[message], n *node.Node, r node.Request[Q, R])) node.Service {
	return func(n *node.Node) error {
		to := actor.Spawn(n, "actor", func(*actor.Context[message]) actor.Actor[message] {
			return actor.Func[message](func(c *actor.Context[message], m message) {
				switch m := m.(type) {
				case node.Request[Q, R]:
					do(c, n, m)
				case then:
					m()
				}
			})
		})
		node.Handle(n, typ, to, func(r node.Request[Q, R]) message { return r })
		return nil
	}
}

// The fields of a request are decoded before it reaches the actor. If a required field is missing, the node replies
// with an error.
func ExampleHandle() {
	type sum struct {
		A int64 `json:"a" wire:"required"`
		B int64 `json:"b" wire:"required"`
	}
	type request = node.Request[sum, numbered]

	service := func(n *node.Node) error {
		to := actor.Spawn(n, "adder", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) {
				r.Reply(numbered{r.Body.A + r.Body.B})
			})
		})
		node.Handle(n, "sum", to, func(r request) request { return r })
		return nil
	}

	play(service, `{"type":"sum","msg_id":1,"a":40,"b":2}`, `{"type":"sum","msg_id":2,"a":40}`)
	// Output:
	// {"src":"n1","dest":"c1","body":{"type":"sum_ok","in_reply_to":1,"number":42}}
	// {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":2,"code":12,"text":"sum: field \"b\" is missing, expected an integer that fits in 64 bits, without a fraction or an exponent"}}
}

// RPC sends a request to another node or a service. Here the service is lww-kv, and the key does not exist.
func ExampleRPC() {
	play(does("forward", func(c *actor.Context[message], n *node.Node, r empty) {
		call := node.Call{
			Dest: "lww-kv", Type: "read", Fields: map[string]string{"key": "x"}, Within: 500 * time.Millisecond,
		}
		node.RPC(c, n, call, func(a actor.Answer[node.None]) message {
			return then(func() { r.Fail(a.Err) })
		})
	}), `{"type":"forward","msg_id":1}`)
	// Output: {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":1,"code":20,"text":"key does not exist"}}
}

func ExampleWrite() {
	play(does("remember", func(c *actor.Context[message], n *node.Node, r empty) {
		node.Write(c, n.LinKV(), "answer", 42, node.KVOptions{}, func(err error) message {
			return then(func() { r.Reply(node.None{}) })
		})
	}), `{"type":"remember","msg_id":1}`)
	// Output: {"src":"n1","dest":"c1","body":{"type":"remember_ok","in_reply_to":1}}
}

// Reading a key that does not exist fails with error code 20.
func ExampleRead() {
	play(does("recall", func(c *actor.Context[message], n *node.Node, r number) {
		node.Read(c, n.LinKV(), "answer", node.KVOptions{}, func(a actor.Answer[int64]) message {
			return then(func() {
				if a.Err != nil {
					r.Fail(a.Err) // keeps its code
					return
				}
				r.Reply(numbered{a.Value})
			})
		})
	}), `{"type":"recall","msg_id":1}`)
	// Output: {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":1,"code":20,"text":"key does not exist"}}
}

// A Read from seq-kv may be stale. ReadFresh writes first, which makes seq-kv reply from its latest state.
func ExampleReadFresh() {
	play(does("latest", func(c *actor.Context[message], n *node.Node, r number) {
		node.Write(c, n.SeqKV(), "answer", 42, node.KVOptions{}, func(error) message {
			return then(func() {
				node.ReadFresh(c, n.SeqKV(), "answer", node.KVOptions{}, func(a actor.Answer[int64]) message {
					return then(func() { r.Reply(numbered{a.Value}) })
				})
			})
		})
	}), `{"type":"latest","msg_id":1}`)
	// Output: {"src":"n1","dest":"c1","body":{"type":"latest_ok","in_reply_to":1,"number":42}}
}

// Freshen once, then read as many keys as you like.
func ExampleFreshen() {
	play(does("refresh", func(c *actor.Context[message], n *node.Node, r empty) {
		node.Freshen(c, n.SeqKV(), node.KVOptions{}, func(err error) message {
			return then(func() { r.Reply(node.None{}) })
		})
	}), `{"type":"refresh","msg_id":1}`)
	// Output: {"src":"n1","dest":"c1","body":{"type":"refresh_ok","in_reply_to":1}}
}

// The first request creates the key, and the second finds a value that it does not expect.
func ExampleCompareAndSet() {
	play(does("lead", func(c *actor.Context[message], n *node.Node, r empty) {
		const create = true
		node.CompareAndSet(c, n.LinKV(), "leader", "nobody", n.ID(), create, node.KVOptions{}, func(err error) message {
			return then(func() {
				if err != nil {
					r.Fail(err)
					return
				}
				r.Reply(node.None{})
			})
		})
	}), `{"type":"lead","msg_id":1}`, `{"type":"lead","msg_id":2}`)
	// Output:
	// {"src":"n1","dest":"c1","body":{"type":"lead_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":2,"code":22,"text":"the value is another"}}
}

func ExampleTimestamp() {
	play(does("stamp", func(c *actor.Context[message], n *node.Node, r number) {
		node.Timestamp(c, n, node.KVOptions{}, func(a actor.Answer[int64]) message {
			return then(func() { r.Reply(numbered{a.Value}) })
		})
	}), `{"type":"stamp","msg_id":1}`, `{"type":"stamp","msg_id":2}`)
	// Output:
	// {"src":"n1","dest":"c1","body":{"type":"stamp_ok","in_reply_to":1,"number":1}}
	// {"src":"n1","dest":"c1","body":{"type":"stamp_ok","in_reply_to":2,"number":2}}
}

// Protocol errors have a code. Codes of 1000 and above are free for services to use.
func ExampleErrorf() {
	err := error(node.Errorf(1000, "no tickets on %s", "Monday"))
	var of *node.Error
	fmt.Println(errors.As(err, &of), of.Code, of.Text)
	// Output: true 1000 no tickets on Monday
}

// After a timeout the operation may have taken effect. After precondition-failed it has not.
func ExampleDefinite() {
	const timeout, preconditionFailed = 0, 22
	fmt.Println(node.Definite(timeout), node.Definite(preconditionFailed))
	// Output: false true
}

func ExampleHasCode() {
	const keyDoesNotExist = 20
	err := fmt.Errorf("read the count: %w", node.Errorf(keyDoesNotExist, "no such key"))
	fmt.Println(node.HasCode(err, keyDoesNotExist), node.HasCode(errors.New("no such key"), keyDoesNotExist))
	// Output: true false
}
