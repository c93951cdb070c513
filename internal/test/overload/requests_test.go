//go:build check

package overload

import (
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/testbench"
	"eddy/testbench/cluster/network"
	"eddy/workload/history"
)

// requests is a recorder that follows the clients' requests.
type requests struct {
	testbench.Discard
	timeout  time.Duration
	all      []request
	open     map[requestID]int // indexes into all
	inFlight map[int64]int     // the same by the ID of the message, until the node has received it
	late     int               // number of replies that came after the timeout
}

type requestID struct {
	client string
	msgID  int64
}

type request struct {
	sent, received, replied time.Duration
	outcome                 outcome
}

type outcome uint8

const (
	lost     outcome = iota // there was no reply in time, or an indefinite error
	served                  // the reply is a result, which may be an error such as a failed precondition
	rejected                // the reply is error 11
)

func (r *requests) Sent(at time.Duration, m *network.Message) {
	if !m.InvolvesClient() {
		return
	}
	var decoder wire.Decoder
	body, _ := decoder.DecodeBody(m.Src, m.Dest, m.Body)
	if wire.IsClient(m.Src) {
		if body.Type != "init" {
			r.open[requestID{m.Src, body.MsgID}], r.inFlight[m.ID] = len(r.all), len(r.all)
			r.all = append(r.all, request{sent: at})
		}
		return
	}
	id := requestID{m.Dest, body.InReplyTo}
	i, found := r.open[id]
	if !found {
		return
	}
	delete(r.open, id)
	q := &r.all[i]
	text, _, _ := wire.Member(m.Body, "code")
	code, _ := strconv.Atoi(string(text))
	switch q.replied = at; {
	case at-q.sent > r.timeout:
		if q.received-q.sent <= maxHiddenDelay {
			r.late++
		}
	case body.Type != "error" || code >= 20:
		q.outcome = served
	case code == 11:
		q.outcome = rejected
	}
}

// maxHiddenDelay is how long a request may take to reach its node. It can wait behind a peer's message that is in flight,
// which the node cannot see.
const maxHiddenDelay = 50 * time.Millisecond

func (r *requests) Received(at time.Duration, m *network.Message) {
	if i, found := r.inFlight[m.ID]; found {
		r.all[i].received = at
		delete(r.inFlight, m.ID)
	}
}

// goodput returns the number of requests that were served per second in a span of time.
func (r *requests) goodput(from, to time.Duration) float64 {
	count := 0
	for _, q := range r.all {
		if q.outcome == served && from <= q.replied && q.replied < to {
			count++
		}
	}
	return float64(count) / (to - from).Seconds()
}

// offered returns the number of requests that were sent per second in a span of time, and the share that was served.
func (r *requests) offered(from, to time.Duration) (rate, shareServed float64) {
	count, good := 0, 0
	for _, q := range r.all {
		if from <= q.sent && q.sent < to {
			count++
			if q.outcome == served {
				good++
			}
		}
	}
	return float64(count) / (to - from).Seconds(), float64(good) / float64(max(count, 1))
}

func newRequests(o *testbench.Options) *requests {
	r := &requests{timeout: o.ClientTimeout, open: make(map[requestID]int), inFlight: make(map[int64]int)}
	if timeout := o.Workloads[0].Timeout; timeout != nil {
		r.timeout = timeout(o.LatencyMs)
	}
	return r
}

// operationCounter is a recorder that also counts the operations that begin in a span of time.
type operationCounter struct {
	*requests
	from, to time.Duration
	count    int
	isOver   bool
}

func (c *operationCounter) Op(op history.Op) {
	at := op.Time
	if c.isOver = at >= c.to; op.Type == history.Invoke && c.from <= at && !c.isOver {
		c.count++
	}
}
