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
	byNode, byPlace map[string]int

	second    time.Duration // the start of the virtual second of the last sample
	current   float64       // number of statements in that second so far
	overspent int           // number of consecutive seconds before it that exceeded their allowance
}

// overspentMin is the number of whole seconds for which a program must have exceeded its allowance before its rate is
// extrapolated. A single long computation says nothing about the rest of the run.
const overspentMin = 2

func (p *profile) add(now time.Duration, node, place string, n int, allowed float64) {
	if p.byNode == nil {
		p.byNode, p.byPlace = map[string]int{}, map[string]int{}
	}
	p.byNode[node] += n
	p.byPlace[place] += n
	if second := now.Truncate(time.Second); second != p.second {
		if p.overspent++; second > p.second+time.Second || p.current <= allowed {
			p.overspent = 0
		}
		p.second, p.current = second, 0
	}
	p.current += float64(n)
}

// Computed accounts for n statements of a node's program, one of which was at the given place. The place is empty if
// it is unknown. Computed returns nil if the run may continue.
func (d *Detector) Computed(now time.Duration, node, place string, n int) *Storm {
	d.advance(now)
	// This bypasses spend, because statements are no reason to examine the messages.
	d.used[statements] += float64(n)
	d.excess[statements] += float64(n)
	p, allowed := &d.profile, d.config.Factor*statementsPerSecond
	p.add(now, node, place, n, allowed)
	expected := d.excess[statements]
	if p.overspent >= overspentMin {
		expected += max(0, p.current-allowed) * d.config.Remaining().Seconds()
	}
	if expected <= d.reserve[statements] {
		return nil
	}

	s := &Storm{Node: largest(p.byNode), Computes: true, Summary: "the nodes kept computing"}
	s.Text = fmt.Sprintf("the nodes executed about %s million statements %s", millions(d.used[statements]), span{d.began, now})
	if p.overspent >= overspentMin {
		s.Text += fmt.Sprintf(", %s million of them since %s", millions(p.current), report.Seconds(p.second))
	}
	if hot := largest(p.byPlace); hot != "" {
		s.Summary += " at " + hot
		s.Text += fmt.Sprintf(". The busiest line was %s, with %.0f %% of the sampled statements", hot,
			100*float64(p.byPlace[hot])/d.used[statements])
	}
	return s
}

func millions(n float64) string { return report.Grouped(int(n / 1e6)) }

// largest returns the key with the highest count. Among equal counts, it returns the lowest key.
func largest(counts map[string]int) string {
	return slices.MaxFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int { return counts[a] - counts[b] })
}
