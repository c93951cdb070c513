package star

import "time"

// Command is an input to a [Link]: an instruction from the [Coordinator], or one of the link's timers.
type Command interface{ apply(*Link) }

// Report is a message from a [Link] to the [Coordinator].
type Report string

const (
	// leafBehind means that the peer is a leaf that is missing values, so the hub must schedule a batch.
	leafBehind Report = "leaf is behind"
	// hubOverdue means that the peer is the hub and has not replied in time.
	hubOverdue Report = "hub is overdue"
)

// snapshot is the part of the coordinator's state that a link needs. Every instruction carries the current one, and a
// link gets an instruction whenever hub, moves, hubTrusted or isLeaf changes in a way that concerns it. The other
// fields may be out of date when a timer of the link fires, which only delays values until the next instruction.
type snapshot struct {
	items       []item        `eddy:"-"` // the history; a prefix of an append-only slice
	hub         int           // index of the node that this node uses as its hub
	moves       int64         // number of times the hub has changed
	hubTrusted  bool          // the hub is not suspected of having failed
	isLeaf      bool          // the link's peer is a leaf of this node
	pongTimeout time.Duration // how long to wait for the reply to a ping
	closes      time.Duration // when this node's current window closes
	window      time.Duration // the length of that window; 0 if no window is open
}

func (s snapshot) state() snapshot { return s }

// The commands that the coordinator sends to a link.
type (
	// received is a message from the peer, after the coordinator has learned its values.
	received struct {
		body      Body // the message, with its values removed
		restarted bool // this is the peer's first message since it restarted
		known     int  // the length of the history before the message
		joined    bool // the peer has just become a leaf of this node
		snapshot       // the last field, so that a truncated trace record still shows the body
	}
	// handshake makes the link exchange version vectors with the peer.
	handshake struct{ snapshot }
	// offer tells the link to the hub that there are new values.
	offer struct{ snapshot }
	// windowClosed tells the link to a leaf that its batch is due.
	windowClosed struct{ snapshot }
	// forwardLate tells the link to a leaf to send the values that just missed the last batch.
	forwardLate struct{ snapshot }
	// hubChanged tells a link that another peer has become the hub. The link only updates its snapshot.
	hubChanged struct{ snapshot }
	// joinHub tells the link that its peer is the new hub. If ownFirst is set, the link at first sends only values from
	// this node's clients.
	joinHub struct {
		snapshot
		ownFirst bool
	}
	// leaveHub makes the link tell its peer that it is no longer this node's hub.
	leaveHub struct{ snapshot }
	// probeHub makes the link ping the suspected hub, and retransmit the unacknowledged values.
	probeHub struct{ snapshot }
	// resumeHub tells the link that the suspected hub has replied.
	resumeHub struct{ snapshot }
	// seekHub makes the link ping its peer as a candidate for the new hub. The ping reports that the old hub is
	// unresponsive.
	seekHub struct{ snapshot }
	// inviteLeaf is like seekHub, but only if the link has not completed a handshake with the peer.
	inviteLeaf struct{ snapshot }
	// pingCandidate makes the link ping a peer that would be a better hub, unless it did so less than minGap ago.
	pingCandidate struct {
		snapshot
		minGap time.Duration
	}
)

// The timers of a link.
type (
	timerBatch   struct{} // fires when the batch for the hub is due
	timerRetry   struct{} // fires when an acknowledgement or the reply to a handshake is overdue
	timerAck     struct{} // fires when a delayed acknowledgement must be sent by itself
	timerGap     struct{} // fires when missing values are considered lost rather than reordered
	timerSendAll struct{} // fires when the new hub has had time to collect the other nodes' own values
)
