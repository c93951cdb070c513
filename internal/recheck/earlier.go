package recheck

import (
	"cmp"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// earlierCheck holds what the check at the end of a run of Eddy knew beyond the history, such as the nodes that exited.
// It is empty for a history on its own.
type earlierCheck struct {
	results  checker.Results
	manifest runfiles.Manifest
	doubt    string // see [checker.Results.Doubt]
}

func (r *Checker) readEarlierCheck() (c earlierCheck) {
	if r.manifest != nil {
		c.manifest = *r.manifest
	}
	if r.isSeparate {
		return c
	}

	results, err := stored.Results(r.Dir, r.Options.Workloads)
	if err == nil {
		c.results = results
	} else if r.manifest == nil && errors.Is(err, fs.ErrNotExist) && firstIn(r.Dir, stored.LogDir) != "" {
		c.doubt = "a node may have crashed, because the run has neither results nor " + jepsenlog.File
	}
	return c
}

// addMistakes adds the stored evidence to a run that is checked with the options o, and the reason why the test bench
// has stopped it.
func (c *earlierCheck) addMistakes(run *testbench.Run, o *testbench.Options) {
	problems, _ := c.problems(o.Strict)
	// A write to shared memory that has failed a strict run is allowed if this check is more lenient than that run.
	isRelaxed := o.Lenient && !o.Strict && (c.manifest.Strict || !c.manifest.Lenient)
	for _, p := range problems {
		if p.Kind == checker.SharedMemory && isRelaxed {
			run.Violations = append(run.Violations, p)
		} else {
			run.Problems = append(run.Problems, p)
		}
	}

	isOther := func(p checker.Problem) bool { return p.Kind != checker.DataRace }
	strictRaces := slices.DeleteFunc(slices.Clone(c.results.Problems), isOther)
	for _, p := range slices.Concat(c.results.Failures, c.results.Allowed, strictRaces) {
		switch {
		case p.Kind == checker.Panic:
			run.Panics = append(run.Panics, p)
		case p.Kind == checker.DataRace:
			run.Races = append(run.Races, strings.TrimSuffix(p.Text, "."))
		case isBlocked(p):
			run.Blocked = append(run.Blocked, p)
		case p.BreaksActorRule():
			run.Violations = append(run.Violations, p)
		default:
			run.Stored.Findings = append(run.Stored.Findings, p)
		}
	}

	run.Stored.Stopped = c.manifest.Stopped
	run.Stored.Unfinished = c.manifest.Unfinished
}

// problems divides the run's problems into those that make it invalid, and those that are only findings. It omits the
// data races, which the new check classifies.
func (c *earlierCheck) problems(strict bool) (deciding, findings []checker.Problem) {
	isRace := func(p checker.Problem) bool { return p.Kind == checker.DataRace }
	problems := slices.DeleteFunc(slices.Clone(c.results.Problems), isRace)
	switch {
	case strict:
		return slices.Concat(problems, c.results.LaterProblems), nil
	case !c.manifest.Strict:
		return problems, c.results.LaterProblems
	}

	// Strict results do not say which problems would also count otherwise.
	for _, p := range problems {
		if p.Kind == checker.Exit || isBlocked(p) || p.Kind == checker.SharedMemory || p.Suspected {
			deciding = append(deciding, p)
		} else {
			findings = append(findings, p)
		}
	}
	return deciding, findings
}

// addTo adds the findings, the message counts and the cause to the outcome of a new check.
func (c *earlierCheck) addTo(out *testbench.Outcome) {
	results := &out.Results
	_, findings := c.problems(out.Options.Strict)
	for _, p := range findings {
		text := strings.TrimSpace(p.Node + " " + strings.TrimSuffix(p.Text, "."))
		if !c.manifest.Strict {
			text = "after the history was complete, " + text
			results.LaterProblems = append(results.LaterProblems, p)
		}
		results.StrictFindings = append(results.StrictFindings, text)
	}

	results.Net = c.results.Net
	results.Mistakes = c.results.Mistakes
	results.WithoutPauses = c.results.WithoutPauses
	results.Untested = withoutRepeats(slices.Concat(c.results.Untested, results.Untested))
	out.NoteSharedVariable(c.results.SharedVariable)
	if results.Verdict() == checker.Valid {
		results.Doubt = c.doubt
	}

	// With other flags, a check may find another failure than the one that the cause explains. The results of earlier
	// releases have no panics.
	asStored := *results
	asStored.Failures = c.results.Failures
	if report.Reasons(asStored) == report.Reasons(c.results) {
		results.Doubt = cmp.Or(results.Doubt, c.results.Doubt)
		results.Cause = c.results.Cause
		out.Meta.Cause = c.results.Cause
	}
}
