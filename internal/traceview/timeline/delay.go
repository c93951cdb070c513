package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/spread"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// arrivals returns the first arrival of the value in each incarnation of each node, and the message that brought it,
// which is nil if there is none.
func (v *ValueTrace) arrivals() (all []spread.Arrival, by []*Transfer) {
	last := make(map[string]time.Duration)
	unsure := v.unsure()
	for i, a := range v.Learned {
		if i > 0 && unsure[a.Node] != model.KnownMissing {
			continue
		}

		before, again := last[a.Node]
		restarted := slices.ContainsFunc(v.starts[a.Node], func(at time.Duration) bool {
			return before < at && at <= a.At
		})
		if again && !restarted {
			continue
		}

		// Without a record, only a message after a restart shows that a node has received the value again.
		brought := v.bringer(a)
		isRecorded := v.hasStates && a.Clock > 0
		isDelivery := brought != nil && brought.Received == a.At
		if again && !isRecorded && !isDelivery {
			continue
		}

		arrival := spread.Arrival{Node: a.Node, At: a.At}
		if brought != nil {
			arrival.From = brought.Src
		}
		all = append(all, arrival)
		by = append(by, brought)
		last[a.Node] = a.At
	}
	return all, by
}

// bringer returns the transfer that caused an arrival, or else the last one that was delivered to its node until then.
// It returns nil if there is neither.
func (v *ValueTrace) bringer(a Arrival) (latest *Transfer) {
	origin := v.causes.Origin([]byte(a.Cause))
	for i := range v.Transfers {
		t := &v.Transfers[i]
		if t.Dest != a.Node || !t.Delivered {
			continue
		}

		if t.Name != "" && t.Name == origin {
			return t
		}
		if t.Received <= a.At && (latest == nil || t.Received > latest.Received) {
			latest = t
		}
	}
	return latest
}

// delay divides the time that a value took to reach the last node into parts that add up to the total.
type delay struct {
	first, last spread.Arrival

	holds       []Hold        // one for each hop whose message is known
	unexplained []string      // a line for each other hop
	inPipes     time.Duration // between a node's output and the network
	inFlight    time.Duration
	inNodes     time.Duration // between the delivery of a message and the fact about the value
	slowedBy    faults.List   // the faults that may have slowed the messages in flight
}

func (d *delay) total() time.Duration { return d.last.At - d.first.At }

// part returns the length of a period, rounded as a part of the total.
func (d *delay) part(from, until time.Duration) time.Duration {
	return spread.Part(from, until, d.first.At, d.total())
}

// addDelay adds to the conclusion how long the value took to reach the last node, in parts that add up to the total. It
// marks the messages on the path to that node, and those that were lost on it, as essential.
func (s *Timeline) addDelay(v *ValueTrace) error {
	all, by := v.arrivals()
	originIsKnown := v.omissions == "" || len(v.Requests) > 0
	if len(all) < 2 || v.unlearned || !originIsKnown {
		return nil
	}

	path := spread.Path(all)
	defer s.addRepeated(all, v.model.Faults())
	if len(path) < 2 {
		return nil
	}

	d := &delay{first: all[0], last: all[path[len(path)-1]]}
	s.onPath = map[string]bool{d.first.Node: true}
	s.pathLinks = make(map[linkEnds]time.Duration)
	for hop, i := range path[1:] {
		s.addHop(v, d, all[path[hop]], all[i], by[i])
	}
	return s.concludeDelay(v, d)
}

// addHop adds the time between two consecutive arrivals on the value's path to d. t is the message that brought the
// value to the second node, or nil.
func (s *Timeline) addHop(v *ValueTrace, d *delay, from, to spread.Arrival, t *Transfer) {
	m := v.model
	s.onPath[to.Node] = true
	if t == nil || t.Src != from.Node || v.isSampled(t) {
		during := spread.Faults(m, from.Node, to.Node, from.At, to.At, d.total())
		line := fmt.Sprintf("%s%s passed until %s had it; no message between nodes shows how%s",
			v.atMost(to), Short(d.part(from.At, to.At)), to.Node, meanwhile(during))
		d.unexplained = append(d.unexplained, line)
		return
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
	d.holds = append(d.holds, Hold{
		Node:   t.Src,
		Actor:  s.holder(v, t, from.At),
		To:     t.Dest,
		From:   from.At,
		Until:  written,
		shown:  d.part(from.At, written),
		copies: v.lostCopies(t, from.At),
		faults: new(spread.Faults(m, t.Src, t.Dest, from.At, written, d.total())),
	})

	// A wait or a pause in the receiver must not look like the network's latency.
	received := to.At
	if t.Delivered && (s.hasPauses() || to.At-t.Received >= holdMin) {
		received = min(max(t.Received, sent), to.At)
	}
	d.inPipes += d.part(written, sent)
	d.inFlight += d.part(sent, received)
	d.inNodes += d.part(received, to.At)

	slowing := m.Hindering(t.Src, t.Dest, sent+1, to.At-1).Where(func(f *faults.Fault) bool {
		return f.Kind != faults.Partition && f.Kind != faults.Loss // These lose a message, and never slow it.
	})
	d.slowedBy = append(d.slowedBy, slowing...)
}

// concludeDelay adds the total of a delay to the conclusion, and then its parts.
func (s *Timeline) concludeDelay(v *ValueTrace, d *delay) error {
	isMissing := func(node string) bool {
		_, got := v.LearnedBy(node)
		return !got || v.unsure()[node] != model.KnownMissing
	}
	which := "the last node"
	if slices.ContainsFunc(v.Nodes, isMissing) {
		which = "the last node that is known to have got it"
	}

	first, last := d.first, d.last
	if d.total() == 0 {
		s.conclude("%s had it at %s, and so had %s, %s.", first.Node, report.Seconds(first.At), last.Node, which)
		return nil
	}
	s.conclude("It took %s%s from %s at %s to reach %s, %s, at %s:", v.atMost(last), Short(d.part(first.At, last.At)),
		first.Node, report.Seconds(first.At), last.Node, which, report.Seconds(last.At))

	hops := len(d.holds)
	var held time.Duration // the total of the holds that get no line of their own
	for _, h := range d.holds {
		held += h.shown
	}

	holds := longest(d.holds)
	err := describeHolds(v.model, holds)
	for i := range holds {
		s.conclude("  %s", holds[i].String())
		held -= holds[i].shown
	}

	for _, text := range d.unexplained {
		s.conclude("  %s", text)
	}
	if held > 0 { // The parts must add up, however small they are.
		s.conclude("  %s passed in shorter waits before it was sent", Short(held))
	}
	if d.inPipes > 0 {
		s.conclude("  %s passed in the pipe from a node to the network", Short(d.inPipes))
	}

	during := meanwhile(d.slowedBy)
	if d.inFlight > 0 {
		s.conclude("  %s passed in flight, over %s%s", Short(d.inFlight), report.Plural(hops, "hop", "hops"), during)
		during = ""
	}
	if s.hasPauses() {
		during = ", including the simulator's pauses" + during
	}
	if d.inNodes > 0 {
		s.conclude("  %s passed between its arrival at a node and the fact%s", Short(d.inNodes), during)
	}
	return err
}

// holder returns the actor that delayed the transfer t. That actor already had the value at the time since, when the
// node got it, and one of its handlers led to the transfer. The search goes backwards from the sending actor along the
// recorded causes. holder returns "" if there is no such actor, or if the value moved to another actor while it waited.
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
		onSameLink := other.Src == t.Src && other.Dest == t.Dest
		if onSameLink && other.Lost != "" && since <= other.LostAt && other.LostAt <= t.Written {
			count++
		}
	}
	return count
}

// atMost returns "at most " if only a reply to a client shows an arrival, so that its time is an upper bound.
// Otherwise it returns "".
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

			kills := injected.During(before.At, a.At).Where(func(f *faults.Fault) bool {
				return f.Kind == faults.Kill && f.Touches(a.Node)
			})
			from := strings.TrimSuffix(" from "+a.From, " from ")
			s.conclude("%s had it at %s, and got it again%s at %s, after a restart%s.",
				a.Node, report.Seconds(before.At), from, report.Seconds(a.At), meanwhile(kills))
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
	precedesArrival := onPath && step.At <= arrived
	blamed := slices.ContainsFunc(s.Missing, func(c Cause) bool { return c.Src == step.Node && c.Dest == step.Peer })
	lostOnTheWay := step.Fate != "" && slices.Contains(s.lostTo, step.Peer)
	return step.Actor == trace.Stdout && (precedesArrival || blamed || lostOnTheWay)
}
