package kafka

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/peer/link"
	"eddy/internal/text/jsontext"
)

// message is a message for the broker.
type message interface{ isMessage() }

// tick ends the current batching window.
type tick struct{}

// timerRetryLinks fires when the links whose mailboxes were full have had time to make space.
type timerRetryLinks struct{}

// The messages that the broker handles itself. Each strategy declares additional message types.
func (send) isMessage()            {}
func (poll) isMessage()            {}
func (commit) isMessage()          {}
func (list) isMessage()            {}
func (peerMessage) isMessage()     {}
func (timerRetryLinks) isMessage() {}
func (tick) isMessage()            {}
func (timerRequest) isMessage()    {}

// broker is the actor that owns a node's logs. It validates requests, exchanges items with the link actors, and leaves
// everything else to its strategy.
type broker struct {
	node     *node.Node
	peers    *peers
	pending  *pendingRequests
	strategy strategy

	replyToInit func() `eddy:"-"` // see restoredState
}

// strategy decides where logs are stored and which node assigns offsets.
type strategy interface {
	send(c *actor.Context[message], m send)
	poll(c *actor.Context[message], m poll)
	commit(c *actor.Context[message], m commit)
	list(c *actor.Context[message], m list)

	// checkSize returns an error if a key and a value, which may be nil, are too long to be replicated or stored.
	checkSize(key string, value []byte) error
	// receive handles a frame from a peer and the new items in that frame.
	receive(c *actor.Context[message], from int, r linkReport, items []item)
	// handle handles one of the strategy's own messages.
	handle(c *actor.Context[message], m message)
	// endWindow is called when a batching window ends. It may queue items that must be the last in the batch.
	endWindow(c *actor.Context[message])
	// clock returns the Lamport clock that every frame to a peer carries.
	clock() int64
	// view describes the strategy's state for [actor.Viewer].
	view() string
}

func newBroker(
	c *actor.Context[message], n *node.Node, config Config, d *disk, restored *restoredState,
) actor.Actor[message] {
	b := &broker{node: n, pending: newPendingRequests(c), replyToInit: restored.replyToInit}
	c.Cleanup(b.replyToInit)
	incarnation := 1 + c.Rand().Int64N(link.IncarnationMax)
	b.peers = newPeers(c, n, config, incarnation, func(from int, r linkReport) { b.deliver(c, from, r) })
	f := newForwarder(incarnationName(n.ID(), incarnation), b.pending, b.peers)
	if config.Strategy == CAS || config.Strategy == Fallback {
		b.strategy = newStored(config, n, b.peers, b.pending, f)
	} else {
		b.strategy = newReplicated(c, n, config, b.peers, f, d, restored)
	}
	return b
}

func (b *broker) Receive(c *actor.Context[message], m message) {
	switch m.(type) {
	case send, poll, commit, list:
		b.replyToInit() // A client that has not waited for this reply still gets it first.
	}
	switch m := m.(type) {
	case send:
		m.Body.Msg = wire.Compact(m.Body.Msg) // logs, journals and peers all store compact JSON
		if err := b.strategy.checkSize(m.Body.Key, m.Body.Msg); err != nil {
			m.Fail(err)
			return
		}
		b.strategy.send(c, m)
	case poll:
		if err := m.Body.Check(); err != nil {
			m.Fail(err)
			return
		}
		b.strategy.poll(c, m)
	case commit:
		if err := b.checkCommit(m); err != nil {
			m.Fail(err)
			return
		}
		b.strategy.commit(c, m)
	case list:
		b.strategy.list(c, m)
	case peerMessage:
		b.passToLink(m)
	case timerRetryLinks:
		b.peers.links.Retry()
	case tick:
		b.peers.flush(func() int64 {
			b.strategy.endWindow(c)
			return b.strategy.clock()
		})
	case timerRequest:
		b.pending.expire(m.id)
	default:
		b.strategy.handle(c, m)
	}
}

// checkCommit returns an error if a commit has an invalid offset, or a key that is too long.
func (b *broker) checkCommit(m commit) error {
	for _, key := range slices.Sorted(maps.Keys(m.Body.Offsets)) {
		if err := b.strategy.checkSize(key, nil); err != nil {
			return err
		}
	}
	return m.Body.Check()
}

// passToLink passes a frame to the link actor for its sender. It rejects frames from outside the cluster.
func (b *broker) passToLink(m peerMessage) {
	from, known := b.peers.index[m.From]
	if !known {
		m.Fail(node.Errorf(maelstrom.NotSupported,
			"%s messages are accepted only from peers: %s is not a peer of this node", peerType, m.From))
		return
	}
	b.peers.links.Send(from, receivedFrame{m.Body, b.strategy.clock()})
}

// deliver decodes the items that a link has received, and passes them to the strategy.
func (b *broker) deliver(c *actor.Context[message], from int, r linkReport) {
	items := make([]item, 0, len(r.Items))
	for _, text := range r.Items {
		var it item
		if err := itemShape.Unmarshal(text, &it); err != nil {
			b.node.Log().Error("ignoring an invalid item from a peer", zap.String("src", b.peers.all[from].id),
				zap.String("item", jsontext.Abbreviate(text, 200)), zap.Error(err))
			continue
		}
		items = append(items, it)
	}
	b.strategy.receive(c, from, r, items)
}

// View implements [actor.Viewer].
func (b *broker) View() string {
	view := b.strategy.view()
	for _, p := range b.peers.all {
		if n := len(p.outbox) - p.flushed; n > 0 {
			view += fmt.Sprintf("\nitems for %s waiting for the end of the window: %d", p.id, n)
		}
	}
	return view
}

// describeKeys returns the number of logs and their sorted keys.
func describeKeys[L any](logs map[string]L) string {
	return fmt.Sprintf("%d keys: %s", len(logs), strings.Join(slices.Sorted(maps.Keys(logs)), " "))
}
