package raft

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/services/kv"
	"eddy/kafka/internal/protocol"
)

// message is a message for the broker.
type message interface{ isMessage() }

type (
	send struct {
		node.Request[protocol.Send, node.None]
	}
	poll struct {
		node.Request[protocol.Offsets, node.None]
	}
	commit struct {
		node.Request[protocol.Offsets, node.None]
	}
	list struct {
		node.Request[protocol.Keys, node.None]
	}

	// executed delivers the replica's result for a request.
	executed struct {
		request request
		fields  wire.Encoded
		err     error
	}
)

func (send) isMessage()     {}
func (poll) isMessage()     {}
func (commit) isMessage()   {}
func (list) isMessage()     {}
func (executed) isMessage() {}

// Describe implements [describe.Message].
func (m executed) Describe(d *describe.Description) {
	d.Outcome(m.err, "command")
	d.AddIf(len(m.fields) > 0, "result {result}", wire.Raw("{"+string(m.fields)+"}"))
}

// request is a client request of any type.
type request interface {
	ReplyWith(wire.Appender)
	Fail(error)
	Deadline() time.Duration
}

// broker is the actor that validates client requests, submits them to the replica as commands, and sends the replies.
type broker struct {
	replica kv.Log
	timeout time.Duration
}

func (b *broker) Receive(c *actor.Context[message], m message) {
	switch m := m.(type) {
	case send:
		command := sendCommand(m.Body)
		m.Body.Msg = nil // the waiting request need not keep a second copy
		b.submit(c, m, command)
	case poll:
		b.submitOffsets(c, verbPoll, m.Request)
	case commit:
		b.submitOffsets(c, verbCommit, m.Request)
	case list:
		b.submit(c, m, listCommand(m.Body.Keys))
	case executed:
		if m.err != nil {
			m.request.Fail(m.err)
			return
		}
		m.request.ReplyWith(m.fields)
	}
}

func (b *broker) submitOffsets(c *actor.Context[message], verb string, m node.Request[protocol.Offsets, node.None]) {
	if err := m.Body.Check(); err != nil {
		m.Fail(err)
		return
	}
	b.submit(c, m, offsetsCommand(verb, m.Body.Offsets))
}

func (b *broker) submit(c *actor.Context[message], r request, command []byte) {
	replica := b.replica.Until(r.Deadline())
	kv.Execute(c, replica, kv.Transaction{Body: command}, b.timeout, func(fields wire.Raw, err error) message {
		return executed{r, wire.Encoded(fields), err}
	})
}
