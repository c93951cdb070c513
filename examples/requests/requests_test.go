// Package requests_test shows a node that sends requests to others before it replies. docs/node.md quotes it, and go
// test runs it.
package requests_test

import (
	"encoding/json"
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/actor/node/wire"
)

type query struct {
	Author string `json:"author" wire:"required"`
}

type books struct {
	Books int64 `json:"books" wire:"required"`
}

type shelf struct {
	Key wire.Raw `json:"key" wire:"required"`
}

type found struct {
	Value wire.Raw `json:"value"`
}

// count is the message to a library.
type count struct {
	author string
	reply  actor.Reply[books]
}

// library is the actor that owns this node's number of books by each author.
type library map[string]int64

func (l library) Receive(_ *actor.Context[count], m count) { m.reply.Send(books{l[m.author]}) }

// total asks all nodes for their counts.
func total(t *task.Task, q query) (sum books, err error) {
	counts, err := task.Each(t, t.Node().IDs(), func(id string) (books, error) {
		return task.RPC[books](t, node.Call{Dest: id, Type: "count", Fields: q, Retry: node.DefaultRetry})
	})
	for _, c := range counts {
		sum.Books += c.Books
	}
	return sum, err
}

// lookup reads a key from lin-kv, whose errors keep their codes.
func lookup(t *task.Task, s shelf) (found, error) {
	value, err := task.Read[wire.Raw](t, t.Node().LinKV(), s.Key)
	return found{value}, err
}

func serve(n *node.Node) error {
	owner := actor.Spawn(n, "library", func(*actor.Context[count]) actor.Actor[count] {
		return library{"Eliot": int64(100 * len(n.ID()))}
	})
	task.Handle(n, "count", func(t *task.Task, q query) (books, error) {
		return task.Call(t, owner, func(r actor.Reply[books]) count { return count{q.Author, r} })
	})
	task.Handle(n, "total", total)
	task.Handle(n, "lookup", lookup)
	return nil
}

// Two nodes in virtual time; the network takes 10 ms, and lin-kv knows one key.
func Example() {
	simulator := actor.NewSimulator(1)
	nodes := map[string]*node.Simulated{}
	carry := func(l node.Line) {
		switch to, isNode := nodes[l.Dest]; {
		case isNode:
			simulator.At(simulator.Elapsed()+10*time.Millisecond, func() { to.Feed(l.Data) })
		case l.Dest == "lin-kv":
			nodes["n1"].Feed(linKV(l.Data))
		default:
			fmt.Printf("%v %s", simulator.Elapsed(), l.Data)
		}
	}
	for _, id := range []string{"n1", "n22"} {
		nodes[id] = node.Simulate(simulator, id, serve, carry, node.Options{})
		nodes[id].Feed(fmt.Appendf(nil, `{"src":"c0","dest":%q,"body":{"type":"init","node_id":%q,"node_ids":["n1","n22"]}}`, id, id))
	}
	for _, body := range []string{
		`{"type":"total","msg_id":1,"author":"Eliot"}`,
		`{"type":"lookup","msg_id":2,"key":["any","JSON"]}`,
		`{"type":"lookup","msg_id":3,"key":"nothing"}`,
		`{"type":"lookup","msg_id":4}`,
		`{"type":"lend","msg_id":5}`,
	} {
		nodes["n1"].Feed(fmt.Appendf(nil, `{"src":"c1","dest":"n1","body":%s}`, body))
	}
	simulator.Run(time.Second)
	// Output:
	// 0s {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":4,"code":12,"text":"lookup: field \"key\" is missing, expected a JSON value"}}
	// 0s {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":5,"code":10,"text":"this node does not support messages of type \"lend\""}}
	// 0s {"src":"n1","dest":"c1","body":{"type":"lookup_ok","in_reply_to":2,"value":{"title":"Middlemarch"}}}
	// 0s {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":3,"code":20,"text":"key does not exist"}}
	// 20ms {"src":"n1","dest":"c1","body":{"type":"total_ok","in_reply_to":1,"books":500}}
}

// linKV answers one request of n1's.
func linKV(line []byte) []byte {
	var asked struct {
		Body struct {
			MsgID int64           `json:"msg_id"`
			Key   json.RawMessage `json:"key"`
		} `json:"body"`
	}
	if err := json.Unmarshal(line, &asked); err != nil {
		panic(err)
	}
	answer := `"type":"error","code":20,"text":"key does not exist"`
	if string(asked.Body.Key) == `["any","JSON"]` {
		answer = `"type":"read_ok","value":{"title":"Middlemarch"}`
	}
	return fmt.Appendf(nil, `{"src":"lin-kv","dest":"n1","body":{"in_reply_to":%d,%s}}`, asked.Body.MsgID, answer)
}
