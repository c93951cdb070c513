package task_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/actor/node/wire"
)

type object = map[string]any

func TestAnyHasTheChosenFormWhereverTheNodeDecodes(t *testing.T) {
	for name, c := range map[string]struct {
		choose func(*node.Node)
		want   any
	}{
		"default": {func(*node.Node) {}, 6.0},
		"raw":     {func(n *node.Node) { n.DecodeAny(wire.AnyRaw) }, wire.Raw("6")},
	} {
		t.Run(name, func(t *testing.T) {
			var got []any
			cluster, log := startLogged(t, func(n *node.Node) error {
				c.choose(n)
				reader := actor.Spawn(n, "reader", func(*actor.Context[any]) actor.Actor[any] {
					return actor.Func[any](func(c *actor.Context[any], m any) {
						if result, ok := m.(actor.Answer[any]); ok {
							got = append(got, result.Value)
						} else {
							node.Read(c, n.LinKV(), "k", node.KVOptions{}, func(a actor.Answer[any]) any { return a })
						}
					})
				})

				task.Handle(n, "work", func(t *task.Task, q struct {
					Txn [][]any `json:"txn"`
				}) (node.None, error) {
					_ = task.Write(t, n.LinKV(), "k", q.Txn[0][0])
					read, _ := task.Read[any](t, n.LinKV(), "k")
					updated, _ := task.Update(t, n.LinKV(), "k", func(old any) (any, error) { return old, nil })
					reply, _ := task.RPC[object](t, node.Call{Dest: "lin-kv", Type: "read", Fields: object{"key": "k"}})
					got = append(got, q.Txn[0][0], read, updated, reply["value"])
					reader.Send(nil)
					return node.None{}, nil
				})
				return nil
			})

			cluster.Must("n0", `"type":"work","txn":[[6]]`)
			cluster.Run(time.Second)

			if want := slices.Repeat([]any{c.want}, 5); !reflect.DeepEqual(got, want) {
				t.Errorf("got %#v, want %#v", got, want)
			}
			if log.Len() > 0 {
				t.Errorf("the log has %s, want nothing", log)
			}
		})
	}
}

// lease has no tags, a field whose name is reserved in another case, and types that need options of the JSON library.
type lease struct {
	Type  int
	TTL   time.Duration
	Hash  [2]byte
	Notes map[string]any
}

func TestValueMeansTheSameOnEveryPath(t *testing.T) {
	want := lease{Type: 3, TTL: time.Second, Hash: [2]byte{1, 2}, Notes: object{"by": "a", "none": nil}}
	var got []lease
	c := start(t, func(n *node.Node) error {
		task.Handle(n, "echo", func(_ *task.Task, l lease) (lease, error) { return l, nil })
		task.Handle(n, "work", func(t *task.Task, request lease) (lease, error) {
			reply, rpcErr := task.RPC[lease](t, node.Call{Dest: "n1", Type: "echo", Fields: request})
			writeErr := task.Write(t, n.LinKV(), "k", request)
			stored, readErr := task.Read[lease](t, n.LinKV(), "k")
			got = append(got, request, reply, stored)
			return request, errors.Join(rpcErr, writeErr, readErr)
		})
		return nil
	})

	var reply lease
	const request = `"Type":3,"type":"work","ttl":1000000000,"hash":[1,2],"notes":{"by":"a","none":null}`
	if err := c.Must("n0", request).Decode(&reply); err != nil {
		t.Fatal(err)
	}
	if got = append(got, reply); !reflect.DeepEqual(got, slices.Repeat([]lease{want}, 4)) {
		t.Errorf("got %+v, want %+v four times", got, want)
	}
}

func TestStoredNullIsTheZeroValue(t *testing.T) {
	var errs []error
	c := start(t, func(n *node.Node) error {
		reader := actor.Spawn(n, "reader", func(*actor.Context[any]) actor.Actor[any] {
			return actor.Func[any](func(c *actor.Context[any], m any) {
				if result, ok := m.(actor.Answer[*lease]); ok {
					errs = append(errs, result.Err)
				} else {
					node.Read(c, n.LinKV(), "k", node.KVOptions{}, func(a actor.Answer[*lease]) any { return a })
				}
			})
		})
		task.Handle(n, "work", func(t *task.Task, _ node.None) (node.None, error) {
			writeErr := task.Write(t, n.LinKV(), "k", (*lease)(nil))
			_, readErr := task.Read[lease](t, n.LinKV(), "k")
			errs = append(errs, writeErr, readErr)
			reader.Send(nil)
			return node.None{}, nil
		})
		return nil
	})

	c.Must("n0", `"type":"work"`)
	c.Run(time.Second)
	if !slices.Equal(errs, []error{nil, nil, nil}) {
		t.Errorf("the write and the two reads returned %v, want no errors", errs)
	}
}

// forwarding returns a service that passes the type work on to n1, which returns its request. B is the type of both.
func forwarding[B any](form wire.AnyForm) node.Service {
	return func(n *node.Node) error {
		n.DecodeAny(form)
		task.Handle(n, "echo", func(_ *task.Task, body B) (B, error) { return body, nil })
		task.Handle(n, "work", func(t *task.Task, body B) (B, error) {
			n.Send("n1", "echo", body)
			return task.RPC[B](t, node.Call{Dest: "n1", Type: "echo", Fields: body})
		})
		return nil
	}
}

func TestReceivedBodyCanBeForwardedAndReturned(t *testing.T) {
	type withHeader struct {
		Type  string `json:"type"`
		MsgID int    `json:"msg_id"`
		V     any    `json:"v"`
	}
	for name, service := range map[string]node.Service{
		"raw map": forwarding[object](wire.AnyRaw), "standard map": forwarding[object](wire.AnyStandard),
		"Raw": forwarding[wire.Raw](wire.AnyRaw), "struct": forwarding[withHeader](wire.AnyStandard),
	} {
		t.Run(name, func(t *testing.T) {
			const value = `"v":[{"type":"x"},9007199254740993]`
			reply := start(t, service).Call("n0", `"type":"work",`+value)
			wantReply(t, reply, `"body":{"type":"work_ok","in_reply_to":1,`+value+`}}`)
		})
	}
}

func TestHandlerMayEditTheHeaderOfItsMap(t *testing.T) {
	for want, edit := range map[string]func(object){
		`{"type":"work_ok","in_reply_to":1,"id":"work 1"}`: func(b object) {
			b["id"] = fmt.Sprint(b["type"], " ", b["msg_id"])
			b["type"] = "work_ok"
		},
		`{"type":"work_ok","in_reply_to":1}`: func(b object) { delete(b, "type") },
		`{"type":"error","in_reply_to":1,"code":20}`: func(b object) {
			b["type"] = "error"
			b["code"] = 20
		},
	} {
		c := start(t, func(n *node.Node) error {
			task.Handle(n, "work", func(_ *task.Task, body object) (object, error) { edit(body); return body, nil })
			return nil
		})
		wantReply(t, c.Call("n0", `"type":"work"`), want)
	}
}

func TestMsgIDWithoutATypeIsStillReserved(t *testing.T) {
	c := start(t, func(n *node.Node) error {
		task.Handle(n, "work", func(t *task.Task, _ node.None) (node.None, error) {
			return task.RPC[node.None](t, node.Call{Dest: "n1", Type: "add", Fields: object{"msg_id": 1}})
		})
		return nil
	})
	c.AllowPanics = true
	wantReply(t, c.Call("n0", `"type":"work"`), "reserved for the header")
}

func TestReplyMayEmbedTheBodyOfMaelstromsLibrary(t *testing.T) {
	type echo struct {
		maelstrom.MessageBody
		Echo any `json:"echo"`
	}
	c := start(t, forwarding[echo](wire.AnyStandard))
	wantReply(t, c.Call("n0", `"type":"work","echo":0`), `"body":{"type":"work_ok","in_reply_to":1,"echo":0}}`)
}

func TestOmitemptyOmitsWhatItDoesInEncodingJSON(t *testing.T) {
	type optional struct {
		N int     `json:"n,omitempty"`
		B bool    `json:"b,omitempty"`
		P *string `json:"p,omitempty"`
	}
	c := start(t, func(n *node.Node) error {
		task.Handle(n, "work", func(t *task.Task, _ node.None) (optional, error) {
			value := optional{P: new(string)}
			return value, task.Write(t, n.LinKV(), "k", value)
		})
		return nil
	})

	const want = `"p":""`
	wantReply(t, c.Call("n0", `"type":"work"`), `"in_reply_to":1,`+want+`}}`)
	if got := fmt.Sprint(c.Stores["lin-kv"]); !strings.Contains(got, "{"+want+"}") {
		t.Errorf("the store has %s, want %s", got, want)
	}
}

func TestDeepestBodyCanBeForwardedAndReturned(t *testing.T) {
	const depth = wire.MaxDepth - 2 // The message and its body are two levels.
	value := `"v":` + strings.Repeat("[", depth) + strings.Repeat("]", depth)
	for _, form := range []wire.AnyForm{wire.AnyRaw, wire.AnyStandard} {
		wantReply(t, start(t, forwarding[object](form)).Call("n0", `"type":"work",`+value), value)
	}
}
