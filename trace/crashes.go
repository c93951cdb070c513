package trace

import (
	"encoding/json"
	"path/filepath"
	"slices"

	"eddy/internal/crash"
	"eddy/internal/textfile"
	"eddy/workload/checker"
)

// Crashes returns when nodes died and of what, by the results of the run: their own logs do not say when. Without results
// there are none.
func (r *Run) Crashes() (all []Failure) {
	if r.Dir == "" {
		return nil
	}
	var results struct {
		Problems []checker.Problem `json:"problems"`
	}
	text, err := textfile.ReadFile(filepath.Join(r.Dir, ResultsFile), textfile.ReportBytesMax)
	if err != nil || json.Unmarshal(text, &results) != nil {
		return nil
	}
	for _, p := range results.Problems {
		if p.Kind == checker.Exit {
			all = append(all, Failure{At: p.First, Node: p.Node, Text: crash.Reason(p.Stderr)})
			for i, at := range p.OthersFirst {
				all = append(all, Failure{At: at, Node: p.Others[i], Text: crash.Reason(p.Stderr)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Failure) int { return int(a.At - b.At) })
	return all
}
