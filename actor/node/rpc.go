package node

import (
	"math"
	"reflect"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// Call is a request to another node or to a service.
type Call struct {
	Dest   string
	Type   string
	Fields any           // the request's body, such as a struct with JSON tags; see [Node.Send]
	Within time.Duration // timeout of the call; if zero, WithinDefault is used
	Retry  Retry
}

// WithinDefault is the timeout used if [Call.Within] or [KVOptions.Within] is zero.
const WithinDefault = time.Second

// Retry is the schedule for retransmitting a request that has no reply yet. The zero Retry sends the request once.
// Retry only requests that are idempotent, or that the receiver deduplicates by msg_id, which is the same in every
// attempt. An error reply ends the call, except for the one with which an exiting node fails its remaining requests.
type Retry struct {
	First  time.Duration // delay before the first retry; 0 disables retries
	Factor float64       // growth factor of the delay; if less than 1, a factor of 2 is used
	Max    time.Duration // maximum delay; 0 means unlimited
	Jitter float64       // random variation of each delay, as a fraction of it, up to 1
}

// DefaultRetry is a retry schedule that is suitable for a latency of about 100 ms between nodes.
var DefaultRetry = Retry{First: 500 * time.Millisecond, Factor: 2, Max: 4 * time.Second, Jitter: 0.2}

// RPC sends a request to another node or a service. The result is passed to wrap, and the returned message is delivered
// to the calling actor. The result is either the reply, decoded into an A, or one of these errors:
//
//   - an [*Error] if the reply is an error, with any code including 0;
//   - [actor.ErrTimeout] if no reply arrives in time, or the node's input has ended;
//   - a [*wire.FieldError] if the reply's fields cannot be decoded into an A;
//   - another error if the call has no destination, or its fields cannot be encoded. Nothing is sent then. The node
//     logs that as a panic, which fails a test, but the caller continues.
//
// Late replies, and replies from any node other than the destination, are dropped and counted.
//
// RPC encodes the fields immediately.
func RPC[M, A any](c *actor.Context[M], n *Node, call Call, wrap func(actor.Answer[A]) M) {
	n.checkBody(reflect.TypeFor[A]())
	sendRequest(c, n, n.newPendingCall(call), wrap)
}

// sendRequest passes a call to the request table, which enforces its timeout.
func sendRequest[M, A any](c *actor.Context[M], n *Node, call *pendingCall, wrap func(actor.Answer[A]) M) {
	n.rpc.call(call, actor.ToMessage(c, func(raw actor.Answer[wire.Raw]) M {
		answer := actor.Answer[A]{Err: raw.Err}
		if answer.Err == nil {
			answer.Err = n.unmarshalReply(raw.Value, &answer.Value)
		}
		return wrap(answer)
	}))
}

// requestTableGrace is how much longer than the call's timeout the caller waits for a result. The request table
// normally enforces the timeout, so this matters only if the table restarts and loses the call.
const requestTableGrace = time.Second

// pendingCall is a call that is waiting for its reply. The caller creates it, and then the request table owns it.
type pendingCall struct {
	dest   string
	steps  []step        // remaining steps, starting with the current one
	within time.Duration // timeout of the whole call
	retry  Retry
	err    error       // the reason why the call cannot be sent, or nil
	answer interface { // the actor.Reply that delivers the result to the caller
		Send(wire.Raw)
		Fail(error)
	}

	wait       time.Duration // the most recent retry delay, without jitter; reset for each step
	failsAt    time.Duration // deadline of the call, relative to the start of the executor
	retryTimer actor.Timer
	deadline   actor.Timer // fires at failsAt
}

// step is one request of a call that may consist of several. Each step is sent after the reply to the previous step has
// arrived. The last reply is the result of the call.
type step struct {
	typ    string
	fields wire.Encoded
}

// newPendingCall returns a call whose first step is the given request.
func (n *Node) newPendingCall(call Call) *pendingCall {
	p := &pendingCall{dest: call.Dest, within: call.Within, retry: call.Retry}
	if p.within <= 0 {
		p.within = WithinDefault
	}
	p.addStep(n, call.Type, call.Fields)
	return p
}

// addStep encodes the next request of the call. If that request cannot be sent, the whole call will fail.
func (p *pendingCall) addStep(n *Node, typ string, fields any) {
	n.checkFields(fields)

	next := step{typ: typ}
	err := n.isolate("call", typ, func() {
		if p.dest == "" {
			panic("node: call has no destination")
		}
		encoded, err := encodeBody(fields)
		if err != nil {
			panic("node: encode call of type " + typ + ": " + err.Error())
		}
		next.fields = encoded
	})
	if err != nil {
		p.err = err
	}
	p.steps = append(p.steps, next)
}

// nextRetryDelay returns the delay before the next retry, without jitter, or 0 if there are no retries.
func (p *pendingCall) nextRetryDelay() time.Duration {
	bound := p.within // The call would time out before a longer delay expires.
	if p.retry.Max > 0 {
		bound = min(bound, p.retry.Max)
	}

	switch {
	case p.retry.First <= 0:
		return 0
	case p.wait == 0:
		p.wait = min(p.retry.First, bound)
	default:
		factor := p.retry.Factor
		if !(factor >= 1) {
			factor = 2
		}
		p.wait = min(scale(p.wait, factor), bound)
	}
	return p.wait
}

// jittered applies the jitter to a delay. random is a number between 0 and 1.
func (p *pendingCall) jittered(delay time.Duration, random float64) time.Duration {
	jitter := min(max(p.retry.Jitter, 0), 1)
	return scale(delay, 1+jitter*(2*random-1))
}

// scale multiplies a duration without overflow.
func scale(d time.Duration, factor float64) time.Duration {
	if product := float64(d) * factor; product < math.MaxInt64 {
		return time.Duration(product)
	}
	return math.MaxInt64
}
