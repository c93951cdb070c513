package exits

import (
	"time"

	"eddy/internal/carriers"
	"eddy/internal/text/jsontext"
)

// Doubt is the first delivery of a value to a node that may have died before it had kept the value.
type Doubt struct {
	At      time.Duration
	Message string // the name of the message
	Exit    Exit
}

// Doubts finds the values that a node is not known to have had when it exited, although they were delivered to it.
//
// A node has kept a value if it has sent it to anyone, or has replied to a request with it. If the message with the
// value was no request, it is enough that the node was still running some time later. Any other delivery is in doubt,
// unless it came when the node had certainly exited.
//
// The zero value has no doubts.
type Doubts struct {
	rule     *carriers.Rule
	exits    map[string]Exit      // the last exit of each node
	inFlight map[int64]carrier    // keyed by the network's sequence number
	requests map[request][]string // the values in the requests that have no reply yet
	doubts   map[holding]Doubt
	kept     map[holding]bool
}

type holding struct{ node, value string }

type request struct{ src, dest, msgID string }

// carrier is a message with values for a node that exits.
type carrier struct {
	request // its msgID is empty if the message needs no reply
	name    string
	values  []string
}

// NewDoubts returns the doubts of a run with the given exits. The caller must then pass it all messages in order.
func NewDoubts(all []Exit, rule *carriers.Rule) *Doubts {
	d := &Doubts{
		rule:     rule,
		exits:    make(map[string]Exit),
		inFlight: make(map[int64]carrier),
		requests: make(map[request][]string),
		doubts:   make(map[holding]Doubt),
		kept:     make(map[holding]bool),
	}
	for _, exit := range all {
		d.exits[exit.Node] = exit
	}
	return d
}

// Sent records that a message was sent. id is its sequence number in the network.
func (d *Doubts) Sent(id int64, src, dest, name string, body []byte) {
	_, senderExits := d.exits[src]
	_, receiverExits := d.exits[dest]
	if !senderExits && !receiverExits {
		return
	}

	c := carrier{request: request{src: src, dest: dest}, name: name}
	d.rule.Each(body, func(number int, kind carriers.Kind) {
		value := d.rule.Values()[number]
		if senderExits && kind != carriers.Other {
			d.kept[holding{src, value}] = true
		}
		if receiverExits && kind == carriers.Usual && !d.kept[holding{dest, value}] {
			c.values = append(c.values, value)
		}
	})

	if replyTo := jsontext.NonNull(body, "in_reply_to"); replyTo != nil {
		answered := request{dest, src, string(replyTo)}
		for _, value := range d.requests[answered] {
			d.kept[holding{src, value}] = true
		}
		delete(d.requests, answered)
	} else {
		c.msgID = string(jsontext.NonNull(body, "msg_id"))
	}

	if len(c.values) > 0 {
		d.inFlight[id] = c
	}
}

// Delivered records that the network has delivered a message.
func (d *Doubts) Delivered(id int64, at time.Duration) {
	c, hasValues := d.inFlight[id]
	delete(d.inFlight, id)
	exit := d.exits[c.dest]
	if !hasValues || at-exit.skew() > exit.By {
		return
	}

	if c.msgID != "" {
		d.requests[c.request] = c.values
	}
	survived := c.msgID == "" && at+handlingMax < exit.At
	for _, value := range c.values {
		key := holding{c.dest, value}
		if survived {
			d.kept[key] = true
		} else if _, known := d.doubts[key]; !known {
			d.doubts[key] = Doubt{At: at, Message: c.name, Exit: exit}
		}
	}
}

// handlingMax is how long a node may take to handle a message that needs no reply.
const handlingMax = 10 * time.Millisecond

// Of returns the doubt about a value on a node, and reports whether there is one.
func (d *Doubts) Of(node, value string) (Doubt, bool) {
	key := holding{node, value}
	doubt, found := d.doubts[key]
	return doubt, found && !d.kept[key]
}
