package handover

import "time"

const (
	// requestInterval is the time after which a request for a confirmation is repeated.
	requestInterval = 200 * time.Millisecond
	// JointStopTimeout is how long nodes that stop together wait for each other's confirmations.
	JointStopTimeout = time.Second
)

// Ledger records the confirmations that a node receives during its own stop, and those that it owes to stopping peers.
//
// A stopping node brings a peer up to date, and then requests a confirmation of a version, which is a positive number
// that grows with the node's own writes. The peer replies once all that it has received is durable. If its disk fails,
// it stays silent, and the request is repeated. A link's acknowledgements cannot replace this exchange: they precede
// the write to the disk, and the peer may have been replaced since it sent them.
type Ledger struct {
	self    string
	ids     []string
	peers   map[string]*account
	version int64         // the version that must be confirmed; 0 before the stop
	since   time.Duration // when that version was set
}

// account is the state of one incarnation of a peer.
type account struct {
	incarnation int64
	nextRequest time.Duration // the earliest time for the next request
	confirmed   int64         // the highest version that the peer has confirmed
	transient   bool          // see [Ledger.Confirm]

	stopping bool // the peer has begun its own stop
	served   bool // this node has sent it a confirmation
}

// NewLedger returns the ledger of the node self. ids lists the nodes that can take its data, and may include self.
func NewLedger(self string, ids []string) *Ledger {
	return &Ledger{self: self, ids: ids, peers: make(map[string]*account)}
}

// account returns a peer's account. It is created on first use, because most nodes of a large cluster never meet.
func (l *Ledger) account(peer string) *account {
	if l.peers[peer] == nil {
		l.peers[peer] = new(account)
	}
	return l.peers[peer]
}

// Observe records the incarnation that has sent a message. The confirmation of another incarnation no longer counts.
func (l *Ledger) Observe(peer string, incarnation int64) {
	if a := l.account(peer); a.incarnation != incarnation {
		*a = account{incarnation: incarnation}
	}
}

// Require begins this node's stop, or continues it. From now on, only a confirmation of the given version counts.
func (l *Ledger) Require(version int64, now time.Duration) {
	if version == l.version {
		return
	}

	l.version = version
	l.since = now
	for _, id := range l.ids {
		if id != l.self {
			l.account(id).nextRequest = 0
		}
	}
}

// Begun reports whether [Ledger.Require] has been called.
func (l *Ledger) Begun() bool { return l.version != 0 }

// Request reports whether a request to a peer is due. If so, the caller must send it.
func (l *Ledger) Request(peer string, now time.Duration) bool {
	a := l.account(peer)
	if a.confirmed >= l.version || now < a.nextRequest {
		return false
	}
	a.nextRequest = now + requestInterval
	return true
}

// Expedite makes the next request to a peer due immediately.
func (l *Ledger) Expedite(peer string) { l.account(peer).nextRequest = 0 }

// Confirm records a peer's confirmation. It is transient if the peer is stopping too and has no disk. The node then
// stops waiting for that peer, but does not count its copy.
func (l *Ledger) Confirm(peer string, version int64, transient bool) {
	a := l.account(peer)
	a.confirmed = max(a.confirmed, version)
	a.transient = a.transient || transient
}

// MarkStopping records that a peer has begun its own stop.
func (l *Ledger) MarkStopping(peer string) { l.account(peer).stopping = true }

// Stopping reports whether a peer has begun its own stop.
func (l *Ledger) Stopping(peer string) bool { return l.account(peer).stopping }

// Serve handles a peer's request. It returns the callback for a sync of the journal, which calls confirm unless the
// sync has failed or the peer has restarted in the meantime.
func (l *Ledger) Serve(peer string, confirm func()) func(error) {
	a := l.account(peer)
	a.stopping = true
	a.served = false
	incarnation := a.incarnation

	return func(err error) {
		if err == nil && a.incarnation == incarnation {
			a.served = true
			confirm()
		}
	}
}

// Status returns the state of this node's stop. data describes all that the node holds, as in [Status.Remains]. The
// stop must have begun.
func (l *Ledger) Status(data string, now time.Duration) Status {
	waited := now - l.since
	inGrace := waited < Grace
	inJointStop := waited < JointStopTimeout

	status := Status{Remains: data, Futile: true}
	for _, a := range l.peers {
		confirmed := a.confirmed >= l.version
		if confirmed && !a.transient {
			status.Remains = ""
		}

		awaitsPeer := !confirmed && inGrace
		owesPeer := a.stopping && !a.served && inJointStop
		if awaitsPeer || owesPeer {
			status.Busy = true
		}

		mayStillConfirm := !confirmed && (!a.stopping || inJointStop)
		if mayStillConfirm {
			status.Futile = false
		}
	}
	return status
}
