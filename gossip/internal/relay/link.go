package relay

import (
	"time"

	"eddy/gossip/set"
	"eddy/internal/peer/link"
)

// Link is the state machine of a link actor for all strategies except paced. It selects the values that go to its
// peer and decides when to send them. Its sender tracks the acknowledgements and retransmits.
type Link struct {
	env    Env
	config *Config `eddy:"-"`
	role   Role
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

// NewLink returns a link. The incarnation is a random number from 1 to [link.IncarnationMax].
func NewLink(env Env, config *Config, incarnation int64, restarted bool) *Link {
	l := &Link{env: env, config: config, role: config.Role, selected: config.Resume.UpTo, idle: true}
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
func (l *Link) Handle(command Command) {
	command.apply(l)
	if l.config.DiskID != 0 {
		l.reportPosition()
	}
}

// View implements [link.Machine].
func (l *Link) View() string { return l.sender.view() }

// Connection returns the link's reliable connection, or nil unless acknowledgements are cumulative.
func (l *Link) Connection() *link.Link {
	if s, ok := l.sender.(*cumulative); ok {
		return s.endpoint.Link
	}
	return nil
}

func (m Offer) apply(l *Link) {
	l.selectFrom(m.Log)
	l.flushIfDue()
}

func (m BatchDue) apply(l *Link) {
	l.selectFrom(m.Log)
	l.idle = !l.sender.pending()
	if !l.idle {
		l.sender.flush(l.role.Interval)
	}
}

func (m Handshake) apply(l *Link) {
	if l.role.used(l.config.Rules) {
		l.sender.handshake()
	}
	Offer(m).apply(l)
}

func (m Resync) apply(l *Link) {
	if l.role != m.Role { // values may have been skipped under the old role
		l.role = m.Role
		l.resendLog()
	}
	if m.Greet {
		Handshake{m.Log}.apply(l)
	} else {
		Offer{m.Log}.apply(l)
	}
}

func (m ReceivedFrame) apply(l *Link) {
	lost := l.sender.(*cumulative).receive(&m.Frame)
	if lost {
		l.resendLog()
	}
	Offer{m.Log}.apply(l)
}

func (m ReceivedBatch) apply(l *Link) {
	l.sender.(*each).receive(m.ID, m.Acked)
	Offer{m.Log}.apply(l)
}

func (timerBatch) apply(l *Link) {
	l.batchPending = false
	if l.sender.pending() {
		l.sender.flush(0)
	}
}

// resendLog makes the link send the whole log again.
func (l *Link) resendLog() { l.selected, l.watched, l.reported, l.resendAll = 0, 0, 0, true }

// selectFrom queues the values that are new to the link and that the strategy sends to its peer.
func (l *Link) selectFrom(log set.Log) {
	rules := l.config.Rules
	var values [][]byte
	for ; l.selected < log.Len(); l.selected++ {
		from := log.Origin(l.selected)
		if from.Link != l.config.Index && l.role.Carries(rules, from) || l.resendAll && l.role.used(rules) {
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
func (l *Link) flushIfDue() {
	if !l.sender.pending() || l.role.Interval > 0 && !l.idle {
		return
	}
	if l.role.Interval == 0 && l.config.Rules.Batches {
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
func (l *Link) reportPosition() {
	if l.watched == l.reported && l.selected > l.watched && !l.sender.pending() {
		l.watched = l.selected
		l.sender.watch()
	}
	if l.watched == l.reported {
		return
	}
	if diskID, acked := l.sender.watchedAcked(); acked {
		l.reported = l.watched
		l.env.Report(Position{diskID, l.watched})
	}
}
