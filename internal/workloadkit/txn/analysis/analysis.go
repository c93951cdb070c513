package analysis

import (
	"slices"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Analysis is the result of [Check].
type Analysis struct {
	// Findings lists all anomalies, including the ones that the models allow. Anomalies without a cycle come first,
	// followed by cycles in order of severity and length.
	Findings []Finding
	// Forbidden lists the anomalies that the requested models forbid, sorted.
	Forbidden []string
	// StrictOnly lists further forbidden anomalies that Elle does not look for, either at all or in this kind of
	// history. In a strict check they are listed in Forbidden instead.
	StrictOnly []string
	// Undecided lists forbidden cycles for which the search reached its limit.
	Undecided []string
	// Unrelated is set if no transaction depends on another, in which case the history proves nothing.
	Unrelated bool
	// Not lists the weakest models that the findings violate, and AlsoNot lists the stronger models that include them.
	// Both are sorted.
	Not, AlsoNot []string
}

// Check finds the anomalies in a history of transactions on the given kind of data. It considers only the kinds of
// dependency that the consistency models require (see [ParseModels]). If strict is true, anomalies that Elle does not
// look for also count. It returns an error if the history cannot be checked.
func Check(h history.History, pairs history.Pairing, data Data, models []string, strict bool) (*Analysis, error) {
	a := &analysis{data: data, strict: strict}
	var err error
	if a.txns, err = a.read(h, pairs); err != nil {
		return nil, err
	}
	a.dense = nil
	a.others = nil
	if err := a.readWrites(); err != nil {
		return nil, err
	}

	ordered := checker.Beside(func() order { return orderFor(models, h, a.txns) })
	a.dirtyReads()
	a.lostUpdates()
	if data == Lists {
		a.lists()
	} else {
		a.registers()
	}

	inOrder := ordered()
	a.related = a.related || inOrder.related
	a.edges = append(a.edges, inOrder.edges...)

	edges := a.edges
	a.edges = nil
	if data == Lists {
		return a.conclude(models, a.findCycles(edges)), nil
	}

	undecided := a.findCycles(edges)
	undecided = append(undecided, a.beyondElle(edges, models)...)
	return a.conclude(models, undecided), nil
}

// analysis holds the state of a check.
type analysis struct {
	reader
	strict   bool
	txns     []transaction
	writes   writes
	edges    edgeList
	related  bool   // some transaction depends on another, or on a version that it wrote itself
	own      []edge // for registers, self-loops of transactions that read their own later write
	findings []Finding
}

func (a *analysis) find(f Finding) { a.findings = append(a.findings, f) }

// link adds a dependency to the graph, unless it is a self-loop. As in Elle, a self-loop on a register still counts as
// a dependency when deciding whether the history proves anything.
func (a *analysis) link(e edge) {
	a.related = a.related || e.from != e.to || a.data == Registers
	if e.from != e.to {
		a.edges.add(e)
	}
}

// findCycles searches each component of the dependency graph for the most severe cycles, and for any other cycles that
// those do not imply. It returns the forms of cycle that it could not decide.
func (a *analysis) findCycles(edges edgeList) (undecided []string) {
	components := edges.arcs(len(a.txns)).cyclic()
	parts := edges.within(components, len(a.txns))
	for i, component := range components {
		part := parts[i]
		known := map[string]bool{}
		for _, f := range forms {
			if known[f.name] {
				continue
			}
			if f.needs != 0 && !part.has(f.needs) {
				continue
			}

			cycle, limited := f.find(part)
			if cycle == nil && f.name == "G1c" {
				cycle = a.ownReadIn(component)
			}
			if limited {
				undecided = append(undecided, f.name)
			}
			if cycle == nil {
				continue
			}

			name := inOrder(f.name, cycle)
			for name := range implied(name) {
				known[name] = true
			}
			a.find(a.cycleFinding(name, cycle, component))
		}
	}
	return undecided
}

// ownReadIn returns a self-loop on a transaction in the component that read a value which it wrote itself later. Elle
// finds this only if the transaction is also part of another cycle.
func (a *analysis) ownReadIn(component []int32) []edge {
	for _, e := range a.own {
		if i, in := slices.BinarySearch(component, e.from); in {
			e.from = int32(i)
			e.to = int32(i)
			return []edge{e}
		}
	}
	return nil
}

func (g *graph) has(k kind) bool {
	return slices.ContainsFunc(g.edges, func(e edge) bool { return e.kind&k != 0 })
}

// conclude builds the result of the check, by determining which findings the models forbid.
func (a *analysis) conclude(models, undecided []string) *Analysis {
	forbidden := forbiddenBy(models)
	r := &Analysis{Unrelated: !a.related}
	found := map[string]bool{}
	for _, f := range a.findings {
		if a.strict || !f.strictOnly {
			found[f.Kind] = true
		}
	}

	for _, f := range a.findings {
		if !found[f.Kind] && forbidden(f.Kind) && !slices.Contains(r.StrictOnly, f.Kind) {
			r.StrictOnly = append(r.StrictOnly, f.Kind)
		}
	}
	slices.Sort(r.StrictOnly)

	var kinds []string
	for name := range found {
		kinds = append(kinds, name)
		if forbidden(name) {
			r.Forbidden = append(r.Forbidden, name)
		}
	}
	for _, name := range undecided {
		if forbidden(name) && !found[name] && !slices.Contains(r.Undecided, name) {
			r.Undecided = append(r.Undecided, name)
		}
	}
	slices.Sort(r.Forbidden)
	slices.Sort(r.Undecided)
	r.Not, r.AlsoNot = ruledOut(kinds)

	r.Findings = a.sorted()
	for i := range r.Findings {
		a.complete(&r.Findings[i])
	}
	return r
}

// sorted sorts the findings and returns them. Findings without a cycle come first, followed by cycles ordered by form
// and length.
func (a *analysis) sorted() []Finding {
	rank := func(f *Finding) int {
		return 1 + slices.IndexFunc(forms, func(x form) bool { return x.name == f.Kind })
	}
	slices.SortStableFunc(a.findings, func(x, y Finding) int {
		if d := rank(&x) - rank(&y); d != 0 {
			return d
		}
		if len(x.steps) > 0 {
			return len(x.steps) - len(y.steps)
		}
		return strings.Compare(x.Kind, y.Kind)
	})
	return a.findings
}
