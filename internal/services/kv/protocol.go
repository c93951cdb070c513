package kv

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/services/kv/internal/kvstore"
)

// message is a message for the replica. Its handle method runs on the replica's goroutine.
type message interface {
	handle(*replica, *actor.Context[message])
}

// These are the client requests, as specified in Maelstrom's doc/workloads.md for lin-kv and the transactional
// workloads. Keys and values may be any JSON.
type (
	readRequest struct {
		node.Request[readBody, valueBody]
	}
	writeRequest struct {
		node.Request[writeBody, node.None]
	}
	casRequest struct {
		node.Request[casBody, node.None]
	}
	txnRequest struct {
		node.Request[txnBody, txnReply]
	}

	// addMember adds a node to the members, and removeMember removes one. The reply is sent when the change has taken
	// effect; see additions. Adding an existing member, or removing a node that is not one, succeeds and changes
	// nothing.
	addMember struct {
		node.Request[memberBody, node.None]
	}
	removeMember struct {
		node.Request[memberBody, node.None]
	}
)

func (m readRequest) handle(r *replica, c *actor.Context[message]) {
	cmd := kvstore.Command{Op: kvstore.OpRead, Key: string(m.Body.Key)}
	reply := replyTo(m.Request, func(value wire.Raw) valueBody { return valueBody{value} })
	r.submit(c, cmd, m.Deadline(), reply)
}

func (m writeRequest) handle(r *replica, c *actor.Context[message]) {
	cmd := kvstore.Command{Op: kvstore.OpWrite, Key: string(m.Body.Key), To: m.Body.Value}
	r.submit(c, from(m.Request, m.Body.ID, cmd), m.Deadline(), replyTo(m.Request, noFields))
}

func (m casRequest) handle(r *replica, c *actor.Context[message]) {
	b := m.Body
	cmd := kvstore.Command{Op: kvstore.OpCAS, Key: string(b.Key), From: b.From, To: b.To, Create: b.Create}
	r.submit(c, from(m.Request, b.ID, cmd), m.Deadline(), replyTo(m.Request, noFields))
}

func (m txnRequest) handle(r *replica, c *actor.Context[message]) {
	cmd := kvstore.Command{Op: kvstore.OpTxn, To: m.Body.Txn}
	reply := replyTo(m.Request, func(txn wire.Raw) txnReply { return txnReply{txn} })
	r.submit(c, from(m.Request, m.Body.ID, cmd), m.Deadline(), reply)
}

func (m addMember) handle(r *replica, c *actor.Context[message]) { r.changeMembers(c, m.Request, true) }
func (m removeMember) handle(r *replica, c *actor.Context[message]) {
	r.changeMembers(c, m.Request, false)
}

type readBody struct {
	Key wire.Raw `json:"key" wire:"required"`
}

type valueBody struct {
	Value wire.Raw `json:"value"`
}

type writeBody struct {
	ID    int64    `json:"msg_id"`
	Key   wire.Raw `json:"key" wire:"required"`
	Value wire.Raw `json:"value" wire:"required"`
}

type casBody struct {
	ID     int64    `json:"msg_id"`
	Key    wire.Raw `json:"key" wire:"required"`
	From   wire.Raw `json:"from" wire:"required"`
	To     wire.Raw `json:"to" wire:"required"`
	Create bool     `json:"create_if_not_exists"`
}

type txnBody struct {
	ID  int64    `json:"msg_id"`
	Txn wire.Raw `json:"txn" wire:"required"`
}

type txnReply struct {
	Txn wire.Raw `json:"txn"`
}

type memberBody struct {
	Node string `json:"node" wire:"required"`
}

// from tags a command with the identity of the client's request, if the client expects a reply.
func from[Q, A any](m node.Request[Q, A], id int64, cmd kvstore.Command) kvstore.Command {
	if m.WantsReply() {
		cmd.Client = m.From
		cmd.ID = id
	}
	return cmd
}

// replyTo returns a function that replies to m with a result. It calls body to build a successful reply.
func replyTo[Q, A any](m node.Request[Q, A], body func(value wire.Raw) A) func(kvstore.Result) {
	return func(r kvstore.Result) {
		if r.Failed {
			m.Fail(r.Err())
			return
		}
		m.Reply(body(r.Value))
	}
}

func noFields(wire.Raw) node.None { return node.None{} }
