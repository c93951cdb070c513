package storm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/workload/report"
)

// The messages of a phase are growing if each quarter of its time had growthFactor times as many as the one before.
// The second quarter must also have had 1/steepestGrowth of the last one's, which rules out a few separate bursts.
const (
	growthFactor   = 1.25
	steepestGrowth = 8
	markEvery      = 50 * time.Millisecond

	// growthFrom is the fraction of the reserve from which growth is extrapolated. The run then continues until its
	// messages have doubled, to confirm the growth and to find out what they are.
	growthFrom = 1.0 / 6

	copiesShownMin = 5 // fewer copies of a message are not worth mentioning
)

// growth follows the number of messages in a phase over time.
type growth struct {
	marks    []mark
	since    float64    // the number of messages when the growth first threatened the reserve; 0 if it does not now
	quarters [4]float64 // messages per second in each quarter of the phase, as of the last mark
}

// mark holds the number of messages that the phase had before a time.
type mark struct {
	at       time.Duration
	messages float64
}

// before returns the number of messages before a time. It interpolates between marks.
func (g *growth) before(t time.Duration) float64 {
	i, exact := slices.BinarySearchFunc(g.marks, t, func(m mark, t time.Duration) int { return cmp.Compare(m.at, t) })
	if exact || i == 0 {
		return g.marks[i].messages
	}

	prev := g.marks[i-1]
	next := g.marks[i]
	return prev.messages + (next.messages-prev.messages)*min(1, float64(t-prev.at)/float64(markEvery))
}

// outgrows reports whether the messages have kept growing so fast that they will use up the reserve before the
// operations end or, if timers send them, during the recovery. It is called for every message.
func (d *Detector) outgrows() bool {
	g := &d.growth
	used := d.used[messages]
	markedRecently := len(g.marks) > 0 && d.now < g.marks[len(g.marks)-1].at+markEvery
	if d.config.Loading == nil || markedRecently {
		return false
	}

	g.marks = append(g.marks, mark{d.now, used})
	loaded, recovering := d.expectedExcess()
	if used < growthFrom*d.reserve[messages] || max(loaded, recovering) <= d.reserve[messages] {
		g.since = 0
		return false
	}

	g.since = cmp.Or(g.since, used)
	if d.tally == nil {
		d.tally = newTally(d.now, &d.writes)
	}

	confirmed := used >= 2*g.since && d.tally.sent > 0
	sentByTimers := 2*d.tally.timed > d.tally.compared
	return confirmed && (loaded > d.reserve[messages] || sentByTimers)
}

// expectedExcess returns by how many messages the phase will have exceeded its allowance when the operations end, if
// their rate keeps rising linearly, and by how many the recovery would exceed its own at the final rate. It returns
// zeros if the rate has not been rising, or if a fault may explain the rise.
func (d *Detector) expectedExcess() (loaded, recovering float64) {
	g := &d.growth
	left := d.config.Loading().Seconds()
	quarter := (d.now - d.began) / 4
	if left <= 0 || quarter < markEvery || !d.isCalm(d.began) {
		return 0, 0
	}

	q := &g.quarters
	for i := range q {
		from := d.began + time.Duration(i)*quarter
		q[i] = (g.before(from+quarter) - g.before(from)) / quarter.Seconds()
		if i > 0 && q[i] < growthFactor*q[i-1] {
			return 0, 0
		}
	}
	if steepestGrowth*q[1] < q[3] {
		return 0, 0
	}

	slope := min(q[2]-q[1], q[3]-q[2]) / quarter.Seconds()
	allowed := (d.used[messages] - d.excess[messages]) / (d.now - d.began).Seconds()
	forTimers := d.config.Factor * max(1, d.config.Speed) * d.messagesPerSecond()
	loaded = d.excess[messages] + (q[3]-allowed)*left + slope*left*left/2
	recovering = (q[3] + slope*left - forTimers) * d.config.Recovery.Seconds()
	return loaded, recovering
}

// outgrown describes a phase for which outgrows has returned true.
func (d *Detector) outgrown() *Storm {
	t := d.tally
	q := &d.growth.quarters
	s := d.exhausted("the nodes and services sent each other "+d.phase.String(), messages)
	s.Text += fmt.Sprintf(". The total rate had kept rising, "+
		"from about %s messages per second in the first quarter of the phase to %s in the last",
		report.Grouped(int(q[0])), report.Grouped(int(q[3])))

	if c := t.mostCopied(); c != nil && c.count >= copiesShownMin && 2*t.copies > t.requests {
		s.Text += fmt.Sprintf(". Most requests since %s were copies of earlier ones: %s",
			report.Seconds(t.since), t.describe(c))
		s.Node = c.node()
		s.Summary = fmt.Sprintf("%s kept sending the same %s to %s", c.src, c.name(), c.dest)
	}
	return s
}

// mostCopied returns the request that has the most copies, or nil if there is none.
func (t *tally) mostCopied() *content {
	requests := slices.DeleteFunc(slices.Collect(maps.Values(t.contents)), func(c *content) bool { return c.isReply })
	if len(requests) == 0 {
		return nil
	}
	return slices.MaxFunc(requests, func(a, b *content) int { return cmp.Or(a.count-b.count, b.order-a.order) })
}
