package main

import (
	"context"
	"strconv"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
)

// batchMax is the number of values in the largest batch. The library cannot read lines of more than 64 KiB.
const batchMax = 2000

type (
	linkMessage interface {
		handle(*link, *actor.Context[linkMessage])
	}
	offer        struct{ values []int } // all values of the set, so each offer supersedes the previous one
	acknowledged struct{ end int }
	written      struct{ err error }
)

// link sends values to one neighbour, and retransmits them until they are acknowledged.
type link struct {
	node    *maelstrom.Node
	peer    string
	log     *zap.Logger
	acked   int  // the peer has all values before this position
	writing bool // a batch is being written to standard output
}

func newLink(n *maelstrom.Node, peer string, log *zap.Logger) actor.Constructor[linkMessage] {
	return func(c *actor.Context[linkMessage]) actor.Actor[linkMessage] {
		return &link{node: n, peer: peer, log: log.With(zap.String("actor", c.Path()))}
	}
}

func (l *link) Receive(c *actor.Context[linkMessage], m linkMessage) { m.handle(l, c) }

func (m offer) handle(l *link, c *actor.Context[linkMessage]) {
	end := min(len(m.values), l.acked+batchMax)
	if l.writing || end <= l.acked {
		return
	}
	l.writing = true
	n, peer := l.node, l.peer
	batch := map[string]any{"type": "gossip", "messages": m.values[l.acked:end], "end": strconv.Itoa(end)}
	// Send waits for the library's mutex and for standard output, and an actor must not wait.
	send := func(context.Context) (struct{}, error) { return struct{}{}, n.Send(peer, batch) }
	actor.Do(c, send, func(a actor.Answer[struct{}]) linkMessage { return written{a.Err} })
}

func (m written) handle(l *link, _ *actor.Context[linkMessage]) {
	l.writing = false
	if m.err != nil {
		l.log.Warn("cannot send a batch", zap.Error(m.err))
	}
}

func (m acknowledged) handle(l *link, _ *actor.Context[linkMessage]) { l.acked = max(l.acked, m.end) }
