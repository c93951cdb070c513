package cli

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/text/crash"
	"eddy/internal/text/jepsenlog"
	"eddy/testbench/stored"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// runRecord holds what the other files of a run know beyond its history, such as the nodes that exited.
type runRecord struct {
	results checker.Results // the run's own results; for a run that Maelstrom has aborted, only the exit
	strict  bool            // the results are from a strict check
	doubt   string          // see [checker.Results.Doubt]
}

// recordOf returns the record of the run whose history is at path. It is empty if the file belongs to no run.
func recordOf(path string, workloads workload.Workloads) (r runRecord) {
	dir, name := filepath.Dir(path), filepath.Base(path)
	if !slices.Contains(historyFiles, name) && name != jepsenlog.File {
		return r
	}

	made, known, _ := stored.ReadManifest(dir)
	r.strict = made.Strict
	results, err := stored.Results(dir, workloads)
	if err == nil {
		r.results = results
		return r
	}

	hasNoEnding := !known && errors.Is(err, fs.ErrNotExist) && !jepsenlog.Exists(dir)
	if exit := jepsenlog.LoggedExit(dir); exit != nil {
		text := "exited with " + exit.Status
		if reason := crash.Reason(crash.Condense(exit.Stderr)); reason != "" {
			text += " (" + reason + ")"
		}
		r.results.Problems = []checker.Problem{{Node: exit.Node, Kind: checker.Exit, Text: text + ".", AfterFirst: true}}
	} else if hasNoEnding && exists(filepath.Join(dir, stored.LogDir)) {
		r.doubt = "a node may have crashed, because the run has neither results nor " + jepsenlog.File
	}
	return r
}

// problems divides the run's problems into those that make it invalid, and those that are only findings.
func (r *runRecord) problems(strict bool) (deciding, findings []checker.Problem) {
	switch {
	case strict:
		return slices.Concat(r.results.Problems, r.results.LaterProblems), nil
	case !r.strict:
		return r.results.Problems, r.results.LaterProblems
	}

	// Strict results do not say which problems would also count otherwise.
	for _, p := range r.results.Problems {
		if p.Kind == checker.Exit {
			deciding = append(deciding, p)
		} else {
			findings = append(findings, p)
		}
	}
	return deciding, findings
}

// addTo adds the record's findings, message counts and cause to the results of a new check.
func (r *runRecord) addTo(results *checker.Results, strict bool) {
	_, findings := r.problems(strict)
	for _, p := range findings {
		text := strings.TrimSpace(p.Node + " " + strings.TrimSuffix(p.Text, "."))
		if !r.strict {
			text = "after the history was complete, " + text
			results.LaterProblems = append(results.LaterProblems, p)
		}
		results.StrictFindings = append(results.StrictFindings, text)
	}

	results.Net = r.results.Net
	if results.Valid == checker.Valid {
		results.Doubt = r.doubt
	}

	// With other flags, a check may find another failure than the one that the cause explains.
	if r.results.Cause != "" && report.Reasons(*results) == report.Reasons(r.results) {
		results.Cause = r.results.Cause
	}
}
