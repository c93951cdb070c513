package claim

import (
	"errors"
	"time"
)

// Rerun repeats a run with some of its faults suspended. It limits the number
// of reruns and caches their results.
type Rerun struct {
	// Persists repeats the run with message losses and kills suspended between
	// from and until, inclusive. It reports whether the symptom still appears.
	// ok is false if the rerun is inconclusive.
	Persists func(from, until time.Duration) (persists, ok bool)
	// Budget is the number of reruns that remain. Several symptoms of one run
	// may share it.
	Budget *int

	known map[[2]time.Duration][2]bool
}

// Without calls [Rerun.Persists] and caches the result. ok is false if the
// budget is exhausted.
func (r *Rerun) Without(from, until time.Duration) (persists, ok bool) {
	period := [2]time.Duration{from, until}
	result, known := r.known[period]
	if !known && *r.Budget > 0 {
		*r.Budget--
		result[0], result[1] = r.Persists(from, until)
		if r.known == nil {
			r.known = make(map[[2]time.Duration][2]bool)
		}
		r.known[period] = result
	}
	return result[0], result[1]
}

// checkFault tests whether the symptom depends on the blamed fault.
//
// Removing one fault changes all later random choices, so a single run without
// it could pass or fail by chance. The test therefore compares two runs that
// have no later faults at all: one ends the faults just before the blamed one,
// and the other just after the claim's last event. The first must pass and the
// second must fail. If the symptom also depends on a later fault, the second
// run passes, and the test falls back on a run that omits only the blamed
// fault.
func (k *Checker) checkFault(c *Claim) error {
	if c.Fault == nil {
		return nil
	}
	if k.Rerun == nil {
		if c.Unproven {
			return errors.New("only a second run could confirm the claim")
		}
		return nil
	}

	at := c.Fault.At
	last := at // the time of the last fault among the claim's events
	for _, e := range c.Events {
		if e.Kind == Lost || e.Kind == Killed {
			last = max(last, e.At)
		}
	}

	persists, ok := k.Rerun.Without(at, Forever)
	if ok && persists {
		k.harmless = append(k.harmless, *c.Fault)
		return errors.New("the symptom also shows without the fault")
	}
	if !ok {
		return errors.New("the second run does not tell whether the fault matters")
	}

	if !c.Unproven && !k.hasFaultAfter(last) {
		return nil
	}
	if persists, ok := k.Rerun.Without(last+1, Forever); ok && persists {
		return nil
	}
	if !c.Unproven {
		if persists, ok := k.Rerun.Without(at, last); ok && !persists {
			return nil
		}
	}
	return errors.New("a later fault causes the symptom")
}

// hasFaultAfter reports whether a node was killed or a message was lost after
// the given time.
func (r *Recording) hasFaultAfter(at time.Duration) bool {
	lastLoss, err := r.Run.LastLoss()
	return err != nil || lastLoss > at || len(r.Kills("", at+1, Forever)) > 0
}
