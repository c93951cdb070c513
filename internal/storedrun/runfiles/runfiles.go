// Package runfiles decodes run.json and results.json, for every package that reads a stored run. It lies below package
// trace, so it knows no workload and no cluster.
package runfiles

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"eddy/internal/storedrun/exits"
	"eddy/internal/text/textfile"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// These are the names of the files in the directory of a run.
const (
	ManifestFile = "run.json"
	ResultsFile  = "results.json"
)

// DecodeManifest decodes the [ManifestFile] in dir into manifest, which points to a struct with some of its keys. It
// rejects a file of a newer format. found is false if there is no file.
func DecodeManifest(dir string, manifest any) (found bool, err error) {
	text, err := read(dir, ManifestFile)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	var format struct{ Version int }
	if err := json.Unmarshal(text, &format); err != nil {
		return false, err
	}
	if format.Version > history.FormatVersion {
		const newer = "the file has format version %d, but this program reads only up to %d: use a newer eddy"
		return false, fmt.Errorf(newer, format.Version, history.FormatVersion)
	}

	err = json.Unmarshal(text, manifest)
	return err == nil, err
}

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
