package admission

import (
	"slices"
	"time"

	"eddy/actor/node/wire"
)

// Message is a message in the controller.
type Message struct {
	wire.Message
	Line  []byte        // the line that contains the message; may be nil
	Route *Route        // nil if the node has no route for it
	Read  time.Duration // when the node read it

	// The controller sets these fields.
	Since  time.Duration // the time from which its sender's timeout is counted
	Ticket Ticket        // must be passed to [Controller.Replied] unless it is zero
	serial uint64        // the position of the message in the input
}

// messageOverhead is the approximate memory that a waiting message takes apart from its text.
const messageOverhead = 176

func (m *Message) size() int { return max(len(m.Line), len(m.Body)) + messageOverhead }

// fifo is a queue of messages in a ring buffer whose size is a power of two.
type fifo struct {
	ring         []Message
	head, length int
}

const (
	minRing     = 8
	maxIdleRing = 1024 // the ring of an empty fifo is released if it is larger
)

func (q *fifo) first() *Message { return &q.ring[q.head] }

func (q *fifo) push(m *Message) {
	if q.length == len(q.ring) {
		// The ring doubles, and its messages move to the front in their order.
		q.ring = slices.Concat(q.ring[q.head:], q.ring[:q.head], make([]Message, max(q.length, minRing)))
		q.ring = q.ring[:max(2*q.length, minRing)]
		q.head = 0
	}

	q.ring[(q.head+q.length)&(len(q.ring)-1)] = *m
	q.length++
}

// pop moves the first message to m.
func (q *fifo) pop(m *Message) {
	*m = q.ring[q.head]
	q.ring[q.head] = Message{} // The ring must not retain the message's line.
	q.head = (q.head + 1) & (len(q.ring) - 1)
	q.length--

	if q.length == 0 && len(q.ring) > maxIdleRing {
		*q = fifo{}
	}
}

// lane is a queue whose messages are admitted in order.
type lane struct {
	overdue fifo // messages that have waited too long but cannot be rejected; they precede the others
	waiting fifo
	bytes   int
	guests  int // the number of messages of other types, which follow earlier ones from their senders

	servedAt  uint64 // the value of Controller.serial when a waiting message was last admitted
	cause     Cause  // what has most recently held up the first message
	rejecting bool   // a request has been rejected since the lane was last empty
}

func (l *lane) isEmpty() bool { return l.overdue.length+l.waiting.length == 0 }

// front returns the part of a lane that holds its first message.
func (l *lane) front() *fifo {
	if l.overdue.length > 0 {
		return &l.overdue
	}
	return &l.waiting
}

func (l *lane) first() *Message { return l.front().first() }
