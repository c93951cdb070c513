package recheck

import (
	"slices"
	"time"

	"eddy/internal/findings/goroutines"
	"eddy/internal/stored/actorevents"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Conclude returns the outcome of a run of processes from its history and from the evidence in its nodes' logs: panics,
// data races, blocked handlers and the other events of the actors. It does so both for a run that has just ended and
// for a stored run, so no command adds anything to a verdict.
//
// Failures that the run already has, from its stored results, take the place of those of the same kind in the logs. A
// simulator has seen more than its logs show.
func Conclude(o testbench.Options, run testbench.Run, meta report.Meta, logs *actorevents.Evidence) testbench.Outcome {
	blocked, findings := logs.Blocked(run.History)
	// A blocked handler is among the problems if it has stopped a simulation, and in the results of earlier releases.
	if run.Blocked == nil && !slices.ContainsFunc(run.Problems, isBlocked) {
		run.Blocked = blocked
	}
	if run.Panics == nil {
		run.Panics = logs.Panics(run.History)
	}
	if run.Races == nil {
		run.Races = goroutines.Races(logs.RaceReports)
	}
	meta.Actors = logs.Lines()

	out := testbench.Check(o, run, meta)
	if out.Err == nil {
		out.Results.StrictFindings = append(out.Results.StrictFindings, findings...)
	}
	return out
}

func isBlocked(p checker.Problem) bool { return p.Kind == checker.BlockedHandler }

// readLogs returns the evidence in the nodes' logs. It is empty for a history on its own.
func (r *Checker) readLogs() *actorevents.Evidence {
	switch {
	case r.logs != nil:
	case r.isSeparate:
		r.logs = new(actorevents.Evidence)
	case r.test != nil:
		r.logs = actorevents.Read(r.Dir, AnnouncedStart(r.Dir))
	default:
		r.logs = actorevents.Read(r.Dir, time.Time{})
	}
	return r.logs
}

// IsOutdated reports whether the logs of a run of Eddy show a kind of failure that is missing from its stored
// results. An earlier release may have overlooked it, so that only [Checker.Check] gives the verdict.
func (r *Checker) IsOutdated(results checker.Results) bool {
	// A history can only excuse a failure, so leaving it out at worst causes a needless check.
	logs := r.readLogs()
	blocked, _ := logs.Blocked(nil)
	logged := slices.Concat(logs.Panics(nil), blocked, goroutines.Problem(goroutines.Races(logs.RaceReports)))

	known := slices.Concat(results.Failures, results.Problems)
	return slices.ContainsFunc(logged, func(p checker.Problem) bool {
		return !slices.ContainsFunc(known, func(other checker.Problem) bool { return other.Kind == p.Kind })
	})
}
