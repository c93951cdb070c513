package workload

import "slices"

// Client performs the operations of one client process, one at a time. It returns the requests to send and interprets
// the replies; an operation may need any number of requests, including none. A Client holds the state of its process
// and is discarded when the process terminates.
//
// If a Client has a method Configure(Options), the test bench calls it before the first operation.
type Client interface {
	// Invoke starts an operation.
	Invoke(inv Invocation) Step
	// Answered is called when the reply to the last request arrives. It returns the operation's next step.
	Answered(r Reply) Step
	// TimedOut is called when the last request received no reply in time.
	TimedOut() Step
}

// Step is the next step of an operation: either a request to send, or the operation's completion.
type Step struct {
	Request func(msgID int64) []byte // returns the request body; if nil, the operation is complete
	Done    Completion               // the result of the operation, if Request is nil
}

// Ask returns a step that sends a request. The msg_id is appended later, so body must be a JSON object without that
// field and without its closing brace, as in {"type":"read".
func Ask(body []byte) Step {
	return Step{Request: func(msgID int64) []byte {
		request := finishRequest(body, msgID)
		body = slices.Clip(body) // A later call must not overwrite this request, which may still be in flight.
		return request
	}}
}

// Client creates the client of a new process.
func (w *Workload) Client() Client {
	if w.NewClient != nil {
		return w.NewClient(w)
	}
	return &oneRequest{workload: w}
}

// oneRequest is the client of workloads whose operations are single calls.
type oneRequest struct {
	workload *Workload
	inv      Invocation
}

func (c *oneRequest) Invoke(inv Invocation) Step {
	c.inv = inv
	return Step{Request: func(msgID int64) []byte { return c.workload.Request(inv, msgID) }}
}

func (c *oneRequest) Answered(r Reply) Step { return Step{Done: c.workload.Complete(c.inv, r)} }
func (c *oneRequest) TimedOut() Step        { return Step{Done: c.workload.TimedOut(c.inv)} }
