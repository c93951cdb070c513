package txn

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/wire"
	"eddy/internal/peer/link"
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
		node.Request[link.Frame, node.None]
	}
	timerWindow struct{} // the tick that ends a window
	timerLinks  struct{} // a retransmission or an acknowledgement may be due
	timerAlone  struct{} // no message has arrived since the start, although all peers should be running
)

// aloneFor is how long a restarted node waits for a first message before it contacts its peers anyway.
const aloneFor = 5 * time.Second

// store is the actor that owns a node's registers and its links to peers. It executes client transactions, sends their
// writes to the peers, and applies the writes that peers send.
type store struct {
	config      Config
	node        *node.Node
	place       int // index of this node
	incarnation int64
	clock       int64 // Lamport clock; at least the time of every stamp seen
	registers   registers
	journal     *journal.Journal[message] // nil if the state is kept only in memory

	peers    []*peer
	schedule schedule
	greeted  bool
	resume   resume // used only with a journal
}

type peer struct {
	id       string
	place    int
	link     *link.Link
	whole    bool // the peer must be sent all registers
	progress progress
}

func newStore(c *actor.Context[message], n *node.Node, config Config, j *journal.Journal[message], records []recordBody) actor.Actor[message] {
	place, _ := n.Place(n.ID())
	s := &store{config: config, node: n, place: place, incarnation: 1 + c.Rand().Int64N(link.IncarnationMax), registers: newRegisters(config.Bug), journal: j}
	for _, id := range n.IDs() {
		if id != n.ID() && config.Strategy != Local {
			l := link.New(s.incarnation, config.link())
			place, _ := n.Place(id)
			s.peers = append(s.peers, &peer{id: id, place: place, link: l})
		}
	}
	if j != nil {
		s.restore(c, records)
	}
	return s
}

// Receive implements [actor.Actor].
func (s *store) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (timerAlone) handle(s *store, c *actor.Context[message])  { s.greet(c) }
func (timerWindow) handle(s *store, c *actor.Context[message]) { s.flush(c) }

// greet starts the handshake with every peer, once per incarnation. If this node was killed, the peers respond with the
// writes that it has lost. It is not called until the first message arrives, because a node must not send to nodes that
// are not up yet.
func (s *store) greet(c *actor.Context[message]) {
	if s.greeted {
		return
	}
	s.greeted = true
	for _, p := range s.peers {
		p.link.Greet()
	}
	s.flushSoon(c)
}

func (r txn) handle(s *store, c *actor.Context[message]) {
	s.greet(c)
	x, err := s.registers.execute(r.Body.Txn)
	if err != nil {
		r.Fail(err)
		return
	}
	if len(x.writes) == 0 {
		r.ReplyWith(x.answer)
		return
	}
	s.clock++
	at := stamp{time: s.clock, node: s.place, incarnation: s.incarnation}
	groups := s.groupsOf(x.writes, at)
	s.journal.AppendBy(c, record{groups: groups}.encode, func(err error) {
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
		c.Trace(actor.RecordState, actor.Fact{About: "+txn", Last: at.time})
		r.ReplyWith(x.answer)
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

// publish queues this node's writes for every peer.
func (s *store) publish(c *actor.Context[message], groups []group) {
	for i, g := range groups {
		item := record{groups: []group{g}}
		if s.journal != nil && i == len(groups)-1 {
			s.resume.published = g.stamp.time
			item.next = s.resume.published + 1
		}
		data := item.encode()
		for _, p := range s.peers {
			if !p.progress.asked {
				p.link.Push(data, 0)
			}
		}
	}
	s.flushSoon(c)
}

// handle applies the writes from a peer. Whole transactions are applied in the peer's order, and individual writes as
// they arrive.
func (r replicate) handle(s *store, c *actor.Context[message]) {
	s.greet(c)
	at := slices.IndexFunc(s.peers, func(p *peer) bool { return p.id == r.From })
	if at < 0 {
		return
	}
	p := s.peers[at]
	h := p.link.ReceiveTraced(c.Elapsed(), &r.Body, peerTracer{c, p.id})
	if h.Present && s.journal != nil {
		p.progress.on(r.Body.Note)
	}
	switch {
	case h.Lost && s.journal != nil:
		s.ask(p)
	case h.Lost:
		s.sendWhole(c, p)
	}
	if s.config.Strategy == Writes {
		for _, item := range r.Body.Items {
			s.receiveItem(c, p, item, false)
		}
	}
	for _, item := range h.Items {
		s.receiveItem(c, p, item, true)
	}
	s.watchLinks(c)
}

// receiveItem applies an item from a peer. An item that arrives out of order may be delivered again later.
func (s *store) receiveItem(c *actor.Context[message], p *peer, item wire.Raw, inOrder bool) {
	var r recordBody
	if err := shapeOfRecord.Unmarshal(item, &r); err != nil {
		s.node.Log().Error(fmt.Sprintf("cannot read an item from %s: %v: %.200s", p.id, err, item))
		return
	}
	news := s.apply(r.Groups)
	if s.journal != nil {
		if !inOrder {
			r.Next, r.Kind = 0, 0
		}
		s.savePeers(c, p, &r, news)
	}
	if slices.ContainsFunc(news, s.isLost) {
		s.resume.regained = true
		for _, other := range s.peers {
			if other != p {
				s.sendWhole(c, other)
			}
		}
	}
}

func (s *store) sendWhole(c *actor.Context[message], p *peer) {
	p.whole = true
	s.flushSoon(c)
}

// isLost reports whether g, which is new to this node, was written by one of its earlier incarnations. That incarnation
// may have been killed before it sent the group to all peers.
func (s *store) isLost(g group) bool {
	return g.stamp.node == s.place && g.stamp.incarnation != s.incarnation
}

// apply applies writes from another node or an earlier incarnation, and returns the ones that changed a register.
func (s *store) apply(groups []groupBody) (news []group) {
	for i := range groups {
		g := &groups[i]
		applied := group{stamp: stamp{time: g.Time, node: g.Node, incarnation: g.Incarnation, index: g.Index}}
		if s.config.Bug != ClockStays {
			s.clock = max(s.clock, g.Time)
		}
		for j := 0; j+1 < len(g.Writes) && (j == 0 || s.config.Bug != ForgetsTheRest); j += 2 {
			name, err := wire.Canonical(g.Writes[j])
			if err != nil {
				continue // no node sends such a key
			}
			w := write{bytes.Clone(g.Writes[j]), bytes.Clone(g.Writes[j+1])}
			if s.registers.write(string(name), w, applied.stamp) {
				applied.writes = append(applied.writes, w)
			}
		}
		if len(applied.writes) > 0 {
			news = append(news, applied)
		}
	}
	return news
}

// flush sends the messages that are due to each peer. The full state is sent as one item, so that no transaction is
// applied in part.
func (s *store) flush(c *actor.Context[message]) {
	var whole []byte
	for _, p := range s.peers {
		if p.whole && len(s.registers.byKey) > 0 {
			if whole == nil {
				whole = s.since(0)
			}
			p.link.Push(whole, 0)
		}
		p.whole = false
	}
	s.sendDue(c)
}

// since returns an item that contains all registers written at the given time or later.
func (s *store) since(time int64) []byte {
	r := record{groups: s.registers.groups(time)}
	if s.journal != nil {
		r.next = s.resume.published + 1
	}
	return r.encode()
}

const shownRegisters = 20

// View implements [actor.Viewer].
func (s *store) View() string {
	lines := []string{fmt.Sprintf("clock %d, %d registers", s.clock, len(s.registers.byKey))}
	for _, name := range slices.Sorted(maps.Keys(s.registers.byKey)) {
		if len(lines) > shownRegisters {
			return strings.Join(append(lines, "…"), "\n")
		}
		r := s.registers.byKey[name]
		lines = append(lines, fmt.Sprintf("%s = %s, written at %d", r.key, r.value, r.stamp.time))
	}
	return strings.Join(lines, "\n")
}
