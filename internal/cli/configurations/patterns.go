package configurations

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"eddy/internal/sweeps"
)

// patternChecks tracks whether the patterns of --actor have matched any actor. Configurations that have the same
// patterns share one entry, which covers all their runs. Eddy's own service does not share it with a user's programs,
// because a service time that reaches only one side would decide their ranking.
type patternChecks map[string]*sweeps.Patterns

// take passes a verdict to [sweeps.Patterns.Take].
func (p patternChecks) take(c *Configuration, v *sweeps.Verdict) {
	var patterns []string
	for _, arg := range slices.Concat(c.Options.Overrides, c.NodeArgs) {
		if pattern, settings, _ := strings.CutLast(arg, ":"); pattern != "" && strings.Contains(settings, "=") {
			patterns = append(patterns, pattern)
		}
	}

	key := fmt.Sprint(c.Options.Bin == "", strings.Join(patterns, "\x00"))
	if p[key] == nil {
		p[key] = new(sweeps.Patterns)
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

// checkPatterns marks a verdict as valid if its only failure is that a pattern matched no actor, because the pattern
// may match in another run. Runs with real processes are slow, so for them it warns as soon as a pattern fails to
// match.
func (r *Runs) checkPatterns(c *Configuration, v *sweeps.Verdict) {
	if r.Of.Capacity != nil { // The error has stopped the capacity search, so there is no result to keep.
		return
	}

	if r.patterns == nil {
		r.patterns = &patternChecks{}
	}
	r.patterns.take(c, v)
	if err := r.patterns.err(); err != nil && r.Of.Processes && !r.warned {
		r.warned = true
		r.Shown.Clear()
		fmt.Fprintf(os.Stderr, "warning: in the first run, %v. "+
			"The benchmark continues, because a later run may spawn the actor.\n", err)
	}
}
