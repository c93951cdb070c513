package recheck

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"eddy/internal/stored/jepsenstore"
	"eddy/testbench"
	"eddy/workload/checker"
)

// Rule determines whose verdict counts for a run that both Maelstrom and Eddy have checked.
type Rule int

const (
	// WorseVerdict is for a test that Eddy has just run under Maelstrom.
	WorseVerdict Rule = iota
	// EddysVerdict is for checking a run again, possibly with other options than Maelstrom had.
	EddysVerdict
	// ListedVerdict is for showing a run of Maelstrom, whose options may be unknown. Maelstrom's verdict counts, as in
	// a list of runs. If Maelstrom's checker for the workload threw an exception, Eddy's checker can make the run
	// invalid, but not valid.
	ListedVerdict
)

// maelstromsResults is what Maelstrom's own checkers have found.
type maelstromsResults struct {
	jepsenstore.Results
	err error // the reason why the file cannot be read
}

// readMaelstromsResults returns nil if Maelstrom has not checked the run.
func (r *Checker) readMaelstromsResults() *maelstromsResults {
	test := r.Ending().Test
	w, err := r.Options.Workloads.Named(r.Options.Workload)
	if test == nil || err != nil || r.Interrupted {
		return nil
	}

	results, err := test.Results(w.Decode)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil: // Maelstrom prints the field names of a reply as keywords, even if that is not valid EDN.
		results = jepsenstore.Results{Checked: checker.Results{Valid: checker.Valid}}
	}
	return &maelstromsResults{results, err}
}

// apply combines the outcome of Eddy's checker with Maelstrom's results, which may be nil. It warns if they differ.
func (rule Rule) apply(out *testbench.Outcome, maelstroms *maelstromsResults, hasOptions bool) {
	staysWithoutVerdict := rule == EddysVerdict && (out.Err != nil || out.Interrupted)
	if maelstroms == nil || staysWithoutVerdict {
		return
	}
	warn := func(format string, args ...any) {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf(format, args...))
	}

	ours := out.Results
	theirs := maelstroms.Checked
	checked := theirs.Workload != nil
	if rule == ListedVerdict && ours.Valid == checker.Valid {
		theirs = maelstroms.Shown()
	}
	differs := checked && theirs.Valid != ours.Valid
	if !checked {
		theirs.Workload = ours.Workload
	}

	differences := " docs/verdicts.md lists the differences between the checkers."
	if !hasOptions { // Another warning says that the options may be the reason.
		differences = ""
	}

	switch {
	case rule == EddysVerdict:
		if differs {
			warn(ownVerdict+", with the options of the run, is %v.%s", theirs.Valid, differences)
		}
	case out.Err != nil && (!checked || out.Options.Strict):
		return
	case out.Err != nil:
		warn(whoseVerdict+"only Maelstrom's. According to Eddy's checker, %v.", out.Err)
		theirs.Latencies = checker.LatenciesOf(out.History)
		theirs.Failures = out.Run.Failures(&out.Options)
		replaceResults(out, theirs)
	case theirs.Valid > ours.Valid, differs && rule != WorseVerdict:
		warn(whoseVerdict+"Maelstrom's. That of Eddy's checker is %v; docs/verdicts.md lists the differences.",
			ours.Valid)
		theirs.Latencies = ours.Latencies
		theirs.Problems = ours.Problems
		theirs.Failures = ours.Failures
		theirs.Allowed = ours.Allowed
		isOverlooked := ours.Valid != checker.Invalid && ours.Workload.Verdict() == checker.Invalid
		if isOverlooked {
			theirs.Workload = ours.Workload
			theirs.Witnesses = ours.Witnesses
		}
		theirs.StrictFindings = ours.StrictFindings
		theirs.Overloads = ours.Overloads
		replaceResults(out, theirs)
	case differs:
		warn(ownVerdict+" is %v. Eddy's checks are stricter; docs/verdicts.md lists the differences.", theirs.Valid)
	}
	out.Results.Net = cmp.Or(theirs.Net, ours.Net)
}

// replaceResults gives an outcome Maelstrom's results, which cover the whole run.
func replaceResults(out *testbench.Outcome, theirs checker.Results) {
	out.Results = theirs
	out.Results.Untested = out.Untested
	out.Err = nil
	out.Interrupted = false
	out.Meta.Interrupted = false
}

// Every warning about whose verdict counts begins with one of these.
const (
	whoseVerdict = "The verdict is "
	ownVerdict   = "Maelstrom's own verdict"
	noVerdict    = "Maelstrom's " + jepsenstore.WorkloadChecker + " checker failed"
)

// dependsOnRule reports whether a warning holds only under the [Rule] with which it was made.
func dependsOnRule(warning string) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(warning, prefix) }
	return begins(whoseVerdict) || begins(ownVerdict) || begins(noVerdict)
}
