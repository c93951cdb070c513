package overview

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/histogram"
	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/alike"
	"eddy/trace"
	"eddy/workload/report"
)

// Requests describes the requests of one type that the nodes sent to one node or service. A request is a message that
// has a msg_id and is not a reply. Its latency is the time from its first transmission until the sender received the
// reply.
type Requests struct {
	Dest          string           `json:"dest"`
	Type          string           `json:"type"`
	Sent          int64            `json:"sent"`
	Retransmitted int64            `json:"retransmitted,omitempty"` // further copies of requests that had no reply yet
	Errors        map[string]int64 `json:"errors,omitempty"`        // number of error replies, by code
	Unanswered    int64            `json:"unanswered"`
	TimedOut      int64            `json:"timed_out,omitempty"` // the caller has recorded that it gave up
	Late          int64            `json:"late,omitempty"`      // the reply came after that
	P50           time.Duration    `json:"p50_ns"`
	P99           time.Duration    `json:"p99_ns"`
	Max           time.Duration    `json:"max_ns"`
}

// requestCounter pairs the requests of the nodes with their replies.
type requestCounter struct {
	groups   map[[2]string]*requestGroup // by destination and type
	pending  map[requestID]pendingRequest
	timedOut map[requestID]bool
	replied  []requestID // the pending requests whose replies have been sent, in that order
}

type requestGroup struct {
	Requests
	latency histogram.Histogram
}

type requestID struct{ src, dest, msgID string }

type pendingRequest struct {
	group   *requestGroup
	sent    time.Duration
	replied time.Duration // when the reply arrives; 0 until it is known
	body    uint32        // checksum, because some programs use the same msg_id for different requests
}

type reply struct {
	to   requestID
	code string // empty unless the reply is an error
}

func newRequestCounter() *requestCounter {
	return &requestCounter{
		groups:   make(map[[2]string]*requestGroup),
		pending:  make(map[requestID]pendingRequest),
		timedOut: make(map[requestID]bool),
	}
}

// addMessage adds a message between nodes from the network's journal, whose bodies are complete.
func (c *requestCounter) addMessage(m *model.Message) {
	if msgID := jsontext.NonNull(m.Body, "in_reply_to"); msgID == nil {
		c.addRequest(m.Src, m.Dest, m.Body, m.At)
	} else if m.Delivered {
		c.addReply(reply{requestID{m.Dest, m.Src, string(msgID)}, errorCode(m.Body)}, m.Ended)
	}
}

// addRecord adds a record of a node. It is for logs that come without the network's journal.
func (c *requestCounter) addRecord(e *trace.Record) {
	if !e.Crossing() || wire.IsClient(e.Src) || wire.IsClient(e.Dest) {
		return
	}

	body := e.BodyText()
	msgID := string(jsontext.NonNull(body, "in_reply_to"))
	if number, found := strings.CutPrefix(string(e.ID), e.Src+"/"+e.Node+"-"); found {
		msgID = number // The body may be truncated.
	}

	if e.Kind == trace.Receive && msgID != "" {
		c.addReply(reply{requestID{e.Node, e.Src, msgID}, errorCode(body)}, e.At)
	} else if e.Kind == trace.Send && msgID == "" {
		c.addRequest(e.Node, e.Dest, body, e.At)
	}
}

// addTimeout adds a call that has timed out. Its request is added earlier if that comes from the records,
// and later if it comes from the journal.
func (c *requestCounter) addTimeout(id requestID) {
	c.timedOut[id] = true
	if c.pending[id].group != nil {
		c.pending[id].group.TimedOut++
	}
}

func typeOf(body []byte) string { return strings.Trim(string(jsontext.Field(body, "type")), `"`) }

func errorCode(body []byte) string {
	if typeOf(body) != "error" {
		return ""
	}
	return cmp.Or(string(jsontext.NonNull(body, "code")), "unknown")
}

// addRequest counts a message as a request or a retransmission, unless it has no msg_id. It first forgets the requests
// whose replies have arrived.
func (c *requestCounter) addRequest(src, dest string, body []byte, at time.Duration) {
	for ; len(c.replied) > 0 && c.pending[c.replied[0]].replied <= at; c.replied = c.replied[1:] {
		if c.pending[c.replied[0]].replied != 0 {
			delete(c.pending, c.replied[0])
		}
	}

	msgID := jsontext.NonNull(body, "msg_id")
	if msgID == nil {
		return
	}

	key := [2]string{dest, typeOf(body)}
	g := c.groups[key]
	if g == nil {
		g = &requestGroup{Dest: key[0], Type: key[1]}
		c.groups[key] = g
	}

	id := requestID{src, dest, string(msgID)}
	checksum := crc32.ChecksumIEEE(body)
	earlier := c.pending[id]
	isSame := earlier.group == g && earlier.body == checksum
	awaitsReply := earlier.replied == 0 || at < earlier.replied
	if isSame && awaitsReply {
		g.Retransmitted++
		return
	}

	g.Sent++
	g.Unanswered++
	if c.timedOut[id] {
		g.TimedOut++
	}
	c.pending[id] = pendingRequest{group: g, sent: at, body: checksum}
}

// addReply counts the first reply to a pending request.
func (c *requestCounter) addReply(r reply, at time.Duration) {
	request, found := c.pending[r.to]
	if !found || request.replied != 0 {
		return
	}

	// The request stays, because it may be retransmitted while the reply is in flight.
	request.replied = max(at, 1)
	c.pending[r.to] = request
	c.replied = append(c.replied, r.to)

	g := request.group
	g.Unanswered--
	if c.timedOut[r.to] {
		g.Late++
	}
	g.latency.Add(at - request.sent)

	if r.code == "" {
		return
	}
	if g.Errors == nil {
		g.Errors = make(map[string]int64)
	}
	g.Errors[r.code]++
}

// summary returns the groups of requests. Those with errors or missing replies come first, and then the largest.
func (c *requestCounter) summary() (all []Requests) {
	for _, g := range c.groups {
		g.P50 = g.latency.Quantile(0.5)
		g.P99 = g.latency.Quantile(0.99)
		g.Max = g.latency.Max
		all = append(all, g.Requests)
	}

	slices.SortFunc(all, func(a, b Requests) int {
		return cmp.Or(
			cmp.Compare(b.failed(), a.failed()),
			cmp.Compare(b.Sent, a.Sent),
			trace.CompareNames(a.Dest, b.Dest),
			cmp.Compare(a.Type, b.Type),
		)
	})
	return all
}

func (r Requests) failed() int64 {
	n := r.Unanswered + r.Late
	for _, count := range r.Errors {
		n += count
	}
	return n
}

// isLike reports whether two groups of requests to different nodes can share a row.
func (r Requests) isLike(other Requests) bool {
	sameKind := r.Type == other.Type && areNodes(r.Dest, other.Dest)
	sameCounts := alike.Counts(r.Sent, other.Sent) && alike.Failures(r.Retransmitted, other.Retransmitted)
	sameLosses := alike.Failures(r.TimedOut, other.TimedOut) && alike.Failures(r.Unanswered, other.Unanswered)
	sameErrors := maps.EqualFunc(r.Errors, other.Errors, alike.Failures)
	sameLatency := r.hasReplies() == other.hasReplies() && alike.Times(r.P50, other.P50)
	return sameKind && sameCounts && sameLosses && sameErrors && sameLatency
}

func (r Requests) hasReplies() bool { return r.Unanswered < r.Sent }

func (s *Summary) requestTable(p *timeline.Printer) {
	if len(s.Requests) == 0 {
		return
	}

	groups, rest := firstGroups(s.Requests, Requests.isLike, 2*standOut)
	rows := [][]string{{"to", "type", "sent", "latency p50", "p99", "max", "timed out", "no reply", "errors"}}
	if s.repliesOmitted {
		rows[0][slices.Index(rows[0], "no reply")] = "reply not recorded"
	}
	for _, group := range groups {
		rows = append(rows, requestRow(group))
	}

	p.Line("")
	p.Line("Requests that the nodes sent")
	p.Table(rows)
	if rest > 0 {
		p.Line("  and %s; --json has all of them", report.Plural(rest, "more row", "more rows"))
	}
}

// requestRow returns the cells for some groups of requests that are alike.
func requestRow(group []Requests) []string {
	first := group[0]
	sent := rangeOf(group, grouped, func(r Requests) int64 { return r.Sent })
	if first.Retransmitted > 0 {
		sent += " + " + rangeOf(group, grouped, func(r Requests) int64 { return r.Retransmitted }) + " retransmitted"
	}

	latencies := []string{"-", "-", "-"}
	if first.hasReplies() {
		latencies = []string{
			rangeOf(group, timeline.Short, func(r Requests) time.Duration { return r.P50 }),
			rangeOf(group, timeline.Short, func(r Requests) time.Duration { return r.P99 }),
			rangeOf(group, timeline.Short, func(r Requests) time.Duration { return r.Max }),
		}
	}

	var codes []string
	for _, code := range slices.SortedFunc(maps.Keys(first.Errors), trace.CompareNames) {
		replies := rangeOf(group, grouped, func(r Requests) int64 { return r.Errors[code] })
		codes = append(codes, replies+" with code "+report.Clip(code))
	}

	outcomes := []string{
		rangeOf(group, count, func(r Requests) int64 { return r.TimedOut }),
		rangeOf(group, count, func(r Requests) int64 { return r.Unanswered }),
		cmp.Or(strings.Join(codes, ", "), "-"),
	}
	receivers := namesOf(group, func(r Requests) string { return r.Dest })
	return slices.Concat([]string{receivers, first.Type, sent}, latencies, outcomes)
}

// timeoutLines describes the calls to other nodes that timed out, if there are any.
func (s *Summary) timeoutLines() []string {
	var total, late int64
	var most Requests
	for _, r := range s.Requests {
		total += r.TimedOut
		late += r.Late
		if r.TimedOut > most.TimedOut {
			most = r
		}
	}
	if total == 0 {
		return nil
	}

	lines := []string{fmt.Sprintf("%s timed out, including %s of the %s of type %s to %s",
		report.Plural(int(total), "call", "calls"), grouped(most.TimedOut), grouped(most.Sent), most.Type, most.Dest)}
	if late > 0 {
		lines = append(lines, "  "+grouped(late)+" of them got a late reply")
	}
	return lines
}

// unansweredLines describes the requests without a reply, if there are any.
func (s *Summary) unansweredLines() []string {
	var total int64
	var most Requests
	for _, r := range s.Requests {
		total += r.Unanswered
		if r.Unanswered > most.Unanswered {
			most = r
		}
	}

	if total == 0 || s.repliesOmitted {
		return nil
	}
	return []string{fmt.Sprintf("no reply is recorded for %s of the nodes, including %s of type %s to %s",
		report.Plural(int(total), "request", "requests"), grouped(most.Unanswered), most.Type, most.Dest)}
}
