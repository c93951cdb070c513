package counter

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/route"
	"eddy/internal/servicekit/ticks"
)

type (
	// crdtMessage is a message for a crdtCounter.
	crdtMessage interface {
		applyToCRDT(*crdtCounter, *actor.Context[crdtMessage])
	}
	// stateMessage is a message from a neighbour.
	stateMessage struct {
		node.Request[stateBody, node.None]
	}
	// timerHandshake ends the wait for the neighbours' replies to the handshake.
	timerHandshake struct{}
	// timerRetryLinks fires when the links whose mailboxes were full have had time to make space.
	timerRetryLinks struct{}
	// replicaTimer is a timer of the replica.
	replicaTimer struct{ route.Timer }
)

// crdtCounter is the actor that serves clients with the CRDT strategy. It connects a [replica] to the link actors, the
// ticker and the journal.
type crdtCounter struct {
	c       *actor.Context[crdtMessage]
	config  Config `eddy:"-"`
	node    *node.Node
	saved   *saved[crdtMessage]
	replica *replica
	links   *link.Set[crdtMessage, linkCommand, peerSilent] // by index of the peer
	timers  map[route.Timer]actor.Timer

	savedUpTo  int64 // the journal has the other shards up to this change, or is writing them
	copyWrites int   // number of such writes in progress

	handshakeStarted bool           // startHandshake has been called
	holdingReads     bool           // reads are delayed because the handshake is in progress
	heldReads        []read         // reads that are waiting for the handshake to finish
	alarm            deadline.Alarm `eddy:"-"`

	departure departure
}

func startCRDT(n *node.Node, config Config) error {
	s, err := openSaved[crdtMessage](n, config)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(s.others)) {
		if _, known := parseOwner(name, n); !known {
			return fmt.Errorf("journal of %s: the shard %q belongs to none of the cluster's nodes: "+
				"keep every node in the list, even one that is lost", n.ID(), name)
		}
	}

	to := spawn(n, config, s, newCRDTCounter)
	node.Route[stateMessage](n, stateType, to)
	node.Route[savedMessage](n, savedType, to)
	return nil
}

func newCRDTCounter(
	c *actor.Context[crdtMessage], n *node.Node, config Config, s *saved[crdtMessage],
) actor.Actor[crdtMessage] {
	r := &crdtCounter{
		c:         c,
		config:    config,
		node:      n,
		saved:     s,
		timers:    make(map[route.Timer]actor.Timer),
		departure: departure{ledger: handover.NewLedger(n.ID(), n.IDs())},
	}
	r.links = link.NewSet[crdtMessage](c, timerRetryLinks{}, link.Spec[linkCommand, peerSilent]{
		Node: n, Open: r.openLink,
		OnReport: func(peer int, _ peerSilent) { r.replica.silent(peer) },
		Resync:   func(peer, _ int) { r.replica.resync(peer) },
	})

	self, _ := n.Place(n.ID())
	own := owner{self, c.Rand().Uint64()}
	s.own(own.name(n.IDs()))
	r.replica = newReplica(r, n, config, own, own.firstIncarnation())
	if r.replica.router != nil {
		r.replica.router.LogTo(nodestate.Decisions(n))
	}

	r.replica.restore(s.others)
	r.savedUpTo = r.replica.lastChange

	if len(n.IDs()) > 1 {
		actor.SpawnTicker[crdtMessage](ticks.Fixed(c, "--interval"), "ticker", config.Interval, tick{}, c.Self())
	}
	r.declareInvariant()
	return r
}

func (r *crdtCounter) Receive(c *actor.Context[crdtMessage], m crdtMessage) { m.applyToCRDT(r, c) }

// View implements [actor.Viewer].
func (r *crdtCounter) View() string {
	if router := r.replica.router; router != nil {
		return r.replica.view() + "\nhub: " + r.node.IDs()[router.Hub()]
	}
	return r.replica.view()
}

func (m add) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	r.startHandshake(c)

	sum := new(big.Int).Set(r.replica.total())
	r.saved.inFlight.addTo(sum)
	if !admit(r.config, m, sum) {
		return
	}
	if m.Body.Delta == 0 {
		m.Reply(node.None{})
		return
	}

	r.saved.add(c, shard{}.withDelta(m.Body.Delta), func(err error) {
		if err != nil {
			m.Fail(err)
			return
		}
		r.replica.setOwn(r.saved.durable)
		traceSum(c, r.replica.total)
		m.Reply(node.None{})
	})
}

func (m read) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	r.startHandshake(c)
	switch {
	case !r.holdingReads:
		replySum(m, r.replica.total())
	case len(r.heldReads) < r.config.WaitingMax:
		r.heldReads = append(r.heldReads, m)
		deadline.Set[crdtMessage](c, &r.alarm, m.Deadline(), timerDeadline{})
	default:
		m.Fail(actor.ErrFull)
	}
}

func (m stateMessage) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	changed, err := r.replica.receive(m.From, &m.Body)
	if err != nil {
		r.node.Log().Warn("ignoring an invalid message from a neighbour", zap.String("src", m.From), zap.Error(err))
		return
	}

	if changed {
		r.saveCopies()
		traceSum(c, r.replica.total)
	}
	r.confirmHandOver(m.From, m.Body.header())
	if r.replica.caughtUp() {
		r.releaseReads()
	}
}

func (tick) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	r.startHandshake(c)
	r.replica.tick()
}

// saveCopies writes the other shards that have changed to the journal. Acknowledgements do not wait for that, because
// peers assume nothing about a node that has restarted. Changes during a write are merged into the next one.
func (r *crdtCounter) saveCopies() {
	if r.copyWrites == 0 {
		r.writeCopies()
	}
}

// writeCopies is like saveCopies, but does not wait for a write in progress.
func (r *crdtCounter) writeCopies() {
	since := r.savedUpTo
	if r.saved.journal == nil || since == r.replica.lastChange {
		return
	}
	r.savedUpTo = r.replica.lastChange

	if states := r.replica.copiesSince(since); len(states) > 0 {
		r.copyWrites++
		r.saved.saveCopies(r.c, states, func() {
			r.copyWrites--
			r.saveCopies()
		})
	}
}

func (timerRetryLinks) applyToCRDT(r *crdtCounter, _ *actor.Context[crdtMessage]) { r.links.Retry() }

func (timerHandshake) applyToCRDT(r *crdtCounter, _ *actor.Context[crdtMessage]) { r.releaseReads() }

func (t replicaTimer) applyToCRDT(r *crdtCounter, _ *actor.Context[crdtMessage]) {
	r.replica.expire(t.Timer)
}

// MessageType implements [actor.MessageTyper].
func (t replicaTimer) MessageType() string { return "counter.timer" + string(t.Timer) }

// startHandshake starts the handshake, at the first client request or after the first interval. Reads wait for the
// neighbours' replies, because this node may have restarted and lost shards that it had already acknowledged.
func (r *crdtCounter) startHandshake(c *actor.Context[crdtMessage]) {
	if r.handshakeStarted {
		return
	}
	r.handshakeStarted = true

	r.replica.startHandshake()
	r.holdingReads = !r.replica.caughtUp()
	if r.holdingReads {
		c.After(r.config.Patience, timerHandshake{})
	}
}

// releaseReads replies to the reads that were waiting for the handshake.
func (r *crdtCounter) releaseReads() {
	for _, m := range r.heldReads {
		replySum(m, r.replica.total())
	}
	r.holdingReads = false
	r.heldReads = nil
	r.alarm.Stop()
}

// The following methods implement replicaHost.

func (r *crdtCounter) sendToLink(peer int, command linkCommand) { r.links.Send(peer, command) }
func (r *crdtCounter) now() time.Duration                       { return r.c.Elapsed() }

func (r *crdtCounter) setTimer(t route.Timer, after time.Duration) {
	r.timers[t].Cancel()
	r.timers[t] = r.c.After(after, replicaTimer{t})
}

func (r *crdtCounter) openLink(peer int) (string, link.Constructor[linkCommand, peerSilent]) {
	config := linkConfig{
		ids:          r.node.IDs(),
		incarnation:  r.replica.incarnation,
		interval:     r.config.Interval,
		bug:          r.config.Bug,
		restored:     r.replica.restored,
		messageBytes: peers.PayloadMax(r.node),
	}
	return config.ids[peer], func(env link.Env[linkCommand, peerSilent], _ link.Start) link.Machine[linkCommand] {
		return newCRDTLink(env, config)
	}
}
