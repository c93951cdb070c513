package model

import (
	"fmt"
	"path/filepath"

	"eddy/internal/cluster"
	"eddy/internal/stored/ending"
	"eddy/internal/workloadkit/runfiles"
)

// manifest is the result of reading run.json.
type manifest struct {
	runfiles.Manifest
	found  bool  // the file exists, and is valid
	err    error // why the file is not valid
	nodeOf func(process int) string
}

func (m *Run) readManifest() *manifest {
	if m.manifest != nil {
		return m.manifest
	}
	made := new(manifest)
	m.manifest = made
	if m.dir == "" {
		return made
	}

	made.Manifest, made.found, made.err = runfiles.ReadManifest(m.dir)
	if made.found {
		made.err = checkLayout(m.Layout())
	}
	if made.err != nil {
		made.found = false
		made.err = fmt.Errorf("read %s: %w", filepath.Join(m.dir, runfiles.ManifestFile), made.err)
	}

	// The first release with prefixes marked them only by their name.
	if made.Interrupted && filepath.Base(m.dir) == PrefixDir {
		made.Prefix = true
	}
	return made
}

func checkLayout(layout cluster.Layout) error {
	if layout.Count < 0 || layout.Count > cluster.NodesMax {
		return fmt.Errorf("invalid node count %d", layout.Count)
	}
	_, err := layout.Workers()
	return err
}

// Manifest returns as much of run.json as can be read, which is the zero value if there is none. It opens no other
// file.
func (m *Run) Manifest() *runfiles.Manifest { return &m.readManifest().Manifest }

// HasManifest reports whether the run has a valid manifest. The error says what is wrong with an existing one.
func (m *Run) HasManifest() (bool, error) {
	made := m.readManifest()
	return made.found, made.err
}

// Layout returns the nodes of the run and the assignment of clients to nodes. It is valid only if the manifest is.
func (m *Run) Layout() cluster.Layout {
	made := m.Manifest()
	return cluster.Layout{Count: made.Nodes, Names: made.NodeNames, Concurrency: made.Concurrency}
}

// NodeOf returns a function that gives the node of a client process, or nil if the run does not record that.
func (m *Run) NodeOf() func(process int) string {
	made := m.readManifest()
	if made.found && made.nodeOf == nil {
		made.nodeOf = m.Layout().NodeOf()
	}
	return made.nodeOf
}

// Ending returns how the run has ended. It reads the manifest again, because the run may have ended in the meantime.
// Single logs count as finished.
func (m *Run) Ending() ending.Ending {
	if m.dir == "" {
		return ending.Ending{}
	}

	switch made, found, err := runfiles.ReadManifest(m.dir); {
	case err != nil: // HasManifest reports this.
		return ending.Ending{}
	case found:
		return ending.Of(m.dir, &made)
	}
	return ending.Of(m.dir, nil)
}
