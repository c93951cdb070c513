package sweeps

import (
	"errors"
	"slices"

	"eddy/internal/nodekit/overrides"
)

// Unmatched lists the values of --actor that matched no actor in a run, and the actors that the run had.
type Unmatched struct {
	Overrides []string `json:"overrides"`
	Paths     []string `json:"paths"`
}

func unmatchedOf(err error) *Unmatched {
	var e *overrides.UnmatchedError
	if !errors.As(err, &e) {
		return nil
	}

	u := &Unmatched{Paths: e.Paths}
	for _, o := range e.Overrides {
		u.Overrides = append(u.Overrides, o.Text)
	}
	return u
}

// Patterns checks the patterns of --actor across many runs that use the same patterns. Some actors are spawned only on
// demand, so a pattern is an error only if it matches in none of the runs. The zero value is ready to use.
type Patterns struct {
	overrides []string // the values that matched no actor in the first valid run
	paths     []string // the actors of all runs, sorted
	matched   bool     // some run matched all the patterns
}

// Take records the patterns that matched no actor in a run. If they are the only reason why the run failed, Take
// changes the verdict to valid.
func (p *Patterns) Take(v *Verdict) {
	u := v.Unmatched
	if u == nil {
		p.matched = p.matched || v.Failure == ""
		return
	}

	if p.overrides == nil {
		p.overrides = u.Overrides
	}
	paths := slices.Concat(p.paths, u.Paths)
	slices.Sort(paths)
	p.paths = slices.Compact(paths)

	v.Failure = ""
	v.Trouble = ""
	v.BadOverride = false
	v.Status = 0
	v.Unmatched = nil
}

// Err returns an error if a pattern has matched no actor in any valid run.
func (p *Patterns) Err() error {
	if p.matched {
		return nil
	}
	return overrides.Seen{Paths: p.paths}.Check(p.overrides)
}
