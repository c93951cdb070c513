package txn

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/actorkit/describe"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/durable"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/ticks"
)

type (
	// message is a message for the store. Its handle method runs on the store's goroutine.
	message interface {
		handle(*store, *actor.Context[message])
	}

	// txn is a request from a client, and replicate is a message from a peer.
	txn struct {
		node.Request[txnBody, node.None]
	}
	replicate struct {
		node.Request[frameBody, node.None]
	}
	timerWindow struct{} // the tick that ends a window
	timerLinks  struct{} // a retransmission or an acknowledgement may be due
	timerAlone  struct{} // no message has arrived since the start, although all peers should be running
)

// aloneFor is how long a node waits for a first message before it contacts its peers anyway.
const aloneFor = 200 * time.Millisecond

// store is the actor that owns a node's registers and its links to peers. It executes client transactions, sends their
// writes to the peers, and applies the writes that peers send.
type store struct {
	replica
	config      Config
	node        *node.Node
	incarnation int64
	journal     *journal.Journal[message] // nil if the state is kept only in memory
	saver       saver

	peers    []*peer
	schedule schedule
	relay    relay
	turns    turns
	greeted  bool

	departure departure
	decisions *describe.Decisions `eddy:"-"`
}

func newStore(
	c *actor.Context[message], n *node.Node, config Config, j *journal.Journal[message], r *replica,
) actor.Actor[message] {
	s := &store{replica: *r, config: config, node: n, incarnation: 1 + c.Rand().Int64N(link.IncarnationMax), journal: j}
	s.saver.writer = durable.NewWriter[message](j, timerRetrySave{})
	s.schedule.ticker = ticks.New[message](c, "ticker", "--interval", timerWindow{})
	s.decisions = nodestate.Decisions(n)
	s.relay.recent = versions{}

	// The node may have lost writes that its peers still have, and cannot wait for them. Its new writes must win over
	// those. A Lamport clock advances less than once per microsecond, so the wall clock is ahead of all earlier stamps.
	s.clock = max(s.clock, c.Now().UnixMicro())

	s.addPeers()
	if len(s.peers) > 0 {
		c.After(aloneFor, timerAlone{})
	}

	j.SnapshotBy(s.snapshot)
	if c.Traced() {
		traceArrivals(c, nil, s.have.list(len(s.have)))
	}
	return s
}

// addPeers creates the links to the other nodes, and the ledger of their orderly stops. A store that starts with data
// offers each peer a catch-up.
func (s *store) addPeers() {
	var ids []string
	for _, id := range s.node.IDs() {
		if id == s.node.ID() || s.config.Strategy == Local {
			continue
		}

		p := &peer{id: id, link: link.New(s.incarnation, s.config.link()), held: len(s.registers.byKey) > 0}
		if p.held {
			s.offer(p, nil)
		}
		s.peers = append(s.peers, p)
		ids = append(ids, id)
	}

	s.departure.ledger = handover.NewLedger(s.node.ID(), ids)
}

// Receive implements [actor.Actor].
func (s *store) Receive(c *actor.Context[message], m message) {
	m.handle(s, c)
	if s.decisions != nil {
		s.logDecisions()
	}
}

func (timerAlone) handle(s *store, c *actor.Context[message])  { s.startHandshakes(c) }
func (timerWindow) handle(s *store, c *actor.Context[message]) { s.sendDue(c) }

// startHandshakes starts the handshake with every peer, once per incarnation. If this node was killed, the peers
// respond with the writes that it has lost. It is not called until the first message arrives, because a node must not
// send to nodes that are not up yet.
func (s *store) startHandshakes(c *actor.Context[message]) {
	if s.greeted {
		return
	}

	s.greeted = true
	for _, p := range s.peers {
		p.link.StartHandshake()
	}
	s.flushSoon(c)
}

func (r txn) handle(s *store, c *actor.Context[message]) {
	s.startHandshakes(c)

	x, err := s.registers.execute(r.Body.Txn)
	if err != nil {
		r.Fail(err)
		return
	}
	if len(x.writes) == 0 {
		r.ReplyWith(x.reply)
		return
	}

	s.clock++
	at := stamp{time: s.clock, node: s.place, incarnation: s.incarnation}
	groups := s.groupsOf(x.writes, at)
	for _, g := range groups {
		if err := peers.CheckSize(s.node, g.size()); err != nil && len(s.peers) > 0 {
			r.Fail(err)
			return
		}
	}

	s.saveOwn(c, groups, func(err error) {
		if err != nil {
			r.Fail(err)
			return
		}

		for i, w := range x.writes {
			if w.last {
				s.registers.write(w.name, w.write, s.stampOf(at, i))
			}
		}
		s.publish(c, groups)
		traceTxns(c, s.incarnation, 0, at.time)
		r.ReplyWith(x.reply)
	})
}

// groupsOf returns a transaction's writes in the form that peers receive. Depending on the strategy, that is one group
// with the last write to each key, or one group for each write.
func (s *store) groupsOf(writes []written, at stamp) (groups []group) {
	whole := group{stamp: at}
	for i, w := range writes {
		if s.config.Strategy == Writes {
			groups = append(groups, group{s.stampOf(at, i), []write{w.write}})
		} else if w.last {
			whole.writes = append(whole.writes, w.write)
		}
	}
	if s.config.Strategy != Writes {
		groups = append(groups, whole)
	}
	return groups
}

// stampOf returns the stamp for the write at the given index of a transaction.
func (s *store) stampOf(at stamp, index int) stamp {
	if s.config.Strategy == Writes {
		at.index = int64(index)
	}
	return at
}

// publish queues a transaction of this node for every peer.
func (s *store) publish(c *actor.Context[message], groups []group) {
	for i, g := range groups {
		item := record{groups: groups[i : i+1], more: len(groups) - 1 - i}
		if item.more == 0 {
			s.have[s.incarnation] = g.stamp.time
		}

		data := item.encode()
		for _, p := range s.peers {
			if !p.held {
				p.push(data, s.have[s.incarnation])
			}
		}
	}
	s.flushSoon(c)
}

const shownRegisters = 20

// View implements [actor.Viewer].
func (s *store) View() string {
	lines := []string{fmt.Sprintf("clock %d, %d registers", s.clock, len(s.registers.byKey))}
	for _, p := range s.peers {
		lines = append(lines, p.id+" "+p.link.Describe(0))
	}

	for i, name := range slices.Sorted(maps.Keys(s.registers.byKey)) {
		if i == shownRegisters {
			return strings.Join(append(lines, "…"), "\n")
		}
		r := s.registers.byKey[name]
		lines = append(lines, fmt.Sprintf("%s = %s, written at %d", r.key, r.value, r.stamp.time))
	}
	return strings.Join(lines, "\n")
}
