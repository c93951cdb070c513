package stored

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"eddy/internal/textfile"
	"eddy/testbench/cluster"
	"eddy/trace"
)

// RunFile is the file with the [Manifest] of a run.
const RunFile = trace.RunFile

// Manifest holds the options of a run that are needed to judge it again.
type Manifest struct {
	Version  int      `json:"version,omitempty"` // see [trace.FormatVersion]
	Workload string   `json:"workload"`
	Engine   string   `json:"engine"`
	Flags    []string `json:"flags,omitempty"` // of the command
	Again    []string `json:"again,omitempty"` // of a simulated run: the arguments of eddy sim that repeat it
	Seed     uint64   `json:"seed,omitempty"`
	// Started is when the run began, in the time of the nodes' logs: their times minus this are those of the history.
	Started           time.Time `json:"started,omitzero"`
	Nodes             int       `json:"nodes"`                // 0: Maelstrom's default of five
	NodeNames         []string  `json:"node-names,omitempty"` // if given
	Concurrency       string    `json:"concurrency"`
	Availability      string    `json:"availability,omitempty"`
	ConsistencyModels []string  `json:"consistency-models,omitempty"`
	Strict            bool      `json:"strict,omitempty"`
	KillsForget       bool      `json:"kills-forget,omitempty"`
	LatencyMs         int64     `json:"latency-ms,omitempty"`
	Interrupted       bool      `json:"interrupted,omitempty"`
	Stopped           string    `json:"stopped,omitempty"` // this and Unfinished are the checker's options
	Unfinished        bool      `json:"unfinished,omitempty"`
	Values            []string  `json:"values,omitempty"` // see [workload.Workload]
}

// Layout returns the nodes of the run, and which of them each client talks to.
func (m *Manifest) Layout() cluster.Layout {
	return cluster.Layout{Count: m.Nodes, Names: m.NodeNames, Concurrency: m.Concurrency}
}

// Write writes the manifest to the directory of its run, whole or not at all.
func (m *Manifest) Write(dir string) error {
	m.Version = max(m.Version, 1)
	text, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	path := filepath.Join(dir, RunFile)
	if err = os.WriteFile(path+".new", append(text, '\n'), 0o644); err == nil {
		return os.Rename(path+".new", path)
	}
	return errors.Join(err, os.Remove(path+".new"))
}

// ReadManifest reads the manifest from the directory of a run. ok is false if there is none.
func ReadManifest(dir string) (made Manifest, ok bool, err error) {
	text, err := textfile.ReadFile(filepath.Join(dir, RunFile), textfile.ReportBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return made, false, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &made)
	}
	if err == nil && made.Version > trace.FormatVersion {
		err = fmt.Errorf("the file has format version %d, but this program reads only up to %d: use a newer eddy", made.Version, trace.FormatVersion)
	}
	if err == nil && (made.Nodes < 0 || made.Nodes > cluster.NodesMax) {
		err = fmt.Errorf("nodes is %d", made.Nodes)
	}
	if err == nil {
		_, err = made.Layout().Workers()
	}
	if err != nil {
		return made, false, fmt.Errorf("read %s: %w", filepath.Join(dir, RunFile), err)
	}
	return made, true, nil
}
