// Package requests_test shows a node that sends requests to others before it replies. docs/node.md quotes it, and go
// test runs it.
package requests_test

import (
	"encoding/json"
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// Messages to the library. Each knows its handler.
type (
	message interface {
		handle(*library, *actor.Context[message])
	}

	count  struct{ node.Request[query, books] } // how many books by an author does this node have?
	total  struct{ node.Request[query, books] } // how many do all nodes have?
	lookup struct{ node.Request[shelf, found] } // which value does lin-kv have for a key?

	counted struct { // one node's answer to total's question
		asked *sum
		actor.Answer[books]
	}
	lookedUp struct { // lin-kv's answer
		request lookup
		actor.Answer[wire.Raw]
	}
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

// sum is a total under way.
type sum struct {
	request total
	missing int
	books   int64
}

// library is the actor. It never waits: questions go out, answers come in.
type library struct {
	node  *node.Node
	books map[string]int64 // number of books by each author
}

func (l *library) Receive(c *actor.Context[message], m message) { m.handle(l, c) }

func (m count) handle(l *library, _ *actor.Context[message]) { m.Reply(books{l.books[m.Body.Author]}) }

func (m total) handle(l *library, c *actor.Context[message]) {
	asked := &sum{request: m, missing: len(l.node.IDs())}
	for _, id := range l.node.IDs() {
		call := node.Call{Dest: id, Type: "count", Fields: query{Author: m.Body.Author}, Within: 3 * time.Second, Retry: node.DefaultRetry}
		node.RPC(c, l.node, call, func(a actor.Answer[books]) message { return counted{asked, a} })
	}
}

func (m counted) handle(*library, *actor.Context[message]) { m.asked.add(m.Answer) }

func (m lookup) handle(l *library, c *actor.Context[message]) {
	node.Read(c, l.node.LinKV(), m.Body.Key, node.KVOptions{}, func(a actor.Answer[wire.Raw]) message { return lookedUp{m, a} })
}

func (m lookedUp) handle(*library, *actor.Context[message]) {
	if m.Err != nil {
		m.request.Fail(m.Err) // an error of lin-kv keeps its code
		return
	}
	m.request.Reply(found{m.Value})
}

// add handles one answer, and answers the client with the last one.
func (s *sum) add(a actor.Answer[books]) {
	if s.missing == 0 {
		return // has failed already
	}
	if a.Err != nil {
		s.missing = 0
		s.request.Fail(a.Err)
		return
	}
	s.books += a.Value.Books
	if s.missing--; s.missing == 0 {
		s.request.Reply(books{s.books})
	}
}

func serve(n *node.Node) error {
	to := actor.Spawn(n, "library", func(*actor.Context[message]) actor.Actor[message] {
		return &library{node: n, books: map[string]int64{"Eliot": int64(100 * len(n.ID()))}}
	})
	node.Route[count](n, "count", to)
	node.Route[total](n, "total", to)
	node.Route[lookup](n, "lookup", to)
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
