package testbench

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/saturate"
	"eddy/internal/cluster"
	"eddy/workload"
	"eddy/workload/report"
)

// progress checks that every node serves requests again once the faults have ended.
//
// During the run it only observes the replies. If requests of some kind are still failing on a node at the end, the
// run is extended by an epilogue: the faults end, and new clients retry the most recently failed request until the
// node serves it or the time allowed for recovery runs out. These retries, called probes, do not appear in the
// history and are excluded from the run's metrics.
type progress struct {
	clock   Clock
	cluster *cluster.Cluster
	limit   time.Duration // how long to keep probing; 0 disables the check

	streams map[streamKey]*requestStream
	order   []*requestStream         // the streams, in the order of their first requests
	served  map[string]time.Duration // when each node last served a request

	stalled []*requestStream // streams whose probes have not been served yet
	since   time.Duration    // when the first probes were sent
}

type streamKey struct{ node, f string }

// requestStream tracks the requests of one kind that are sent to one node.
type requestStream struct {
	streamKey
	served time.Duration // when the node last served such a request; 0 if it never has

	// The remaining fields describe the requests that have failed since the last success.
	failed       time.Duration            // when the most recent failure occurred
	calmFailures int                      // number of failures while no fault was active
	request      func(msgID int64) []byte // builds the most recently failed request; nil if none has failed
	failure      workload.RPCError        // most recent error; its code is nil after a timeout
}

// calmFailuresMin applies to a node that still serves other kinds of requests. It is the number of consecutive
// requests of one kind that must fail, with no fault active, before that kind is probed.
const calmFailuresMin = 3

// These errors do not indicate a lack of progress. "unknown" includes codes from 1000 up, which are defined by
// the application.
var (
	servedErrors  = []string{"key-does-not-exist", "key-already-exists", "precondition-failed", "unknown"}
	ignoredErrors = []string{"not-supported", "malformed-request"}
)

// observe records the result of a request that was sent at the given time.
func (p *progress) observe(
	node, f string, request func(int64) []byte, sent time.Duration, r workload.Reply, gotReply bool,
) {
	if p.limit == 0 {
		return
	}

	s := p.streams[streamKey{node, f}]
	if s == nil {
		s = &requestStream{streamKey: streamKey{node, f}}
		p.streams[s.streamKey] = s
		p.order = append(p.order, s)
	}

	now := max(p.clock.Now(), 1)
	failure, served := failureOf(r, gotReply)
	switch {
	case served:
		*s = requestStream{streamKey: s.streamKey, served: now}
		p.served[node] = now
	case !slices.Contains(ignoredErrors, failure.Name()):
		s.failed = now
		s.request = request
		s.failure = failure
		if p.cluster.Silence.Calm(sent) {
			s.calmFailures++
		}
	}
}

// failureOf returns the error in reply r, if any, and reports whether the request counts as served.
func failureOf(r workload.Reply, gotReply bool) (failure workload.RPCError, served bool) {
	if !gotReply || r.Type != "error" {
		return failure, gotReply
	}
	failure = workload.ParseError(r)
	return failure, slices.Contains(servedErrors, failure.Name())
}

// begin selects the streams to probe in the epilogue, and reports whether there are any. It skips kinds of requests
// that no node has ever served, because the run's statistics already report them.
func (p *progress) begin() bool {
	everServed := make(map[string]bool)
	for _, s := range p.order {
		everServed[s.f] = everServed[s.f] || s.served > 0
	}

	for _, s := range p.order {
		if p.cluster.ByID[s.node].Retired {
			continue
		}
		keepsFailing := p.served[s.node] < s.failed || s.calmFailures >= calmFailuresMin
		if s.request != nil && everServed[s.f] && keepsFailing {
			p.stalled = append(p.stalled, s)
		}
	}
	return len(p.stalled) > 0
}

// The interval between probes doubles from probeGapMin up to probeGapMax. The maximum is deliberately not a round
// number: otherwise every probe would arrive at the same point in a node's periodic work, and could find a full
// mailbox each time.
const (
	probeGapMin = 100 * time.Millisecond
	probeGapMax = 1_983_700 * time.Microsecond
)

// probe retries the failed requests, and calls done when all of them have been served or the time limit has expired.
func (p *progress) probe(done func()) {
	p.since = p.clock.Now()
	var round func(gap time.Duration)
	round = func(gap time.Duration) {
		if p.cluster.Ending.Over {
			return
		}
		for _, s := range p.stalled {
			p.send(s, done)
		}
		if next := p.clock.Now() + gap; next < saturate.Add(p.since, p.limit) {
			p.clock.At(next, func() { round(min(2*gap, probeGapMax)) })
		}
	}

	round(probeGapMin)
	p.clock.At(saturate.Add(p.since, p.limit), done)
}

// send sends one probe. Its client stays open, so that a late reply is not a protocol violation.
func (p *progress) send(s *requestStream, done func()) {
	client := p.cluster.Clients.Add()
	client.Request(s.node, s.request, p.cluster.Silence.Timeout, func(r workload.Reply, gotReply bool) {
		failure, served := failureOf(r, gotReply)
		s.failure = failure
		if !served || p.cluster.Ending.Over {
			return
		}

		p.stalled = slices.DeleteFunc(p.stalled, func(other *requestStream) bool { return other == s })
		if len(p.stalled) == 0 {
			done()
		}
	})
}

// A Stall is a liveness failure: some nodes did not resume serving requests after the faults ended.
type Stall struct {
	Text   string   // a description without a final full stop; empty if all nodes made progress
	Silent []string // the nodes that did not even reply with an error
	Stack  []string // where the goroutines of the stalled nodes are blocked, if the engine reports it
}

// stall returns the result of the progress check. It ignores nodes that have exited or are down, because other
// findings cover them.
func (p *progress) stall() (stall Stall) {
	stalled := slices.DeleteFunc(slices.Clone(p.stalled), func(s *requestStream) bool {
		n := p.cluster.ByID[s.node]
		return n.Mute() || n.State != cluster.NodeUp
	})
	if len(stalled) == 0 || p.since == 0 || p.clock.Now() < saturate.Add(p.since, p.limit) {
		return stall
	}

	var nodes []string
	for _, s := range stalled {
		if !slices.Contains(nodes, s.node) {
			nodes = append(nodes, s.node)
		}
		if s.failure.Code == nil && !slices.Contains(stall.Silent, s.node) {
			stall.Silent = append(stall.Silent, s.node)
		}
	}

	first := slices.MinFunc(stalled, func(a, b *requestStream) int { return cmp.Compare(a.served, b.served) })
	what := jsontext.Abbreviate([]byte(first.f), 40) + " request"
	last := first.served
	servesOtherKinds := slices.ContainsFunc(p.order, func(s *requestStream) bool {
		return s.node == first.node && !slices.Contains(stalled, s)
	})
	if !servesOtherKinds {
		what = "request"
		last = p.served[first.node]
	}
	stall.Text = fmt.Sprintf("no %s succeeded on %s", what, first.node)
	if last > 0 {
		stall.Text += fmt.Sprintf(" after %.3f s", last.Seconds())
	}

	result := "no reply"
	if first.failure.Code != nil {
		result = first.failure.Error()
	}
	stall.Text += fmt.Sprintf(". Starting at %.3f s, with no fault active, "+
		"a client retried the last failed %s for %v, and finally got %s",
		p.since.Seconds(), jsontext.Abbreviate([]byte(first.f), 40), report.Brief(p.limit), result)

	others := slices.DeleteFunc(nodes, func(node string) bool { return node == first.node })
	if len(others) > 0 {
		slices.Sort(others)
		stall.Text += ". Requests also kept failing on " + firstFew(others)
	}
	return stall
}

// finish ends a run whose operations are complete. If requests are still failing, it runs an epilogue first; see
// [progress]. The epilogue is skipped if a node has already made the run invalid.
func (c *Runner) finish() {
	if !c.progress.begin() || c.nodesFailed() {
		c.end()
		return
	}

	measured := c.measure()
	c.measured = &measured
	c.phase = phaseProbe
	c.cluster.Inspector.AllowLateReplies()

	c.clock.At(c.clock.Now()+extensionDelay, func() {
		c.extend()
		if c.phase == phaseOver || c.nodesFailed() {
			c.end()
			return
		}
		c.phase = phaseHeal
		c.step()
	})
}

// Probing reports whether the run's operations are complete and the test bench is only retrying failed requests to
// see whether the nodes recover.
func (c *Runner) Probing() bool { return c.measured != nil }
