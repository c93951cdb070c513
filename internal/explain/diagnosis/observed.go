package diagnosis

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// This file has the facts that are printed if no rule finds a cause. Each function returns sentences, or "".

// callsShown and nodesShown limit the length of those sentences.
const (
	callsShown = 4
	nodesShown = 5
)

// lastCalls describes the calls during the last request that shows the symptom, if it got a reply.
func (d *diagnosis) lastCalls() string {
	if len(d.requests) == 0 {
		return ""
	}

	x := &d.requests[len(d.requests)-1]
	if x.reply == "" || x.overloaded {
		return ""
	}
	return d.calls(claim.Span{Node: x.replier(), From: x.sent, Until: x.replied})
}

// calls lists the last requests that a node sent to nodes and stores, and whose replies it received, while it handled
// a client's request. They may belong to other requests.
func (d *diagnosis) calls(open claim.Span) string {
	if open.Node == "" {
		return ""
	}

	requests := make(map[string]string) // keyed by receiver and msg_id
	replies := make(map[int64]string)   // keyed by network ID
	var all []string
	for m := range d.Messages(open.From, open.Until) {
		switch {
		case wire.IsClient(m.Src) || wire.IsClient(m.Dest):
		case m.Kind == trace.MessageReceived && replies[m.ID] != "":
			all = append(all, replies[m.ID]+" at "+report.Seconds(m.At))
		case m.Kind != trace.MessageSent:
		case m.Dest == open.Node && jsontext.NonNull(m.Body, "in_reply_to") != nil:
			if request := requests[m.Src+"/"+string(jsontext.Field(m.Body, "in_reply_to"))]; request != "" {
				replies[m.ID] = fmt.Sprintf("sent %s to %s and received %s", request, m.Src, quoted(m.Body))
			}
		case m.Src == open.Node:
			requests[m.Dest+"/"+string(jsontext.Field(m.Body, "msg_id"))] = quoted(m.Body)
		}
	}

	if !d.Covers(open.Until) || len(all) == 0 {
		return ""
	}

	if earlier := len(all) - callsShown; earlier > 0 {
		all = append([]string{"completed " + report.Plural(earlier, "earlier call", "earlier calls")}, all[earlier:]...)
	}
	return fmt.Sprintf(" While the request that it answered at %s was open, %s %s.",
		report.Seconds(open.Until), open.Node, strings.Join(all, "; "))
}

// totals summarises the adds that each node acknowledged, or the IDs that it returned.
func (d *diagnosis) totals() string {
	if d.witness == nil {
		return ""
	}
	if d.Symptom.Sum == nil && !d.isDuplicate() {
		return ""
	}

	values := make(map[string][]string) // keyed by node
	for _, op := range d.History {
		if op.Type == history.OK && (op.F == "add" || op.F == "generate") {
			node := d.NodeOf(op.Process)
			values[node] = append(values[node], string(op.Value))
		}
	}

	describe := describeAdds
	if d.isDuplicate() {
		describe = describeIDs
	}
	var parts []string
	for _, node := range slices.SortedFunc(maps.Keys(values), trace.CompareNames) {
		parts = append(parts, node+" "+describe(values[node]))
	}
	if len(parts) == 0 {
		return ""
	}

	if more := len(parts) - nodesShown; more > 0 {
		parts = append(parts[:nodesShown], report.Plural(more, "other node is", "other nodes are")+" not listed")
	}
	return " In the whole run, " + strings.Join(parts, "; ") + "."
}

func describeAdds(deltas []string) string {
	total := new(big.Int)
	for _, text := range deltas {
		if delta, ok := integer([]byte(text)); ok {
			total.Add(total, delta)
		}
	}
	return fmt.Sprintf("acknowledged %s of %s in total", report.Plural(len(deltas), "add", "adds"), total)
}

func describeIDs(ids []string) string {
	different := len(slices.Compact(slices.Sorted(slices.Values(ids))))
	return fmt.Sprintf("returned %s (%s distinct)", report.Plural(len(ids), "ID", "IDs"), report.Grouped(different))
}

// losses counts the messages that the network lost before a wrong sum was returned.
func (d *diagnosis) losses() string {
	if d.Symptom.Sum == nil {
		return ""
	}

	var last trace.Message
	count := 0
	for m := range d.Messages(0, d.Symptom.At) {
		if m.Kind == trace.MessageLost {
			count++
			last = *m
		}
	}

	if !d.Covers(d.Symptom.At) || count == 0 {
		return ""
	}
	return fmt.Sprintf(" Before the wrong read, the network lost %s, the last from %s to %s at %s.",
		report.Plural(count, "message", "messages"), last.Src, last.Dest, report.Seconds(last.At))
}
