package many

import (
	"errors"
	"slices"

	"eddy/internal/overrides"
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

// Patterns checks the patterns of --actor over many runs that all have the same patterns. Some actors are spawned only
// when they are needed, so a pattern is wrong only if it matches in none of the runs. The zero value is ready for use.
type Patterns struct {
	overrides []string // the values that matched no actor in the first valid run
	paths     []string // the actors of all runs, sorted
	matched   bool     // all patterns have matched in one run
}

// Take notes the patterns that a run has not matched. If they are the only reason for its failure, it makes the verdict
// valid.
func (p *Patterns) Take(v *Verdict) {
	u := v.Unmatched
	if u == nil {
		p.matched = p.matched || v.Failure == ""
		return
	}
	if p.overrides == nil {
		p.overrides = u.Overrides
	}
	p.paths = slices.Compact(slices.Sorted(slices.Values(append(p.paths, u.Paths...))))
	v.Failure, v.Trouble, v.Status, v.Unmatched = "", "", 0, nil
}

// Err returns an error if a pattern has matched no actor in any valid run.
func (p *Patterns) Err() error {
	if p.matched {
		return nil
	}
	return overrides.Seen{Paths: p.paths}.Check(p.overrides)
}
