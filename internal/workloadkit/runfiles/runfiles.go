// Package runfiles defines run.json, and decodes it and results.json. It lies below package trace, so it knows no
// workload and no cluster. The packages above trace get a run's manifest from package model.
package runfiles

import (
	"encoding/json"
	"path/filepath"

	"eddy/internal/base/textfile"
	"eddy/internal/workloadkit/exits"
	"eddy/workload/checker"
)

// These are the names of the files in the directory of a run.
const (
	ManifestFile = "run.json"
	ResultsFile  = "results.json"
)

// Results holds the parts of a run's results that are the same for all workloads.
type Results struct {
	Problems []checker.Problem `json:"problems"`
	Later    []checker.Problem `json:"later-problems"`
	Net      *checker.Net      `json:"net"`
}

// ReadResults returns the results of the run in dir. They are empty if dir is "", or if the run has none that can be
// read, as before its end.
func ReadResults(dir string) Results {
	if dir == "" {
		return Results{}
	}

	var results Results
	text, err := ResultsText(dir)
	if err != nil || json.Unmarshal(text, &results) != nil {
		return Results{}
	}
	results.Problems, _ = exits.Upgrade(results.Problems)
	return results
}

// ResultsText returns the content of the [ResultsFile] in dir, for a caller that knows the workload.
func ResultsText(dir string) ([]byte, error) { return read(dir, ResultsFile) }

func read(dir, name string) ([]byte, error) {
	return textfile.ReadFile(filepath.Join(dir, name), textfile.ReportBytesMax)
}
