package memory

import (
	"cmp"
	"fmt"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

const (
	remedyOfMessage = "send a copy (slices.Clone, maps.Clone), or hand the memory over and stop using it"
	remedyOfTask    = "give it copies of what it needs, and return its result as a message (actor.Do)"
)

// Rule returns the name of the rule that reports s.
func (s Share) Rule() string {
	if s.Task {
		return "capture"
	}
	return "alias"
}

// ruleOf returns the name of the rule that reports the findings of a category.
func ruleOf(category string) string {
	if category == serviceCategory {
		return "globals"
	}
	return category
}

// report adds a finding, unless its rule has one at the same position.
func (p *pkg) report(category string, at Access, problem, remedy string) {
	same := func(d analysis.Diagnostic) bool { return d.Pos == at.pos && ruleOf(d.Category) == ruleOf(category) }
	if !slices.ContainsFunc(p.findings, same) {
		o := reach.Operation{Problem: problem, Remedy: remedy, Chain: at.Chain, Where: at.Where}
		p.findings = append(p.findings, analysis.Diagnostic{Pos: at.pos, Category: category, Message: o.Message()})
	}
}

func (p *pkg) where(a Access) string { return cmp.Or(a.Where, program.Where(p.pass.Fset, a.pos)) }

// conflict reports shared memory that is written. state is its name as in [pkg.stateName], if it has one.
func (p *pkg) conflict(in *ssa.Function, s Share, state Path, write Access) {
	modified := fmt.Sprintf("memory that is modified afterwards (%s)", p.where(write))
	if state != "" {
		modified = fmt.Sprintf("%s, which the actor modifies (%s)", stateText(state), p.where(write))
	}

	if !s.Task {
		p.report(s.Rule(), s.Access, s.By+" refers to "+modified, remedyOfMessage)
	} else if p.inActor[in] {
		p.report(s.Rule(), s.Access, s.By+" uses "+modified, remedyOfTask)
	}
}

// modifiesState reports another goroutine's write to the state that s.Path names.
func (p *pkg) modifiesState(s Share) {
	p.report(s.Rule(), s.Access, s.By+" modifies "+stateText(s.Path)+", which belongs to the actor", remedyOfTask)
}

// checkGlobals reports the writes of handlers to package-level variables.
func (p *pkg) checkGlobals(handlers []*ssa.Function) {
	// Summaries include static calls. The search adds the calls through interfaces and stored functions.
	p.visit(handlers, p.program.CallsAsUses, func(f *ssa.Function, callers []string) {
		if p.summaries[f] == nil {
			return
		}

		for _, w := range p.summaries[f].Writes {
			if w.Path[0] == global && w.pos.IsValid() {
				w.Chain = slices.Concat(callers, w.Chain)
				name := w.Path[1:].root()
				p.report("globals", w, fmt.Sprintf("package-level variable %s is modified", string(name)),
					"all actors share it, as do all nodes in a simulation; move it into the state of one actor")
			}
		}
	})
}

// visit calls found for each function that the roots lead to, breadth first, with the functions on the way. It does not
// follow a use at which the rule "globals" is suppressed.
func (p *pkg) visit(
	roots []*ssa.Function, uses func(*ssa.Function) []program.Use, found func(*ssa.Function, []string),
) {
	type step struct {
		f     *ssa.Function
		chain []string
	}

	var queue []step
	seen := map[*ssa.Function]bool{}
	for _, f := range roots {
		queue = append(queue, step{f: f})
		seen[f] = true
	}

	for ; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		found(at.f, at.chain)
		for _, use := range uses(at.f) {
			if !seen[use.Func] && !p.ignore.Covers("globals", use.Pos()) {
				seen[use.Func] = true
				chain := append(slices.Clip(at.chain), program.Label(at.f))
				queue = append(queue, step{use.Func, chain})
			}
		}
	}
}
