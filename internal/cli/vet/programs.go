package vet

import (
	"slices"
	"strings"

	"eddy/internal/cluster"
	"eddy/internal/engine/programs"
	"eddy/internal/logformat/mistake"
	"eddy/internal/vet"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// Programs checks the source of the programs of --bin when its findings are first needed. They change no verdict. A nil
// Programs checks nothing.
type Programs struct {
	unchecked []string // the paths of the programs
	mixed     bool     // the nodes run different programs
	wasm      bool
	quiet     bool

	found    vet.Result
	warnings []string // one for each program that could not be checked
}

// NewPrograms returns the check of the programs in the options, or nil if the options disable it.
func NewPrograms(o *testbench.Options, quiet bool) *Programs {
	if o.NoActorChecks {
		return nil
	}
	paths := slices.Compact(slices.Sorted(slices.Values(programs.Paths(o.Bin))))
	return &Programs{unchecked: paths, mixed: len(paths) > 1, quiet: quiet}
}

// ProgramsOf is like [NewPrograms], for a simulation. It returns nil with --strict-actors, for which there is [Check].
func ProgramsOf(s sim.Simulation, quiet bool) *Programs {
	p := NewPrograms(&s.Options, quiet)
	if p == nil || s.Options.StrictActors {
		return nil
	}
	p.wasm = hasWASM(s)
	return p
}

// Note adds the findings to the mistakes of an outcome, and a warning for each program that could not be checked.
// If a run has failed, a malformed reply becomes a mistake too. So does a peer's message without a route, if all nodes
// run one program.
func (p *Programs) Note(out *testbench.Outcome) {
	if p == nil {
		return
	}
	p.check()

	if out.ExitStatus() != 0 {
		out.Results.Mistakes = slices.Concat(out.Results.Mistakes, malformedReply(&out.Run))
	}
	if !p.mixed && out.ExitStatus() != 0 {
		out.Results.Mistakes = slices.Concat(out.Results.Mistakes, mistake.Unrouted(out.Meta.Actors))
	}

	found := p.found
	if slices.ContainsFunc(out.Meta.Actors, isLoggedSharedState) {
		found.Findings = withoutSharedState(found.Findings)
	}
	out.Results.Mistakes = slices.Concat(out.Results.Mistakes, found.Sentences())
	out.Meta.Warnings = slices.Concat(out.Meta.Warnings, p.warnings)
}

// malformedReply returns a mistake if most of the operations that did not succeed got a malformed reply.
func malformedReply(run *testbench.Run) []string {
	for _, p := range run.Tolerated {
		if p.Kind == cluster.KindMalformedReply && strings.Contains(run.CommonError.Text, "malformed reply") {
			return []string{p.Node + " " + p.Text}
		}
	}
	return nil
}

// isLoggedSharedState reports whether the runtime has noticed a constructor that gives several actors the same state.
func isLoggedSharedState(text string) bool {
	return mistake.IsSentence(text) && strings.Contains(text, "same state")
}

// withoutSharedState omits the findings on the lines of such constructors, which break more than one rule.
func withoutSharedState(all []vet.Finding) []vet.Finding {
	isShared := make(map[string]bool)
	for _, f := range all {
		if strings.HasPrefix(f.Message, "the constructor for actor.Own returns a state that is created outside it") {
			isShared[f.Position()] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(f vet.Finding) bool { return isShared[f.Position()] })
}

// check checks the programs that have not been checked yet.
func (p *Programs) check() {
	if !p.quiet {
		defer announce().Stop()
	}

	for _, path := range p.unchecked {
		result := vet.Program{Dir: path, WASM: p.wasm, Checkout: checkout}.Result()
		p.found.Findings = append(p.found.Findings, result.Findings...)
		if warning := strings.TrimSpace(result.Text()); result.Skipped != "" && !slices.Contains(p.warnings, warning) {
			p.warnings = append(p.warnings, warning)
		}
	}
	p.unchecked = nil
}
