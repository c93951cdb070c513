package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/cli/program"
	"eddy/internal/jepsenlog"
	"eddy/internal/replay/runner"
	"eddy/internal/suggest"
	"eddy/testbench/engine/realtime"
	"eddy/testbench/stored"
)

// recordedRun is a live run with its recordings.
type recordedRun struct {
	path       string
	recordings []runner.Recording
	started    time.Time // the origin of the run's times
	whole      bool      // the recordings are those of one run, rather than whatever a directory holds
}

// openRecorded opens a run of Eddy or of Maelstrom, a directory of recordings, or one recording.
func openRecorded(path string) (*recordedRun, error) {
	all, err := runner.Find(path)
	if err != nil {
		if elsewhere := inNodeDir(path); elsewhere != path {
			if found, _ := runner.Find(elsewhere); len(found) > 0 {
				return nil, fmt.Errorf("there is no run %s, but Maelstrom starts its nodes in the temporary directory, and that has recordings: %s",
					path, program.Command([]string{"replay", elsewhere}))
			}
		}
		return nil, err
	}
	made, known, _ := stored.ReadManifest(path) // A directory of recordings has no manifest.
	r := &recordedRun{path: path, recordings: all, started: made.Started, whole: known}
	switch {
	case isMaelstromRun(path):
		r.started, r.whole = jepsenlog.Start(path), true
		if len(all) == 0 {
			if r.recordings, err = recordingsOfMaelstrom(path); err != nil {
				return nil, err
			}
		}
	case len(all) == 0 && len(made.Again) > 0:
		return nil, fmt.Errorf("%s was simulated, so it needs no recording; its seed reproduces it: %s", path, program.Command(made.Again))
	case len(all) == 0:
		return nil, fmt.Errorf("%s has no recordings. Nodes that are built on Eddy are recorded in local runs of eddy test, "+
			"unless --no-record is given, and by eddy serve --record DIR", path)
	}
	if r.started.IsZero() {
		for _, rec := range r.recordings {
			if rec.Err == nil && (r.started.IsZero() || rec.Header.Began.Before(r.started)) {
				r.started = rec.Header.Began
			}
		}
	}
	return r, nil
}

// inNodeDir resolves a path as the nodes of Maelstrom do, which run in the system's temporary directory.
func inNodeDir(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(os.TempDir(), path)
}

// recordingsOfMaelstrom returns the recordings of a run that Maelstrom's own command has started. They are in the
// directory that the nodes' --record names, possibly among those of other runs.
func recordingsOfMaelstrom(run string) ([]runner.Recording, error) {
	dir, flags := "", stored.LoggedFlags(run)
	for i, flag := range flags {
		if value, found := strings.CutPrefix(flag, "--record="); found {
			dir = value
		} else if i > 0 && flags[i-1] == "--record" {
			dir = flag
		}
	}
	if dir == "" {
		return nil, fmt.Errorf("%s has no recordings: add --record with an absolute directory to the nodes' arguments, "+
			`as in maelstrom test … -- serve broadcast --record "$PWD/recordings"`, run)
	}
	first, last := jepsenlog.Span(run)
	all, _ := runner.FindBetween(inNodeDir(dir), first, last) // A missing directory has no recordings.
	if len(all) == 0 {
		return nil, fmt.Errorf("the nodes of %s recorded to %q, which has no recordings from the time of that run", run, inNodeDir(dir))
	}
	return all, nil
}

// of returns the recordings of a node, oldest first.
func (r *recordedRun) of(node string) (own []runner.Recording, err error) {
	var names []string
	for _, rec := range r.recordings {
		if names = append(names, rec.Node); rec.Node == node {
			own = append(own, rec)
		}
	}
	if len(own) == 0 {
		return nil, fmt.Errorf("%s has no recording of node %q%s", r.path, node, suggest.Among(node, slices.Compact(names)))
	}
	return own, nil
}

// at returns the recording of the node's last incarnation that began before a time of the run, or of its first one.
func (r *recordedRun) at(node string, at time.Duration) (found runner.Recording, err error) {
	own, err := r.of(node)
	for i, rec := range own {
		if i == 0 || rec.Err != nil || !rec.Header.Began.After(r.started.Add(at)) {
			found = rec
		}
	}
	return found, err
}

// runner returns a runner for the recordings. bin may be empty.
func (r *recordedRun) runner(bin string, otherBuild bool) (_ *runner.Runner, err error) {
	if bin != "" {
		if bin, err = realtime.FindProgram(bin); err != nil {
			return nil, err
		}
	}
	readable := max(0, slices.IndexFunc(r.recordings, func(rec runner.Recording) bool { return rec.Err == nil }))
	return runner.New(r.recordings[readable], bin, otherBuild)
}
