package effects

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/faults"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// progress collects the values and the sums of the nodes, to tell when they had caught up after a fault.
type progress struct {
	run   *trace.Run
	kills faults.List
	nodes map[string]bool // the nodes that have records

	learned      map[string][]fact // by value
	forgets      map[string]bool   // the nodes that recorded a value twice
	acknowledged map[string]bool   // the values of successful operations
	sums         []fact            // the sums that nodes recorded, and the deltas of acknowledged adds, which have no node
	hasSums      bool

	succeeded, recorded int   // the number of successful operations, and of clients' requests in the records
	complete            *bool // whether no records are missing; nil until it is needed
}

type fact struct {
	node   string
	at     time.Duration
	number int64
}

func newProgress(r *trace.Run, all faults.List) progress {
	return progress{run: r, kills: all.Where(func(f *faults.Fault) bool { return f.Kind == faults.Kill }),
		nodes: make(map[string]bool), learned: make(map[string][]fact), forgets: make(map[string]bool),
		acknowledged: make(map[string]bool)}
}

func (p *progress) addOperation(op *history.Op) {
	if op.Type != history.OK {
		return
	}
	if p.succeeded++; len(p.run.Values) > 0 && op.F != "read" {
		p.acknowledged[string(op.Value)] = true
	} else if delta, err := strconv.ParseInt(string(op.Value), 10, 32); err == nil && op.F == "add" {
		p.sums = append(p.sums, fact{at: op.Time, number: delta})
	}
}

func (p *progress) addRecord(e *trace.Record) {
	if p.nodes[e.Node] = true; e.Actor == trace.Stdin && wire.IsClient(e.Src) {
		p.recorded++
	}
	if e.Kind != trace.State {
		return
	}
	if value, learned := e.Learned(); learned {
		if slices.ContainsFunc(p.learned[value], func(a fact) bool { return a.node == e.Node }) {
			p.forgets[e.Node] = !p.run.Inferred() // A message may bring a value that the node still has.
		}
		p.learned[value] = append(p.learned[value], fact{node: e.Node, at: e.At})
	} else if sum, err := strconv.ParseInt(string(e.Value), 10, 64); err == nil && e.About == "sum" {
		p.sums, p.hasSums = append(p.sums, fact{e.Node, e.At, sum}), true
	}
}

// after describes how the nodes caught up after a fault. It returns "" if there was nothing to catch up on, or if the
// records cannot show it. A sampled trace has at most half of the requests.
func (p *progress) after(f *faults.Fault) string {
	if f.Until == faults.Forever || len(p.learned) == 0 && !p.hasSums || 4*p.recorded < 3*p.succeeded || p.run.Sampled > 0 && p.run.Inferred() {
		return ""
	}
	if p.complete == nil {
		logs, err := p.run.Incomplete()
		complete := err == nil && len(logs) == 0
		p.complete = &complete
	}
	switch {
	case !*p.complete:
		return ""
	case len(p.acknowledged) > 0:
		return p.valuesAfter(f.Until)
	case p.hasSums:
		return p.sumsAfter(f.Until)
	}
	return ""
}

// valuesAfter says when the values that some node had by a time were on all nodes.
func (p *progress) valuesAfter(end time.Duration) string {
	// A node that records a value twice has lost values in a restart, so its records before its last kill do not count.
	// It does not record the values that it restores from its disk, so one that it does not learn again is in doubt.
	since := make(map[string]time.Duration)
	for _, kill := range p.kills.During(0, end) {
		for _, node := range kill.Nodes {
			if p.forgets[node] {
				since[node] = kill.From
			}
		}
	}
	last, missing, without, inDoubt := end, 0, make(map[string]bool), false
	for value, all := range p.learned {
		if !slices.ContainsFunc(all, func(a fact) bool { return a.at <= end }) {
			continue
		}
		has, had := make(map[string]bool), make(map[string]bool)
		for _, a := range all {
			had[a.node] = true
			if lost, forgets := since[a.node]; !has[a.node] && (!forgets || a.at > lost) {
				has[a.node], last = true, max(last, a.at)
			}
		}
		inDoubt = inDoubt || p.acknowledged[value] && len(has) < len(had)
		if len(had) < len(p.nodes) && p.acknowledged[value] {
			missing++
			for node := range p.nodes {
				if !had[node] {
					without[node] = true
				}
			}
		}
	}
	switch where := faults.Names(slices.SortedFunc(maps.Keys(without), trace.CompareNames)); {
	case missing > 0:
		if len(without) > 1 {
			where = "some of " + where
		}
		return report.Plural(missing, "value", "values") + " from before its end never reached " + where
	case last > end && !inDoubt:
		return "the last value from before its end arrived " + report.Seconds(last-end) + " later"
	}
	return ""
}

// sumsAfter says when all nodes next had the sum of the acknowledged adds. A sum does not show which adds it includes,
// so nothing less shows that a node has caught up. If that never happens, it gives the sums at the end.
func (p *progress) sumsAfter(end time.Duration) string {
	facts := slices.Clone(p.sums)
	for _, kill := range p.kills { // A node's sum counts as 0 from its kill until its next record.
		for _, node := range kill.Nodes {
			facts = append(facts, fact{node: node, at: kill.From})
		}
	}
	slices.SortStableFunc(facts, func(a, b fact) int { return cmp.Compare(a.at, b.at) })
	sums, added := make(map[string]int64), int64(0)
	for node := range p.nodes {
		sums[node] = 0
	}
	for i, f := range facts {
		if f.node == "" {
			added += f.number
		} else {
			sums[f.node] = f.number
		}
		if i+1 < len(facts) && facts[i+1].at <= max(f.at, end) {
			continue
		}
		all := slices.Collect(maps.Values(sums))
		switch low, high := slices.Min(all), slices.Max(all); {
		case low == high && low == added && f.at <= end:
			return ""
		case low == high && low == added:
			return fmt.Sprintf("all nodes next had the sum of the acknowledged adds, %d, %s later", added, report.Seconds(f.at-end))
		case i+1 < len(facts) || low == 0 && len(p.kills) > 0 || slices.ContainsFunc(p.kills, func(k faults.Fault) bool { return k.Until == faults.Forever }):
		case low == high:
			return fmt.Sprintf("from %s on, all nodes had the sum %d, and the acknowledged adds total %d", report.Seconds(f.at), low, added)
		default:
			return fmt.Sprintf("the nodes' last sums range from %d to %d, and the acknowledged adds total %d", low, high, added)
		}
	}
	return ""
}
