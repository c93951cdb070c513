package gossip

import (
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/relay"
	"eddy/gossip/set"
	"eddy/internal/peer/peers"
)

// message is a message for the store.
type message interface{ isMessage() }

// The messages that the store handles itself. Each strategy declares additional message types.
type (
	broadcastRequest struct {
		node.Request[broadcastBody, node.None]
	}
	addRequest struct {
		node.Request[addBody, node.None]
	}
	readRequest struct {
		node.Request[node.None, node.None]
	}
	// topologyNotice is a topology message whose content is not needed, and therefore not decoded.
	topologyNotice struct {
		node.Request[node.None, node.None]
	}
	// timerGreet starts the handshake if no message has arrived within greetAfter of init.
	timerGreet struct{}
	// timerAnnounce makes up for a skipped handshake, unless the node has exchanged values by then. With --cluster,
	// every start has a topology message, so an empty node that gets one may have replaced another in an idle cluster.
	timerAnnounce struct{}
)

// tick ends a batch interval or a window. All strategies handle it.
type tick struct{}

// timerRetryLinks fires when the links whose mailboxes were full have had time to make space.
type timerRetryLinks struct{}

func (broadcastRequest) isMessage() {}
func (addRequest) isMessage()       {}
func (readRequest) isMessage()      {}
func (topologyNotice) isMessage()   {}
func (timerAnnounce) isMessage()    {}
func (timerGreet) isMessage()       {}
func (timerRetryLinks) isMessage()  {}
func (tick) isMessage()             {}

// greetAfter returns how long a node that receives no message waits after init before it contacts its neighbours. In a
// new cluster they may not be running yet, and a larger cluster takes longer to start.
func greetAfter(nodes int) time.Duration {
	return min(max(time.Duration(nodes)*200*time.Millisecond, time.Second), 5*time.Second)
}

// announceAfter is how long timerAnnounce waits for a message from a peer.
const announceAfter = 3 * time.Second

// store is the actor that owns a node's set. It serves the clients, and leaves everything else to its strategy.
type store struct {
	node       *node.Node `eddy:"-"`
	strategy   strategy
	handOver   handOver `eddy:"-"`
	writing    int      `eddy:"-"` // number of client requests that wait for the journal
	replyField string   // name of the JSON field that holds the values in a read reply
}

// strategy is the part of the store that exchanges values with other nodes, through the link actors that it spawns.
type strategy interface {
	values() *set.Set
	// handshake announces this node to its neighbours, because it may have restarted without its memory. Only the first
	// call has an effect. topology reports whether the caller is handling a topology message. Maelstrom sends one to
	// all nodes when the cluster starts, but none to a node that it restarts, so an empty node that gets one is
	// probably new, and leaves the handshake to timerAnnounce.
	handshake(topology bool)
	// add adds a client's value, and calls done when the value may be acknowledged: with --data, once it is durable.
	add(v set.Value, done func(error))
	// adopt adds the values of a stopping peer as if they came from clients, and calls done when the whole set is durable.
	adopt(values []set.Value, done func(error))
	// hasJournal reports whether the set survives a restart.
	hasJournal() bool
	// sketchKeys returns the keys with which the set is compared with a peer's set.
	sketchKeys() relay.Keys
	// receive handles a message that is not a client request.
	receive(m message)
	view() string
}

func newStore(c *actor.Context[message], n *node.Node, s strategy, replyField string) actor.Actor[message] {
	return &store{node: n, strategy: s, replyField: replyField, handOver: handOver{c: c, node: n, strategy: s}}
}

func (s *store) Receive(_ *actor.Context[message], m message) {
	switch m := m.(type) {
	case broadcastRequest:
		s.add(m.Body.Message, m)
	case addRequest:
		s.add(m.Body.Element, m)
	case readRequest:
		s.strategy.handshake(false)
		m.ReplyWith(s.strategy.values().Reply(s.replyField))
	case topologyNotice:
		s.strategy.handshake(true)
		m.Reply(node.None{})
	case timerGreet:
		s.strategy.handshake(false)
	case handOverPoll:
		status := s.handOver.poll()
		status.Busy = status.Busy || s.writing > 0
		m.Reply(status)
	default:
		if !s.handOver.receive(m) {
			s.strategy.receive(m)
		}
	}
}

// replier is a client request that adds a value.
type replier interface {
	Reply(node.None)
	Fail(error)
}

func (s *store) add(text wire.Raw, request replier) {
	s.strategy.handshake(false)
	if err := peers.CheckSize(s.node, len(text)); err != nil {
		request.Fail(err)
		return
	}
	v, err := set.ValueOf(text)
	if err != nil {
		request.Fail(node.Errorf(maelstrom.MalformedRequest, "%v", err))
		return
	}
	s.writing++
	s.strategy.add(v, func(err error) {
		s.writing--
		s.handOver.outdated = true
		if err != nil {
			request.Fail(err)
			return
		}
		request.Reply(node.None{})
	})
}

// View implements [actor.Viewer].
func (s *store) View() string { return s.strategy.view() }

func traceLearned(c *actor.Context[message], value []byte) {
	if c.Traced() {
		c.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: string(value)})
	}
}
