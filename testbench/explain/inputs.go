package explain

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/report"
)

// input is a number that a store or a node returned to a node.
type input struct {
	from  string
	key   string // the key that was read, if from is a store
	value *big.Int
	// source is the read of a store that returned the same number to from, after the request and before its reply.
	source *input
	// passedOn is set if this read is the source of another node's input.
	passedOn bool
}

func (in *input) String() string {
	switch {
	case in.key != "":
		return fmt.Sprintf("%s from key %s of %s", in.value, report.Clip(in.key), in.from)
	case in.source != nil:
		return fmt.Sprintf("%s from %s (which had just read that from key %s of %s)", in.value, in.from,
			report.Clip(in.source.key), in.source.from)
	}
	return fmt.Sprintf("%s from %s", in.value, in.from)
}

// inputsMax is the largest number of inputs that an explanation lists.
const inputsMax = 6

// withInputs adds the numbers that a node collected for a wrong sum to an explanation that does not already account for
// the whole error. It lists them only if they add up to the wrong sum or to the right one. In the first case, the fault
// lies in what the node collected, and in the second, in what it did with them.
func (d *diagnosis) withInputs(cause *claim.Claim, text string) string {
	sum := d.Symptom.Sum
	if sum == nil || len(d.requests) == 0 || d.requests[0].reply == "" || d.Run.Sampled > 0 {
		return text
	}
	if cause != nil && cause.Mechanism != "" && (cause.Mechanism != claim.Miscounted || sum.Fit(cause.Effect) == claim.Exactly) {
		return text
	}
	x := &d.requests[0]
	inputs, err := inputsOf(d.Run, x)
	if err != nil {
		d.warn(err)
	}
	if len(inputs) == 0 || len(inputs) > inputsMax {
		return text
	}
	total, names := new(big.Int), make([]string, len(inputs))
	terms := 0 // A zero adds up with anything, so it may be a flag or a version.
	for i := range inputs {
		total.Add(total, inputs[i].value)
		names[i] = inputs[i].String()
		if inputs[i].value.Sign() != 0 {
			terms++
		}
	}
	sentence := fmt.Sprintf(" While that read was open, %s asked for and received %s.", x.node, listed(names))
	switch {
	case sum.Possible(total):
		sentence += fmt.Sprintf(" A result of %s would have been right.", total)
		text = strings.Replace(text, undetermined, "", 1)
	case total.Cmp(sum.Got) == 0 && terms > 1:
		sentence += " These add up to its result."
	default:
		return text
	}
	return strings.Replace(text, d.failure, d.failure+sentence, 1)
}

// inputsOf returns the numbers in the replies that a node received while the request x was open, to requests that it
// sent in that time. A number is the integer in a reply's field "value". Reads that the node made in order to answer
// another node are left out.
func inputsOf(run *trace.Run, x *request) ([]input, error) {
	c := collection{asked: make(map[requestID]question), inFlight: make(map[int64]input), received: make(map[string][]input)}
	begun, own := false, -1 // own is the number of inputs that the node had when it replied
	err := run.EachMessage(func(m *trace.Message) error {
		switch sent := m.Kind == trace.MessageSent; {
		case m.At > x.replied+lastOutputDelay: // Until then, the node may still pass a number on.
			return errEnough
		case wire.IsClient(m.Src):
			begun = begun || sent && m.At == x.sent && m.Name() == x.name
		case !begun:
		case wire.IsClient(m.Dest):
			if own < 0 && sent && m.Src == x.node && m.At >= x.replied {
				own = len(c.received[x.node])
			}
		case sent:
			c.sent(m)
		case m.Kind == trace.MessageReceived:
			if in, found := c.inFlight[m.ID]; found {
				c.received[m.Dest] = append(c.received[m.Dest], in)
			}
		}
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) {
		return nil, err
	}
	return slices.DeleteFunc(c.received[x.node][:max(own, 0)], func(in input) bool { return in.passedOn }), nil
}

// collection follows the requests of all nodes, and the numbers in the replies.
type collection struct {
	asked    map[requestID]question
	inFlight map[int64]input    // keyed by the ID of the reply in the network
	received map[string][]input // keyed by node
}

type requestID struct{ src, dest, msgID string }

type question struct {
	key   string // set for a read of a store
	known int    // the number of inputs that the receiver had when the question was sent
}

func (c *collection) sent(m *trace.Message) {
	q, isReply := c.asked[requestID{m.Dest, m.Src, string(jsontext.NonNull(m.Body, "in_reply_to"))}]
	if value, ok := integer(jsontext.Field(m.Body, "value")); ok && isReply {
		in := input{from: m.Src, key: q.key, value: value}
		since := c.received[m.Src][q.known:]
		if i := slices.IndexFunc(since, func(r input) bool { return r.key != "" && !r.passedOn && r.value.Cmp(value) == 0 }); i >= 0 {
			read := since[i]
			in.source, since[i].passedOn = &read, true
		}
		c.inFlight[m.ID] = in
	}
	if id := jsontext.NonNull(m.Body, "msg_id"); id != nil && !isReply {
		q := question{known: len(c.received[m.Dest])}
		if wire.IsService(m.Dest) && workload.ParseReply(m.Body).Type == "read" {
			q.key = string(jsontext.Field(m.Body, "key"))
		}
		c.asked[requestID{m.Src, m.Dest, string(id)}] = q
	}
}
