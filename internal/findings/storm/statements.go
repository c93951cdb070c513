package storm

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/workload/report"
)

// profile holds the samples of the statements that the nodes have executed in a phase.
type profile struct {
	byNode, byPosition map[string]int

	second    time.Duration // the start of the virtual second of the last sample
	current   float64       // number of statements in that second so far
	overspent int           // number of consecutive seconds before it that exceeded their allowance
	peak      float64       // the highest number of statements in an earlier second
	rises     int           // number of earlier seconds that clearly exceeded all seconds before them
}

// The rate of statements is extrapolated only if it keeps growing, because a constant rate may belong to a computation
// that soon ends. The step from an idle program to a busy one accounts for at most three rises.
const (
	overspentMin = 2
	risesMin     = 4   // including the current second
	riseFactor   = 1.1 // by which a second must exceed the peak
	usedMin      = 0.1 // fraction of the reserve that a run may use in any case
)

// rising reports whether the current second has clearly more statements than any earlier one. Small numbers vary too
// much to count.
func (p *profile) rising(allowed float64) bool { return p.current > max(riseFactor*p.peak, allowed/4) }

func (p *profile) growing(allowed float64) bool {
	return p.overspent >= overspentMin && p.rising(allowed) && p.rises+1 >= risesMin
}

func (p *profile) add(now time.Duration, node, position string, n int, allowed float64) {
	if p.byNode == nil {
		p.byNode = map[string]int{}
		p.byPosition = map[string]int{}
	}
	p.byNode[node] += n
	p.byPosition[position] += n

	if second := now.Truncate(time.Second); second != p.second {
		p.overspent++
		if second > p.second+time.Second || p.current <= allowed {
			p.overspent = 0
		}
		if p.rising(allowed) {
			p.rises++
		}
		p.second = second
		p.peak = max(p.peak, p.current)
		p.current = 0
	}
	p.current += float64(n)
}

// Computed accounts for n statements of a node's program, one of which was at the given source position, which is empty
// if it is unknown. Computed returns nil if the run may continue.
func (d *Detector) Computed(now time.Duration, node, position string, n int) *Storm {
	d.advance(now)

	// This bypasses spend, because statements are no reason to examine the messages.
	d.used[statements] += float64(n)
	d.excess[statements] += float64(n)
	p := &d.profile
	allowed := d.config.Factor * statementsPerSecond
	p.add(now, node, position, n, allowed)

	expected := d.excess[statements]
	growing := p.growing(allowed) && d.used[statements] >= usedMin*d.reserve[statements]
	if growing {
		expected += (p.current - allowed) * d.config.Remaining().Seconds()
	}
	if expected <= d.reserve[statements] {
		return nil
	}

	s := &Storm{Node: largest(p.byNode), Computes: true, Summary: "the nodes kept computing"}
	s.Text = fmt.Sprintf("the nodes executed about %s million statements %s",
		millions(d.used[statements]), span{d.began, now})
	if growing {
		s.Text += fmt.Sprintf(". The rate had kept rising, to %s million since %s",
			millions(p.current), report.Seconds(p.second))
	}
	if hot := largest(p.byPosition); hot != "" {
		s.Text += fmt.Sprintf(". The busiest line was %s, with %.0f %% of the sampled statements", hot,
			100*float64(p.byPosition[hot])/d.used[statements])
	}
	return s
}

func millions(n float64) string { return report.Grouped(int(n / 1e6)) }

// largest returns the key with the highest count. Among equal counts, it returns the lowest key.
func largest(counts map[string]int) string {
	return slices.MaxFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int { return counts[a] - counts[b] })
}
