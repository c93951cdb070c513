package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/critical"
	"eddy/trace"
	"eddy/workload/report"
)

// This file describes a request that an actor has stored and replied to later; see package critical.

// These limits keep the description of a path short. The JSON has everything.
const (
	holdLinesMax    = 2
	attemptKindsMax = 4
	lossesNamedMax  = 4
)

// pathOf returns the critical path of a client's request, or nil if id is not a request that a node has replied to.
func pathOf(m *model.Run, id string) (*critical.Path, error) {
	if !wire.IsClient(id) || m.Files().Untraced() || m.Files().Messages == "" {
		return nil, nil
	}
	if _, err := m.Requests(); err != nil { // This gives the requests the times that their clients saw.
		return nil, err
	}

	q := m.RequestNamed(id)
	if q == nil || q.Replied == model.Forever {
		return nil, nil
	}
	paths, _, err := critical.Find(m, []*model.Request{q})
	if err != nil {
		return nil, err
	}
	return paths[0], nil
}

// lostOnPath returns the IDs of the lost messages of the calls on a path.
func lostOnPath(attempts []critical.Attempt) map[string]bool {
	ids := make(map[string]bool)
	for _, a := range attempts {
		if a.OnPath {
			for _, lost := range a.Lost {
				ids[lost.ID] = true
			}
		}
	}
	return ids
}

// DescribeWaits returns the lines that say which actors have held a request, and which calls and messages failed in
// that time. With allCalls, they also have the successful calls on its path. If no actor has held the request, they
// have only the calls on its path that lost a message. The calls on the path come first, in the order of time. The
// others follow, starting with the one that was open for the most of the request's time.
func DescribeWaits(p *critical.Path, allCalls bool) (lines []string) {
	longest := slices.SortedStableFunc(slices.Values(p.Holds), func(a, b critical.Hold) int {
		return cmp.Compare(b.Until-b.From, a.Until-a.From)
	})
	for _, h := range longest[:min(len(longest), holdLinesMax)] {
		what := h.Message
		if what == p.Request.ID {
			what = "it"
		}
		lines = append(lines, fmt.Sprintf("%s %s held %s for %s", h.Node, h.Actor, what, Short(h.Until-h.From)))
	}

	groups := foldAttempts(p.Request, slices.DeleteFunc(slices.Clone(p.Attempts), func(a critical.Attempt) bool {
		if len(p.Holds) == 0 {
			return len(a.Lost) == 0
		}
		return !allCalls && !a.Failed()
	}))

	// If there are too many, those on the path matter most, and then the lost messages and the timeouts.
	slices.SortStableFunc(groups, func(a, b *attemptGroup) int {
		return cmp.Or(pathFirst(a, b), a.rank()-b.rank(), cmp.Compare(b.overlap, a.overlap))
	})
	shown := groups[:min(len(groups), attemptKindsMax)]
	slices.SortStableFunc(shown, func(a, b *attemptGroup) int {
		if a.OnPath && b.OnPath {
			return cmp.Compare(a.At, b.At)
		}
		return cmp.Or(pathFirst(a, b), cmp.Compare(b.overlap, a.overlap), cmp.Compare(a.At, b.At))
	})
	for _, group := range shown {
		lines = append(lines, group.lines()...)
	}

	if more := len(groups) - len(shown); more > 0 {
		lines = append(lines, "--json has "+report.Plural(more, "more kind", "more kinds")+" of call or lost message")
	}
	return lines
}

// attemptGroup stands for attempts that differ only in their times. It holds the first, with the losses of all.
type attemptGroup struct {
	critical.Attempt
	count   int
	last    time.Duration // the time at which the last one began
	overlap time.Duration // the longest time for which one of them and the request were both open
}

// pathFirst orders the groups on the path before the others.
func pathFirst(a, b *attemptGroup) int {
	switch {
	case a.OnPath == b.OnPath:
		return 0
	case a.OnPath:
		return -1
	}
	return 1
}

// foldAttempts groups the attempts during a request that have the same sender, receiver, type and outcome.
func foldAttempts(q *model.Request, all []critical.Attempt) (groups []*attemptGroup) {
	type kind struct {
		node, actor, typ, dest, outcome string
		isOnPath, hasLoss               bool
	}

	known := make(map[kind]*attemptGroup)
	for _, a := range all {
		key := kind{a.Node, a.Actor, a.Type, a.Dest, outcomeOf(&a), a.OnPath, len(a.Lost) > 0}
		group := known[key]
		if group == nil {
			group = &attemptGroup{Attempt: a}
			group.Lost = nil
			known[key] = group
			groups = append(groups, group)
		}

		group.count++
		group.last = a.At
		group.overlap = max(group.overlap, min(a.Until, q.Began+critical.Latency(q))-max(a.At, q.Began))
		group.Lost = append(group.Lost, a.Lost...)
	}
	return groups
}

// outcomeOf returns how a call ended, as a predicate. It returns "" for another message, or if the end is unknown.
func outcomeOf(a *critical.Attempt) string {
	switch {
	case a.TimedOut:
		return "timed out"
	case a.Error != "":
		return "got error " + report.Clip(a.Error)
	case a.Reply != "":
		return "got " + report.Clip(a.Reply)
	}
	return ""
}

// rank is lower for the groups that are more likely to explain a delay.
func (g *attemptGroup) rank() int {
	switch {
	case g.TimedOut || len(g.Lost) > 0:
		return 0
	case g.Failed():
		return 1
	}
	return 2
}

// lines describes the group, and then its lost messages.
func (g *attemptGroup) lines() []string {
	text := "meanwhile, "
	if g.OnPath {
		text = "on its path, "
	}

	sender := strings.TrimSpace(g.Node + " " + g.Actor)
	text += fmt.Sprintf("%s sent %s to %s at %s",
		sender, cmp.Or(report.Clip(g.Type), "a request"), report.Clip(g.Dest), report.Seconds(g.At))
	if outcome := outcomeOf(&g.Attempt); outcome != "" {
		text += ", which " + outcome + " after " + Short(g.Until-g.At)
	}
	if g.count > 1 {
		text += fmt.Sprintf(" (%s times until %s)", report.Grouped(g.count), report.Seconds(g.last))
	}

	if len(g.Lost) == 0 {
		return []string{text}
	}
	return []string{text + ":", "  " + lossWords(g.Lost)}
}

// lossWords names the first lost messages, and says why they were lost.
func lossWords(lost []critical.Loss) string {
	lost = slices.Compact(slices.Clone(lost)) // A store's replies to the copies of a request have the same ID.

	var names []string
	for _, l := range lost[:min(len(lost), lossesNamedMax)] {
		if l.IsReply {
			l.ID = "the reply " + l.ID
		}
		names = append(names, l.ID)
	}
	if more := len(lost) - len(names); more > 0 {
		names = append(names, report.Grouped(more)+" more")
	}

	why := trace.LossWords(lost[0].Why)
	if slices.ContainsFunc(lost, func(l critical.Loss) bool { return l.Why != lost[0].Why }) {
		why = "lost"
	}
	if len(lost) == 1 {
		return names[0] + " was " + why
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last] + " were " + why
}
