//go:build check

package overload

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/cluster/network"
	texts "eddy/internal/logformat/overload"
	"eddy/testbench"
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
	limited  int               // number of requests that a window has rejected
}

type requestID struct {
	client string
	msgID  int64
}

type request struct {
	client, node, typ       string
	sent, received, replied time.Duration
	hasReply                bool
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
			r.all = append(r.all, request{client: m.Src, node: m.Dest, typ: body.Type, sent: at})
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
	switch q.replied, q.hasReply = at, true; {
	case at-q.sent > r.timeout:
		if q.received-q.sent <= maxHiddenDelay {
			r.late++
		}
	case body.Type != "error" || code >= 20:
		q.outcome = served
	case code == 11:
		q.outcome = rejected
		text, _, _ = wire.Member(m.Body, "text")
		if cause, _ := texts.FindRejection(text); cause.Type != "" {
			r.limited++
		}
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

// summary describes the requests that were served.
type summary struct {
	served int
	median time.Duration
}

func (s summary) String() string {
	return fmt.Sprintf("%d served in %v", s.served, s.median.Round(time.Millisecond))
}

// summary describes the requests that were sent in a span of time.
func (r *requests) summary(from, to time.Duration) summary {
	var latencies []time.Duration
	for _, q := range r.all {
		if q.outcome == served && from <= q.sent && q.sent < to {
			latencies = append(latencies, q.replied-q.sent)
		}
	}
	if slices.Sort(latencies); len(latencies) == 0 {
		return summary{}
	}
	return summary{len(latencies), latencies[len(latencies)/2]}
}

// expectReplies checks that the selected requests have a reply, which came in time unless the network had delayed them.
func (r *requests) expectReplies(t *testing.T, selects func(request) bool) {
	t.Helper()
	var missed []request
	for _, q := range r.all {
		if selects(q) && (!q.hasReply || q.replied > max(q.sent, q.received-maxHiddenDelay)+r.timeout) {
			missed = append(missed, q)
		}
	}
	if len(missed) > 0 {
		q := missed[0]
		t.Errorf("%d requests have no reply in time, first a %s to %s at %v (reply at %v)", len(missed), q.typ, q.node, q.sent, q.replied)
	}
}

func requestsWithin(timeout time.Duration) *requests {
	return &requests{timeout: timeout, open: make(map[requestID]int), inFlight: make(map[int64]int)}
}

func newRequests(o *testbench.Options) *requests {
	if timeout := o.Workloads[0].Timeout; timeout != nil {
		return requestsWithin(timeout(o.LatencyMs))
	}
	return requestsWithin(o.ClientTimeout)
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
