package exits

import (
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/carriers"
)

// Doubt is the first delivery of a value to a node that may have failed before it had kept the value.
type Doubt struct {
	At      time.Duration
	Message string // the name of the message
	Failure
}

// Failure says how a node has failed for good.
type Failure struct {
	Exit        *Exit         // its last exit, or nil if it has only stopped replying
	SilentSince time.Duration // when it began to leave requests unanswered, if it has not exited
}

// Doubts finds the values that a node is not known to have had when it exited or stopped replying, although they were
// delivered to it.
//
// Such a node has kept a value if it has sent it to anyone, or has replied to a request with it. If the message with
// the value was no request, it is enough that the node showed a sign of life some time later. Any other delivery is in
// doubt, unless it came when the node had certainly exited.
//
// The zero value has no doubts.
type Doubts struct {
	rule     *carriers.Rule
	failures map[string]Failure
	alive    map[string]time.Duration  // the last sign of life of each of those nodes
	inFlight map[int64]carrier         // keyed by the network's sequence number
	requests map[request][]string      // the values in the requests that have no reply yet
	oneWay   map[holding]time.Duration // the first delivery in a message that needs no reply
	doubts   map[holding]Doubt
	kept     map[holding]bool
}

type holding struct{ node, value string }

type request struct{ src, dest, msgID string }

// carrier is a message with values for a node that fails.
type carrier struct {
	request // its msgID is empty if the message needs no reply
	name    string
	values  []string
}

// InputDelayMax is how long before an exact exit a message may have arrived that is suspected of causing it. Python
// takes some tens of milliseconds to report an error and exit.
const InputDelayMax = 100 * time.Millisecond

// NewDoubts returns the doubts of a run with the given results of [List] and [Silent]. The caller must then pass it all
// messages in order.
func NewDoubts(exited []Exit, silent map[string]time.Duration, rule *carriers.Rule) *Doubts {
	d := &Doubts{
		rule:     rule,
		failures: make(map[string]Failure),
		alive:    make(map[string]time.Duration),
		inFlight: make(map[int64]carrier),
		requests: make(map[request][]string),
		oneWay:   make(map[holding]time.Duration),
		doubts:   make(map[holding]Doubt),
		kept:     make(map[holding]bool),
	}
	for node, since := range silent {
		d.failures[node] = Failure{SilentSince: since}
	}

	for _, exit := range exited {
		d.failures[exit.Node] = Failure{Exit: &exit}
		d.alive[exit.Node] = exit.At
		if !exit.Vague { // A vague time is a sign of life, but an exact one includes the time that the exit took.
			d.alive[exit.Node] -= InputDelayMax
		}
	}
	return d
}

// Sent records that a message was sent. id is its sequence number in the network.
func (d *Doubts) Sent(id int64, at time.Duration, src, dest, name string, body []byte) {
	_, senderFails := d.failures[src]
	_, receiverFails := d.failures[dest]
	if !senderFails && !receiverFails {
		return
	}
	if senderFails {
		d.alive[src] = max(d.alive[src], at)
	}

	c := carrier{src: src, dest: dest, name: name}
	d.rule.Each(body, func(number int, kind carriers.Kind) {
		value := d.rule.Values()[number]
		if senderFails && kind != carriers.Other {
			d.kept[holding{src, value}] = true
		}
		if receiverFails && kind == carriers.Usual && !d.kept[holding{dest, value}] {
			c.values = append(c.values, value)
		}
	})

	if replyTo := jsontext.NonNull(body, "in_reply_to"); replyTo != nil {
		original := request{dest, src, string(replyTo)}
		for _, value := range d.requests[original] {
			d.kept[holding{src, value}] = true
		}
		delete(d.requests, original)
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
	failure := d.failures[c.dest]
	hadExited := failure.Exit != nil && at-failure.Exit.skew() > failure.Exit.By
	if !hasValues || hadExited {
		return
	}

	if c.msgID != "" {
		d.requests[c.request] = c.values
	}
	for _, value := range c.values {
		key := holding{c.dest, value}
		if _, known := d.doubts[key]; !known {
			d.doubts[key] = Doubt{At: at, Message: c.name, Failure: failure}
		}
		if _, known := d.oneWay[key]; !known && c.msgID == "" {
			d.oneWay[key] = at
		}
	}
}

// handlingMax is how long a node may take to handle a message that needs no reply.
const handlingMax = 10 * time.Millisecond

// Of returns the doubt about a value on a node, and reports whether there is one.
func (d *Doubts) Of(node, value string) (Doubt, bool) {
	key := holding{node, value}
	doubt, found := d.doubts[key]
	delivered, isOneWay := d.oneWay[key]
	survived := isOneWay && delivered+handlingMax < d.alive[node]
	return doubt, found && !d.kept[key] && !survived
}
