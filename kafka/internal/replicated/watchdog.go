package replicated

import (
	"slices"
	"time"

	"go.uber.org/zap"

	"eddy/internal/servicekit/rtt"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
)

// watchdog detects the peers that are absent or hold up this node's polls, and logs each once per outage. Its timer
// runs only while the node is waiting for a peer that it has not logged yet, or an audit is due.
//
// A node that sends nothing would not notice that a peer was lost, and that only a third node has the peer's last
// writes. So when the writes pause, each node that has received some starts an audit; see [replication.audit].
//
// The timeout does not follow the measured round trips. That would avoid false absences in a slow network, but it would
// delay the last writes of a lost node, even after the network has become fast again.
type watchdog struct {
	logger      *zap.Logger     `eddy:"-"`
	peers       *exchange.Peers `eddy:"-"`
	replication *replication    `eddy:"-"`
	timeout     time.Duration

	timerSet bool
	clock    int64  // the Lamport clock when the timer was set
	holding  []bool // by peer: it has been logged for holding up polls

	// Marking a peer as absent causes transfers, whose replies may be late too. To let a slow cluster fall silent, a
	// peer is marked again only after a further write, and the timeout backs off while marks follow one another.
	writes   int64   // number of writes by clients and peers, plus one for the start
	markedAt []int64 // by peer, the value of writes when it was last marked
	rounds   int     // number of timeouts since the last write at which a peer was marked

	writesBefore int64 // the value of writes when the timer was set
	unaudited    bool  // a peer has sent new data since the last audit
	busyPeriods  int   // number of times that writes have postponed the audit
}

// timerWatchdog fires when the peers have had time to reply.
type timerWatchdog struct{}

func (timerWatchdog) MessageType() string { return "kafka.timerWatchdog" }
func (timerWatchdog) ForBroker()          {}

func newWatchdog(config Config, logger *zap.Logger, p *exchange.Peers, r *replication) *watchdog {
	return &watchdog{
		logger:      logger,
		peers:       p,
		replication: r,
		timeout:     max(2*time.Second, 3*config.Retry),
		holding:     make([]bool, len(r.progress)),
		writes:      1,
		markedAt:    make([]int64, len(r.progress)),
	}
}

// watch sets the timer, unless it is pending.
func (w *watchdog) watch(c *mailbox.Context) {
	if !w.timerSet {
		w.timerSet = true
		w.clock = w.replication.offsets.clock
		w.writesBefore = w.writes
		c.After(w.timeout, timerWatchdog{})
	}
}

// expire handles a timerWatchdog.
func (w *watchdog) expire(c *mailbox.Context) {
	r := w.replication
	// A node that has heard from no peer yet is probably cut off itself. If it marked them all, each would later send
	// it the entries of all the others.
	cutOff := len(r.progress) > 1 && !slices.ContainsFunc(r.progress, func(p *progress) bool { return p.known })

	if !slices.Contains(w.markedAt, w.writes) {
		w.rounds = 0
	}
	rounds := w.rounds
	timeout := rtt.Backoff(w.timeout, max(rounds-1, 0), 8*w.timeout)

	waiting := false
	for i, p := range r.progress {
		since, awaited := w.peers.Awaited(i)
		suspect := !p.absent && awaited && w.markedAt[i] < w.writes
		if suspect && !cutOff && c.Elapsed()-since >= timeout {
			w.markedAt[i] = w.writes
			w.rounds = rounds + 1
			r.markAbsent(p)
			if !r.eagerPromises {
				w.logger.Warn("a peer does not reply, so sends to its keys fail until it is back",
					zap.String("peer", p.id))
			}
		}
		if suspect && !p.absent {
			waiting = true
		}

		if r.eagerPromises {
			w.checkPromise(p)
			if !w.holding[i] && p.received < r.offsets.clock {
				waiting = true
			}
		}
	}

	w.auditIfDue()
	w.timerSet = false
	if waiting || w.unaudited {
		w.watch(c)
	}
}

// maxBusyPeriods is the number of timeouts after which an audit starts although the writes have not paused.
const maxBusyPeriods = 15

// received records that a peer has sent a new entry or committed offset.
func (w *watchdog) received() {
	w.writes++
	w.unaudited = len(w.replication.progress) > 1
}

func (w *watchdog) auditIfDue() {
	switch {
	case !w.unaudited:
	case w.writes > w.writesBefore && w.busyPeriods < maxBusyPeriods:
		w.busyPeriods++
	default:
		w.unaudited = false
		w.busyPeriods = 0
		w.replication.audit()
	}
}

// checkPromise logs when a peer begins or ceases to hold up polls.
func (w *watchdog) checkPromise(p *progress) {
	holding := p.received < w.clock
	switch {
	case holding && !w.holding[p.peer]:
		w.logger.Warn("a peer holds up polls, which show nothing above its promise: restart or reconnect it, "+
			"or use --strategy raft, which needs only a majority",
			zap.String("peer", p.id), zap.Int64("promise", p.received))
	case !holding && w.holding[p.peer]:
		w.logger.Info("a peer no longer holds up polls", zap.String("peer", p.id))
	}
	w.holding[p.peer] = holding
}
