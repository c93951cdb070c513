package runfiles

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"eddy/workload/history"
)

// Manifest is the content of the [ManifestFile]. It holds the options that are needed to check a run again.
type Manifest struct {
	Version  int      `json:"version,omitempty"` // see [history.FormatVersion]
	Workload string   `json:"workload"`
	Engine   string   `json:"engine"`
	Flags    []string `json:"flags,omitempty"` // the command line that started the run
	Again    []string `json:"again,omitempty"` // the eddy sim arguments that reproduce a simulated run
	Seed     uint64   `json:"seed,omitempty"`
	// Started is the time at which the run began, on the clock of the nodes' logs. Subtracting it from a log timestamp
	// gives the corresponding time in the history.
	Started           time.Time `json:"started,omitzero"`
	Nodes             int       `json:"nodes"`                // 0 means Maelstrom's default of five
	NodeNames         []string  `json:"node-names,omitempty"` // set if the user named the nodes
	Concurrency       string    `json:"concurrency"`
	Availability      string    `json:"availability,omitempty"`
	ConsistencyModels []string  `json:"consistency-models,omitempty"`
	Strict            bool      `json:"strict,omitempty"`
	Lenient           bool      `json:"lenient,omitempty"`
	KillsForget       bool      `json:"kills-forget,omitempty"`
	LatencyMs         int64     `json:"latency-ms,omitempty"`
	Interrupted       bool      `json:"interrupted,omitempty"`
	Stopped           string    `json:"stopped,omitempty"` // like Unfinished, a copy of the checker's option
	Unfinished        bool      `json:"unfinished,omitempty"`
	Values            []string  `json:"values,omitempty"` // see [eddy/workload.Workload]
	// Prefix is set if the files come from a traced rerun that covers only the beginning of the run.
	Prefix bool `json:"prefix,omitempty"`
	// Warnings holds the warnings of the run's report, and notes about a busy machine and missed targets.
	Warnings []string `json:"warnings,omitempty"`
	// Sizes holds the sizes of the history and the messages at the end of the run, by file name. It shows whether a
	// copy of the run is complete.
	Sizes map[string]int64 `json:"sizes,omitempty"`
}

// Write atomically writes the manifest to the directory of its run.
func (m *Manifest) Write(dir string) error {
	m.Version = max(m.Version, 1)
	text, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}

	path := filepath.Join(dir, ManifestFile)
	err = os.WriteFile(path+".new", append(text, '\n'), 0o644)
	if err == nil {
		return os.Rename(path+".new", path)
	}
	return errors.Join(err, os.Remove(path+".new"))
}

// ReadManifest reads the manifest in dir, for packages trace and model. It rejects a file of a newer format. found is
// false if there is no file, or if it cannot be read.
func ReadManifest(dir string) (made Manifest, found bool, err error) {
	text, err := read(dir, ManifestFile)
	if errors.Is(err, fs.ErrNotExist) {
		return made, false, nil
	}
	if err != nil {
		return made, false, err
	}

	// A newer format may give a key another type. Unmarshal still decodes the other keys then.
	err = json.Unmarshal(text, &made)
	if made.Version > history.FormatVersion {
		const newer = "the file has format version %d, but this program reads only up to %d: use a newer eddy"
		return Manifest{}, false, fmt.Errorf(newer, made.Version, history.FormatVersion)
	}
	return made, err == nil, err
}
