package star

import (
	"time"

	"eddy/internal/servicekit/route"
)

// Command is an input to a [Link]: an instruction from the [Coordinator], or one of the link's timers.
type Command interface{ apply(*Link) }

// Report is a message from a [Link] to the [Coordinator].
type Report string

const (
	// leafBehind means that the peer is a leaf that is missing values, so the hub must schedule a batch.
	leafBehind Report = "leaf is behind"
	// peerSilent means that the peer has not replied to a ping.
	peerSilent Report = "peer is silent"
)

// role is the position of a link's peer in the tree, relative to this node.
type role uint8

const (
	peerIsNeither role = iota // the link carries only probes and acknowledgements
	peerIsHub                 // the peer is this node's parent
	peerIsLeaf                // the peer is a child of this node
)

// snapshot is the part of the coordinator's state that a link needs. Every instruction carries the current one, and a
// link acts on the differences from the previous one. Any instruction therefore makes up for earlier ones that the link
// has missed, except for their effect on timing.
type snapshot struct {
	items   []item `eddy:"-"` // the history; a prefix of an append-only slice
	role    role
	advert  route.Advert
	timing  route.Timing
	signals route.Signals
	inbound inbound       // what has arrived from the link's peer
	recent  []numbered    `eddy:"-"` // see [member]
	checks  int           `eddy:"-"` // number of check commands so far
	closes  time.Duration // when this node's current window closes
	window  time.Duration // the length of that window; 0 if no window is open
}

func (s snapshot) state() snapshot { return s }

// The commands that the coordinator sends to a link.
type (
	// received is a message from the peer, after the coordinator has learned its values.
	received struct {
		numbered
		snapshot
	}
	// update notifies a link that there are new values for the hub, or that the link's role has changed.
	update struct{ snapshot }
	// flush makes the link to a leaf send its batch.
	flush struct {
		acks bool // send a pending acknowledgement even if there are no values
		snapshot
	}
	// check makes the link exchange version vectors with the peer, and report if there is no reply.
	check struct{ snapshot }
	// routing notifies a link that the router has a new probe or pong to send.
	routing struct{ snapshot }
)

// The timers of a link.
type (
	timerBatch   struct{} // fires when the batch for the hub is due
	timerRetry   struct{} // fires when an acknowledgement or a pong is overdue
	timerAck     struct{} // fires when a delayed acknowledgement must be sent by itself
	timerGap     struct{} // fires when missing values are considered lost rather than reordered
	timerSendAll struct{} // fires when a restarted hub has had time to collect the other nodes' own values
)
