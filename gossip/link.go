package gossip

import (
	"time"

	"eddy/gossip/set"
	"eddy/internal/peer/link"
)

// linkCommand is an input to a relayLink.
type linkCommand interface{ apply(*relayLink) }

// The commands from the store. Each carries a snapshot of the store's log.
type (
	// offer tells the link that the log has new values.
	offer struct {
		log set.Log `eddy:"-"`
	}
	// batchDue ends a batch interval.
	batchDue struct {
		log set.Log `eddy:"-"`
	}
	// handshake makes the link announce this node, which may have lost its memory.
	handshake struct {
		log set.Log `eddy:"-"`
	}
	// resync carries everything that a link needs from the store. It is sent when the link's role has changed, and when
	// the link has missed a command.
	resync struct {
		log   set.Log `eddy:"-"`
		role  linkRole
		greet bool // the command includes a handshake
	}
	// receivedFrame is a message from the peer with --ack cumulative, after the store has learned its values.
	receivedFrame struct {
		log   set.Log `eddy:"-"`
		frame link.Frame
	}
	// receivedBatch is like receivedFrame, for --ack each and none; see [gossipBody].
	receivedBatch struct {
		log       set.Log `eddy:"-"`
		id, acked int64
	}
)

// timerBatch is a timer message. It signals that the queued values must be sent now to arrive before the peer sends its
// next batch; see [rhythm].
type timerBatch struct{}

// linkReport is a message from a relayLink to the store: how much of the log the peer has. Links report only if the
// node has a journal.
type linkReport = position

type linkEnv = link.Env[linkCommand, linkReport]

// linkRole describes how the topology uses a link.
type linkRole struct {
	neighbour   bool          // the peer is adjacent in the topology
	interval    time.Duration // time between batches; 0 sends values immediately
	betweenHubs bool          // both nodes are hubs of clusters
}

// used reports whether a strategy sends any values over the link.
func (r linkRole) used(c *Config) bool { return r.neighbour || c.sendsToAll() }

// carries reports whether a strategy sends a value over the link, provided that it did not come from the link's peer.
func (r linkRole) carries(c *Config, from set.Origin) bool {
	switch {
	case from.Link == set.FromClient:
		return r.used(c)
	case c.Dissemination == Origin || c.Dissemination == Batch && c.Topology == "mesh":
		return false // the value's origin node sends it directly to all other nodes
	case r.betweenHubs && from.Hub && c.Dissemination == Batch:
		return false // the first hub to receive the value sends it to all other hubs
	}
	return r.neighbour
}

// linkConfig is the configuration of a relayLink. It never changes.
type linkConfig struct {
	Config
	index  int32    // identifies the link in [set.Origin]
	diskID int64    // identifies this node's disk; 0 without --data
	role   linkRole // the initial role
	resume position // how much of the log the peer has, according to the journal
}

// relayLink is the state machine of a link actor for all strategies except paced. It selects the values that go to its
// peer and decides when to send them. Its sender tracks the acknowledgements and retransmits.
type relayLink struct {
	env    linkEnv
	config *linkConfig `eddy:"-"`
	role   linkRole
	sender sender

	selected  int  // values before this position have been queued, or skipped
	resendAll bool // the peer may have lost its memory, so even values that came from it are sent

	idle         bool // nothing was sent in the last interval, so the next value is sent immediately
	batchPending bool // timerBatch is set

	// With a journal, the link reports how much of the log the peer has. It watches one position at a time, and reports
	// it when everything that was sent before has been acknowledged. Invariant: reported <= watched <= selected.
	watched  int
	reported int
}

// sender sends values to a peer and tracks their acknowledgements. It is implemented by [cumulative] and [each].
type sender interface {
	// enqueue takes ownership of values. The returned argument is true if the values may originally have come from the
	// peer.
	enqueue(values [][]byte, returned bool)
	// pending reports whether any values are queued.
	pending() bool
	// flush sends the queued values. interval is the length of the batch interval that has just ended, or 0.
	flush(interval time.Duration)
	// maxDelay returns how long queued values can be held back without delaying their arrival at other nodes.
	maxDelay() time.Duration
	// handshake announces this node to the peer.
	handshake()
	// watch records which values have been sent so far, for a later call to watchedAcked.
	watch()
	// watchedAcked reports whether the peer has acknowledged all values sent before the last call to watch, and returns
	// the peer's disk ID if known.
	watchedAcked() (diskID int64, acked bool)
	view() string
}

// newRelayLink returns a link. The incarnation is a random number from 1 to [link.IncarnationMax].
func newRelayLink(env linkEnv, config *linkConfig, incarnation int64, restarted bool) *relayLink {
	l := &relayLink{env: env, config: config, role: config.role, selected: config.resume.UpTo, idle: true}
	if config.Ack == AckCumulative {
		l.sender = newCumulative(env, config, incarnation)
	} else {
		l.sender = newEach(env, config, incarnation)
	}
	if restarted {
		l.resendLog()
	}
	return l
}

// Handle implements [link.Machine].
func (l *relayLink) Handle(command linkCommand) {
	command.apply(l)
	if l.config.diskID != 0 {
		l.reportPosition()
	}
}

// View implements [link.Machine].
func (l *relayLink) View() string { return l.sender.view() }

func (m offer) apply(l *relayLink) {
	l.selectFrom(m.log)
	l.flushIfDue()
}

func (m batchDue) apply(l *relayLink) {
	l.selectFrom(m.log)
	if l.idle = !l.sender.pending(); !l.idle {
		l.sender.flush(l.role.interval)
	}
}

func (m handshake) apply(l *relayLink) {
	if l.role.used(&l.config.Config) {
		l.sender.handshake()
	}
	offer(m).apply(l)
}

func (m resync) apply(l *relayLink) {
	if l.role != m.role { // values may have been skipped under the old role
		l.role = m.role
		l.resendLog()
	}
	if m.greet {
		handshake{m.log}.apply(l)
	} else {
		offer{m.log}.apply(l)
	}
}

func (m receivedFrame) apply(l *relayLink) {
	if lost := l.sender.(*cumulative).receive(&m.frame); lost {
		l.resendLog()
	}
	offer{m.log}.apply(l)
}

func (m receivedBatch) apply(l *relayLink) {
	l.sender.(*each).receive(m.id, m.acked)
	offer{m.log}.apply(l)
}

func (timerBatch) apply(l *relayLink) {
	l.batchPending = false
	if l.sender.pending() {
		l.sender.flush(0)
	}
}

// resendLog makes the link send the whole log again.
func (l *relayLink) resendLog() { l.selected, l.watched, l.reported, l.resendAll = 0, 0, 0, true }

// selectFrom queues the values that are new to the link and that the strategy sends to its peer.
func (l *relayLink) selectFrom(log set.Log) {
	c := &l.config.Config
	var values [][]byte
	for ; l.selected < log.Len(); l.selected++ {
		from := log.Origin(l.selected)
		if from.Link != l.config.index && l.role.carries(c, from) || l.resendAll && l.role.used(c) {
			if values == nil {
				values = make([][]byte, 0, log.Len()-l.selected)
			}
			values = append(values, log.At(l.selected))
		}
	}
	l.sender.enqueue(values, l.resendAll)
	l.resendAll = false
}

// flushIfDue sends the queued values, unless they should wait for the end of the interval or for timerBatch.
func (l *relayLink) flushIfDue() {
	if !l.sender.pending() || l.role.interval > 0 && !l.idle {
		return
	}
	if l.role.interval == 0 && l.config.Dissemination == Batch {
		if slack := l.sender.maxDelay(); slack > 0 {
			if !l.batchPending {
				l.batchPending = true
				l.env.SetTimer(timerBatch{}, slack)
			}
			return
		}
	}
	l.idle = false
	l.sender.flush(0)
}

// reportPosition reports the log position l.watched to the store once the peer has acknowledged all values before it,
// and then starts to track a later position.
func (l *relayLink) reportPosition() {
	if l.watched == l.reported && l.selected > l.watched && !l.sender.pending() {
		l.watched = l.selected
		l.sender.watch()
	}
	if l.watched == l.reported {
		return
	}
	if diskID, acked := l.sender.watchedAcked(); acked {
		l.reported = l.watched
		l.env.Report(linkReport{diskID, l.watched})
	}
}
