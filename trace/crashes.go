package trace

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"eddy/internal/text/crash"
	"eddy/internal/text/textfile"
	"eddy/workload/checker"
)

// Crashes returns the time and cause of each node crash. It reads them from the run's results, because a node's log
// does not record when the node exited. It returns nil if the run has no results.
func (r *Run) Crashes() (all []Failure) {
	if r.Dir == "" {
		return nil
	}
	var results struct {
		Problems []checker.Problem `json:"problems"`
		Later    []checker.Problem `json:"later-problems"`
	}
	text, err := textfile.ReadFile(filepath.Join(r.Dir, ResultsFile), textfile.ReportBytesMax)
	if err != nil || json.Unmarshal(text, &results) != nil {
		return nil
	}
	for _, p := range append(results.Problems, results.Later...) {
		if p.Kind == checker.Exit {
			all = append(all, Failure{At: p.First, Node: p.Node, Text: exitText(p.Stderr), earliest: p.AfterFirst})
			for i, at := range p.OthersFirst {
				all = append(all, Failure{At: at, Node: p.Others[i], Text: exitText(p.Stderr)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Failure) int { return int(a.At - b.At) })
	return all
}

// exitText returns the error with which a node exited. It does not present an ordinary log line as that error.
func exitText(stderr []string) string {
	if reason := crash.Error(stderr); reason != "" {
		return reason
	}
	if len(stderr) == 0 {
		return "exited"
	}
	return fmt.Sprintf("exited; the last line of its log was %q", crash.Reason(stderr))
}
