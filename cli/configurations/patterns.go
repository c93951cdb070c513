package configurations

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"eddy/testbench/many"
)

// patternChecks checks the patterns of --actor over all runs of the configurations that have the same patterns.
type patternChecks map[string]*many.Patterns

// take passes a verdict to [many.Patterns.Take].
func (p patternChecks) take(c *Configuration, v *many.Verdict) {
	var patterns []string
	for _, arg := range slices.Concat(c.Options.Overrides, c.NodeArgs) {
		if colon := strings.LastIndexByte(arg, ':'); colon > 0 && strings.Contains(arg[colon:], "=") {
			patterns = append(patterns, arg[:colon])
		}
	}
	key := strings.Join(patterns, "\x00")
	if p[key] == nil {
		p[key] = new(many.Patterns)
	}
	p[key].Take(v)
}

// err returns an error if a pattern has matched no actor in any run.
func (p patternChecks) err() error {
	for _, key := range slices.Sorted(maps.Keys(p)) {
		if err := p[key].Err(); err != nil {
			return err
		}
	}
	return nil
}

// checkPatterns makes a verdict valid if it has failed only because a pattern matched no actor, since the pattern may
// match in another run. Runs of processes are slow, so it warns as soon as a pattern has not matched.
func (r *Runs) checkPatterns(c *Configuration, v *many.Verdict) {
	if r.Of.Capacity != nil { // The error has ended the search, so there is no result to keep.
		return
	}
	if r.patterns == nil {
		r.patterns = &patternChecks{}
	}
	r.patterns.take(c, v)
	if err := r.patterns.err(); err != nil && r.Of.Processes && !r.warned {
		r.warned = true
		r.Shown.Clear()
		fmt.Fprintf(os.Stderr, "warning: in the first run, %v. Bench continues, because a later run may spawn the actor.\n", err)
	}
}
