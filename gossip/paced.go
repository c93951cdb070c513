package gossip

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/gossip/internal/star"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/route"
	"eddy/internal/servicekit/ticks"
)

// The messages of the paced strategy.
type (
	// starMessage is a message from a peer.
	starMessage struct {
		node.Request[star.Body, node.None]
	}
	// starTimer is a timer of the coordinator.
	starTimer struct{ star.Timer }
)

func (starMessage) isMessage() {}
func (starTimer) isMessage()   {}

// MessageType implements [actor.MessageTyper].
func (t starTimer) MessageType() string { return "star.timer" + string(t.Timer) }

// pacedStar implements the paced strategy. It connects a [star.Coordinator], which makes all decisions, to the link
// actors, the ticker and the journal. It is its own [replica], because it stores a version with every value.
type pacedStar struct {
	c           *actor.Context[message]
	node        *node.Node
	coordinator *star.Coordinator
	links       *link.Set[message, star.Command, star.Report] // by the index of their peer
	ticker      *ticks.Ticker
	timers      map[star.Timer]actor.Timer
	store       *store `eddy:"-"`
}

func routePaced(n *node.Node, _ Config, to actor.Ref[message]) {
	node.Route[starMessage](n, star.MessageType, to)
}

func newPacedStar(owner *store) strategy {
	c := owner.c
	n := owner.node
	config := owner.config

	s := &pacedStar{
		c:      c,
		node:   n,
		store:  owner,
		ticker: ticks.New[message](c, "ticker", "--interval", tick{}),
		timers: make(map[star.Timer]actor.Timer),
	}
	s.links = link.NewSet[message](c, timerRetryLinks{}, link.Spec[star.Command, star.Report]{
		Node: n, Options: config.mailboxOptions(), Open: s.openLink,
		OnReport: func(peer int, r star.Report) { s.coordinator.Report(peer, r) },
		Resync:   func(peer, _ int) { s.coordinator.Resync(peer) },
	})

	starConfig := star.Config{
		Window:        config.Interval,
		LatencyTarget: config.LatencyTarget,
		AckDelay:      config.AckDelay,
		Retry:         config.Retry,
		BatchBytes:    config.BatchBytes,
		SkipRetries:   config.Bug == SkipRetries,
	}
	layout := route.Layout{Nodes: len(n.IDs()), Width: owner.topology.width}
	self, _ := n.Place(n.ID())
	incarnation := 1 + c.Rand().Int64N(star.IncarnationMax)
	s.coordinator = star.NewCoordinator(s, starConfig, layout, self, incarnation)
	s.coordinator.LogTo(nodestate.Decisions(n))
	return s
}

func (s *pacedStar) values() *set.Set { return s.coordinator.Values() }
func (s *pacedStar) recall(r record)  { s.coordinator.Recall(r.part()) }
func (s *pacedStar) logLen() int      { return s.coordinator.Len() }

// ensureStarted begins the handshake, because a peer may contact this node before any client does.
func (s *pacedStar) ensureStarted() { s.handshake(false) }

func (s *pacedStar) handshake(topology bool) {
	s.coordinator.Start(topology)
	if topology {
		s.c.After(announceAfter, timerAnnounce{})
	}
}

func (s *pacedStar) add(v set.Value, done func(error)) {
	own := s.coordinator.Own(v)
	s.store.storage.saveFromClient(recordOf(own), func(err error) {
		done(err)
		if err != nil {
			s.coordinator.Disown(own)
			return
		}
		s.coordinator.Add(own)
	})
}

func (s *pacedStar) adopt(texts []wire.Raw, done func(error)) {
	var values []set.Value
	for _, text := range texts {
		if v, err := set.ValueOf(text); err == nil {
			values = append(values, v)
		}
	}
	s.coordinator.Adopt(values)
	s.store.storage.save(done)
}

// spread has nothing to do, because the coordinator sends the values that add and adopt pass to it.
func (s *pacedStar) spread() {}

func (s *pacedStar) receive(m message) {
	switch m := m.(type) {
	case starMessage:
		s.receiveFromPeer(m)
	case timerRetryLinks:
		s.links.Retry()
	case timerAnnounce:
		s.coordinator.Announce()
	case tick:
		s.ticker.Done()
		s.coordinator.Expire(star.TimerWindow)
	case starTimer:
		s.coordinator.Expire(m.Timer)
	}
}

// receiveFromPeer handles a peer's message without waiting for the journal write. After a kill, the next incarnation
// tells its peers which values it has, and they send the rest again.
func (s *pacedStar) receiveFromPeer(m starMessage) {
	s.ensureStarted()
	from, listed := s.node.Place(m.From)
	if !listed {
		return
	}
	s.coordinator.Receive(from, &m.Body)
	s.store.storage.save(func(error) {})
}

func (s *pacedStar) records(first int) (records [][]byte) {
	for _, p := range s.coordinator.History(first, limits.GossipRecordBytes.Get()) {
		records = append(records, recordOf(p).encode())
	}
	return records
}

func (s *pacedStar) view() string {
	view := fmt.Sprintf("%v\nhub: %s", viewOf(s.values()), s.node.IDs()[s.coordinator.Hub()])
	if waiting := s.coordinator.Waiting(); waiting > 0 {
		view += fmt.Sprintf("\nwaiting for the window to close: %d", waiting)
	}
	return view
}

func (s *pacedStar) openLink(peer int) (string, link.Constructor[star.Command, star.Report]) {
	config := s.coordinator.LinkConfig(peer)
	config.MessageBytes = peers.PayloadMax(s.node)
	id := s.node.IDs()[peer]
	return id, func(env link.Env[star.Command, star.Report], start link.Start) link.Machine[star.Command] {
		return pacedLink{star.NewLink(env, config, start.Restarts)}
	}
}

// The following methods implement [star.Host].

func (s *pacedStar) Now() time.Duration   { return s.c.Elapsed() }
func (s *pacedStar) Learned(value []byte) { traceLearned(s.c, value) }

func (s *pacedStar) SetTimer(t star.Timer, after time.Duration) {
	if t == star.TimerWindow {
		s.ticker.After(after)
		return
	}
	s.timers[t].Cancel()
	s.timers[t] = s.c.After(after, starTimer{t})
}

func (s *pacedStar) SendToLink(peer int, command star.Command) { s.links.Send(peer, command) }
