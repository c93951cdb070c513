package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/faults"
	"eddy/internal/model"
	"eddy/testbench/explain/internal/spread"
	"eddy/trace"
	"eddy/workload/report"
)

// arrivals returns the first arrival of the value in each incarnation of each node, and the message that brought it,
// which is nil if there is none.
func (v *ValueTrace) arrivals() (all []spread.Arrival, by []*Transfer) {
	last := make(map[string]time.Duration)
	for _, a := range v.Learned {
		before, again := last[a.Node]
		restarted := slices.ContainsFunc(v.starts[a.Node], func(at time.Duration) bool { return before < at && at <= a.At })
		if again && !restarted {
			continue
		}
		var brought *Transfer
		origin := v.causes.Origin([]byte(a.Cause))
		for i := range v.Transfers {
			t := &v.Transfers[i]
			if t.Dest != a.Node || !t.Delivered {
				continue
			}
			if t.Name != "" && t.Name == origin {
				brought = t
				break
			}
			if t.Received <= a.At && (brought == nil || t.Received > brought.Received) {
				brought = t
			}
		}
		// Without a record, only a message after a restart shows that a node has received the value again.
		if recorded := v.hasStates && a.Clock > 0; again && !recorded && (brought == nil || brought.Received != a.At) {
			continue
		}
		arrival := spread.Arrival{Node: a.Node, At: a.At}
		if brought != nil {
			arrival.From = brought.Src
		}
		all, by, last[a.Node] = append(all, arrival), append(by, brought), a.At
	}
	return all, by
}

// addDelay adds to the conclusion how long the value took to reach the last node, in parts that add up to the total. It
// marks the messages on the path to that node, and those that were lost on it, as essential.
func (s *Timeline) addDelay(v *ValueTrace) error {
	all, by := v.arrivals()
	if len(all) < 2 || v.unlearned {
		return nil
	}
	path, m := spread.Path(all), v.model
	defer s.addRepeated(all, m.Faults)
	if len(path) < 2 {
		return nil
	}
	first, last := all[0], all[path[len(path)-1]]
	total := last.At - first.At
	part := func(from, until time.Duration) time.Duration { return spread.Part(from, until, first.At, total) }
	var holds []Hold
	var unexplained []string
	var inPipes, flight, inNodes time.Duration
	var inFlight faults.List
	s.onPath = map[string]bool{first.Node: true}
	s.pathLinks = make(map[linkEnds]time.Duration)
	for hop, i := range path[1:] {
		from, to, t := all[path[hop]], all[i], by[i]
		if s.onPath[to.Node] = true; t == nil || t.Src != from.Node {
			unexplained = append(unexplained, fmt.Sprintf("%s%s passed until %s had it; no message between nodes shows how%s",
				v.atMost(to), Short(part(from.At, to.At)), to.Node, meanwhile(spread.Faults(m, from.Node, to.Node, from.At, to.At, total))))
			continue
		}
		s.pathLinks[linkEnds{t.Src, t.Dest}] = to.At
		since := from.At
		for _, start := range v.starts[to.Node] { // An earlier incarnation may have received earlier copies.
			if start <= t.Sent {
				since = max(since, start)
			}
		}
		t = v.firstOnLink(t, since)
		sent := min(max(t.Sent, from.At), to.At) // The clocks of the journal and of a node can differ slightly.
		written := min(max(t.Written, from.At), sent)
		holds = append(holds, Hold{
			Node: t.Src, Actor: s.holder(v, t, from.At), To: t.Dest, From: from.At, Until: written,
			shown: part(from.At, written), copies: v.lostCopies(t, from.At),
			faults: new(spread.Faults(m, t.Src, t.Dest, from.At, written, total)),
		})
		inPipes += part(written, sent)
		received := to.At
		// A wait or a pause in the receiver must not look like the network's latency.
		if t.Delivered && (s.hasPauses() || to.At-t.Received >= holdMin) {
			received = min(max(t.Received, sent), to.At)
		}
		flight, inNodes = flight+part(sent, received), inNodes+part(received, to.At)
		inFlight = append(inFlight, m.Hindering(t.Src, t.Dest, sent+1, to.At-1).Where(func(f *faults.Fault) bool {
			return f.Kind != faults.Partition && f.Kind != faults.Loss // These lose a message, and never slow it.
		})...)
	}
	which := "the last node"
	if slices.ContainsFunc(v.Nodes, func(node string) bool { _, got := v.LearnedBy(node); return !got }) {
		which = "the last node that is known to have got it"
	}
	if total == 0 {
		s.conclude("%s had it at %s, and so had %s, %s.", first.Node, report.Seconds(first.At), last.Node, which)
		return nil
	}
	s.conclude("It took %s%s from %s at %s to reach %s, %s, at %s:", v.atMost(last), Short(part(first.At, last.At)), first.Node,
		report.Seconds(first.At), last.Node, which, report.Seconds(last.At))
	hops, held := len(holds), time.Duration(0)
	for _, h := range holds {
		held += h.shown
	}
	holds = longest(holds)
	err := describeHolds(m, holds)
	for i := range holds {
		s.conclude("  %s", holds[i].String())
		held -= holds[i].shown
	}
	for _, text := range unexplained {
		s.conclude("  %s", text)
	}
	if held > 0 { // The parts must add up, however small they are.
		s.conclude("  %s passed in shorter waits before it was sent", Short(held))
	}
	if inPipes > 0 {
		s.conclude("  %s passed in the pipe from a node to the network", Short(inPipes))
	}
	during := meanwhile(inFlight)
	if flight > 0 {
		s.conclude("  %s passed in flight, over %s%s", Short(flight), report.Plural(hops, "hop", "hops"), during)
		during = ""
	}
	if s.hasPauses() {
		during = ", including the simulator's pauses" + during
	}
	if inNodes > 0 {
		s.conclude("  %s passed between its arrival at a node and the fact%s", Short(inNodes), during)
	}
	return err
}

// holder returns the actor that had the value from the beginning of a hold, and whose step led to the transfer. It
// searches backwards from the sending actor along the recorded causes. It returns "" if there is no such actor, or if
// the value moved on to another one during the hold.
func (s *Timeline) holder(v *ValueTrace, t *Transfer, since time.Duration) string {
	actors := []string{t.actor}
	for _, actor := range v.causes.Chain(t.cause) {
		actors = append(actors, actor)
	}
	for _, actor := range actors {
		if actor == "" || actor == model.RPC || actor == actorpath.Handlers { // These paths stand for many callers.
			continue
		}
		if s.reachedBefore(t.Src, actor, since+holdMin) {
			return actor
		}
		if s.reachedBefore(t.Src, actor, t.Written-holdMin) {
			break
		}
	}
	return ""
}

// paceType is the type of a ticker's messages. A request may start a ticker, but never gives it the value.
const paceType = "actor.Pace"

// reachedBefore reports whether a step shows that an actor or its mailbox had the value before the given time.
func (s *Timeline) reachedBefore(node, actor string, limit time.Duration) bool {
	return slices.ContainsFunc(s.Steps, func(step Step) bool {
		received := step.Actor == actor && step.Type != paceType
		sent := step.Actor == trace.Stdout && step.From == actor
		return step.Node == node && (received || sent) && step.At-step.Waited < limit
	})
}

// lostCopies counts the messages with the value that were lost on the link of t, from the given time until t was sent.
func (v *ValueTrace) lostCopies(t *Transfer, since time.Duration) (count int) {
	for _, other := range v.Transfers {
		if other.Src == t.Src && other.Dest == t.Dest && other.Lost != "" && since <= other.LostAt && other.LostAt <= t.Written {
			count++
		}
	}
	return count
}

// atMost returns the words that qualify the time until an arrival if only a reply to a client shows it.
func (v *ValueTrace) atMost(a spread.Arrival) string {
	isFirst := func(l Arrival) bool { return l.Node == a.Node && l.At == a.At }
	if i := slices.IndexFunc(v.Learned, isFirst); slices.Contains(v.replies, v.Learned[i]) {
		return "at most "
	}
	return ""
}

// addRepeated adds to the conclusion the last time that a node got the value again after a restart.
func (s *Timeline) addRepeated(all []spread.Arrival, injected faults.List) {
	for i, a := range slices.Backward(all) {
		for _, before := range slices.Backward(all[:i]) {
			if before.Node != a.Node {
				continue
			}
			s.conclude("%s had it at %s, and got it again%s at %s, after a restart%s.", a.Node, report.Seconds(before.At),
				strings.TrimSuffix(" from "+a.From, " from "), report.Seconds(a.At),
				meanwhile(injected.During(before.At, a.At).Where(func(f *faults.Fault) bool { return f.Kind == faults.Kill && f.Touches(a.Node) })))
			return
		}
	}
}

// longest returns the longest holds, in chronological order.
func longest(all []Hold) []Hold {
	all = slices.DeleteFunc(all, func(h Hold) bool { return h.Until-h.From < holdMin })
	slices.SortStableFunc(all, func(a, b Hold) int { return cmp.Compare(b.Until-b.From, a.Until-a.From) })
	all = all[:min(len(all), holdsShown)]
	slices.SortStableFunc(all, func(a, b Hold) int { return cmp.Compare(a.From, b.From) })
	return all
}

// isEssential reports whether a step is needed to understand the conclusion.
func (s *Timeline) isEssential(step *Step) bool {
	if s.onPath == nil || !isBetweenNodes(step) {
		return true
	}
	arrived, onPath := s.pathLinks[linkEnds{step.Node, step.Peer}]
	blamed := slices.ContainsFunc(s.Missing, func(c Cause) bool { return c.Src == step.Node && c.Dest == step.Peer })
	lostOnTheWay := step.Fate != "" && slices.Contains(s.lostTo, step.Peer)
	return step.Actor == trace.Stdout && (onPath && step.At <= arrived || blamed || lostOnTheWay)
}
