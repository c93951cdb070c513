package storedrun

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"eddy/internal/storedrun/jepsenstore"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Rule says whose verdict counts for a run that both Maelstrom and Eddy have checked.
type Rule int

const (
	// WorseVerdict is for a test that Eddy has just run under Maelstrom.
	WorseVerdict Rule = iota
	// EddysVerdict is for checking a run again, possibly with other options than Maelstrom had.
	EddysVerdict
	// MaelstromsVerdict is for showing a run of Maelstrom, whose options may be unknown.
	MaelstromsVerdict
)

// maelstromsResults is what Maelstrom's own checkers have found.
type maelstromsResults struct {
	results checker.Results // its Workload is nil if the workload's checker has no result
	thrown  []jepsenstore.Thrown
	err     error // the reason why the file cannot be read
}

// readMaelstromsResults returns nil if Maelstrom has not checked the run.
func (r *Run) readMaelstromsResults() *maelstromsResults {
	dir := r.Dir
	if r.test == nil {
		dir = filepath.Join(r.Dir, LatestLink)
	}
	path := firstIn(dir, jepsenstore.ResultsFile)
	w, err := r.Options.Workloads.Named(r.Options.Workload)
	ranUnderMaelstrom := r.test != nil || r.Meta.Engine == Engine
	if path == "" || err != nil || r.Interrupted || !ranUnderMaelstrom {
		return nil
	}

	theirs := new(maelstromsResults)
	text, err := history.ReadResultsFile(path)
	if err == nil {
		theirs.results, theirs.thrown, err = jepsenstore.DecodeResults(w, text)
	}
	if err != nil { // Maelstrom prints the field names of a reply as keywords, even if that is not valid EDN.
		return &maelstromsResults{results: checker.Results{Valid: checker.Valid}, err: err}
	}
	return theirs
}

// apply combines the outcome of Eddy's checker with Maelstrom's results, which may be nil. It warns if they differ.
func (rule Rule) apply(out *testbench.Outcome, maelstroms *maelstromsResults) {
	staysWithoutVerdict := rule == EddysVerdict && (out.Err != nil || out.Interrupted)
	if maelstroms == nil || staysWithoutVerdict {
		return
	}
	warn := func(format string, args ...any) {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf(format, args...))
	}

	ours := out.Results
	theirs := maelstroms.results
	checked := theirs.Workload != nil
	differs := checked && theirs.Valid != ours.Valid
	if !checked {
		theirs.Workload = ours.Workload
	}

	switch {
	case rule == EddysVerdict:
		if differs {
			warn(ownVerdict+", with the options of the run, is %v. "+
				"docs/verdicts.md lists the differences between the checkers.", theirs.Valid)
		}
	case out.Err != nil && (!checked || out.Options.Strict):
		return
	case out.Err != nil:
		warn(whoseVerdict+"only Maelstrom's. According to Eddy's checker, %v.", out.Err)
		theirs.Latencies = checker.LatenciesOf(out.History)
		replaceResults(out, theirs)
	case theirs.Valid > ours.Valid, differs && rule == MaelstromsVerdict:
		warn(whoseVerdict+"Maelstrom's. That of Eddy's checker is %v; docs/verdicts.md lists the differences.",
			ours.Valid)
		theirs.Latencies = ours.Latencies
		theirs.Problems = ours.Problems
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
)

// dependsOnRule reports whether a warning holds only under the [Rule] with which it was made.
func dependsOnRule(warning string) bool {
	return strings.HasPrefix(warning, whoseVerdict) || strings.HasPrefix(warning, ownVerdict)
}
