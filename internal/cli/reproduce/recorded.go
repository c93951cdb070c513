package reproduce

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/cli/program"
	"eddy/internal/cli/trust"
	"eddy/internal/engine/realtime"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

// recordedRun is a live run with its recordings.
type recordedRun struct {
	path       string
	model      *model.Run // empty unless path is the directory of a run
	recordings []Recording
	started    time.Time // the start of the run, from which its times are measured
	whole      bool      // the recordings belong to one run, rather than to an arbitrary directory
}

// simulatedError is the error for a run that has no recordings because it was simulated.
type simulatedError struct {
	path string
	args []string // the arguments of eddy sim that reproduce the run
}

func (e simulatedError) Error() string {
	return fmt.Sprintf("%s was simulated, so it needs no recording; its seed reproduces it: %s",
		e.path, program.Command(append([]string{"sim"}, e.args...)))
}

// openRecorded opens an Eddy run, a Maelstrom run, a directory of recordings, or a single recording.
func openRecorded(path string) (*recordedRun, error) {
	all, err := findRecordings(path)
	if err != nil {
		return nil, explainNotFound(err, path)
	}

	run := model.Open(path)
	made := run.Manifest()
	known, _ := run.HasManifest() // A directory of recordings has no manifest.
	r := &recordedRun{path: path, model: run, recordings: all, started: made.Started, whole: known}
	isForeign := recheck.IsForeign(path)
	if isForeign {
		r.started = jepsenlog.Start(path)
		r.whole = true
	}

	switch {
	case len(all) > 0:
	case isForeign || jepsenlog.Exists(path): // eddy maelstrom has no flag that records the nodes either.
		r.recordings, err = recordingsOfMaelstrom(path)
		if err != nil {
			return nil, err
		}
	case len(made.Again) > 0:
		return nil, simulatedError{path, made.Again}
	default:
		return nil, fmt.Errorf("%s has no recordings. Nodes that are built on Eddy are recorded in local runs of "+
			"eddy test, unless --no-record is given, and by eddy serve --record DIR. "+
			"Nodes that keep maelstrom.Node cannot be recorded", path)
	}

	if r.started.IsZero() {
		r.started = earliestStart(r.recordings)
	}
	return r, nil
}

// explainNotFound returns the error from opening path, or a better one if the recordings are at the same path in the
// directory of Maelstrom's nodes.
func explainNotFound(err error, path string) error {
	elsewhere := inNodeDir(path)
	if elsewhere == path {
		return err
	}

	found, _ := findRecordings(elsewhere)
	if len(found) == 0 {
		return err
	}
	return fmt.Errorf("there is no run %s, but there are recordings in the temporary directory, "+
		"where Maelstrom starts its nodes. To replay them, run: %s",
		path, program.Command([]string{"replay", elsewhere}))
}

// earliestStart returns the time at which the first of the readable recordings began.
func earliestStart(recordings []Recording) (earliest time.Time) {
	for _, rec := range recordings {
		if rec.Err != nil {
			continue
		}
		if earliest.IsZero() || rec.Header.Began.Before(earliest) {
			earliest = rec.Header.Began
		}
	}
	return earliest
}

// HasRecordings reports whether the run in dir has recordings that can be opened.
func HasRecordings(dir string) bool {
	_, err := openRecorded(dir)
	return err == nil
}

// inNodeDir resolves a path relative to the system's temporary directory, in which Maelstrom runs its nodes.
func inNodeDir(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(os.TempDir(), path)
}

// recordingsOfMaelstrom returns the recordings of a run that was started directly with Maelstrom. They are in the
// directory given by the nodes' --record flag, which may also hold recordings from other runs.
func recordingsOfMaelstrom(run string) ([]Recording, error) {
	dir := ""
	flags := stored.LoggedFlags(run)
	for i, flag := range flags {
		if value, found := strings.CutPrefix(flag, "--record="); found {
			dir = value
		} else if i > 0 && flags[i-1] == "--record" {
			dir = flag
		}
	}
	if dir == "" {
		return nil, fmt.Errorf("%s has no recordings. If the nodes run the command serve, add --record "+
			"with an absolute directory to their arguments, as in "+
			`maelstrom test … -- serve broadcast --record "$PWD/recordings". `+
			"Other nodes that call node.Run are recorded by eddy test", run)
	}

	first, last := jepsenlog.Span(run)
	all, _ := findRecordingsBetween(inNodeDir(dir), first, last) // A missing directory has no recordings.
	if len(all) == 0 {
		return nil, fmt.Errorf("the nodes of %s recorded to %q, which has no recordings from the time of that run",
			run, inNodeDir(dir))
	}
	return all, nil
}

// of returns the recordings of a node, oldest first.
func (r *recordedRun) of(node string) (own []Recording, err error) {
	var names []string
	for _, rec := range r.recordings {
		names = append(names, rec.Node)
		if rec.Node == node {
			own = append(own, rec)
		}
	}

	if len(own) == 0 {
		return nil, fmt.Errorf("%s has no recording of node %q%s",
			r.path, node, prose.Suggest(node, slices.Compact(names)))
	}
	return own, nil
}

// at returns the recording of the node's latest incarnation that had started by the given time of the run. If none had
// started, it returns the first recording.
func (r *recordedRun) at(node string, at time.Duration) (found Recording, err error) {
	own, err := r.of(node)
	for i, rec := range own {
		if i == 0 || rec.Err != nil || !rec.Header.Began.After(r.started.Add(at)) {
			found = rec
		}
	}
	return found, err
}

// runner returns a runner for the recordings. bin may be empty.
func (r *recordedRun) runner(bin string, otherBuild bool) (_ *runner, err error) {
	if bin != "" {
		bin, err = realtime.FindProgram(bin)
		if err != nil {
			return nil, err
		}
	}
	return newRunner(r.firstReadable(), r.path, bin, otherBuild)
}

// firstReadable returns the first recording whose header can be read, or else the first recording.
func (r *recordedRun) firstReadable() Recording {
	i := slices.IndexFunc(r.recordings, func(rec Recording) bool { return rec.Err == nil })
	return r.recordings[max(0, i)]
}

// unrecorded returns the nodes of the run that have no recording.
func (r *recordedRun) unrecorded() []string {
	if known, _ := r.model.HasManifest(); !known {
		return nil
	}

	return slices.DeleteFunc(slices.Clone(r.model.Layout().Nodes()), func(node string) bool {
		return slices.ContainsFunc(r.recordings, func(rec Recording) bool { return rec.Node == node })
	})
}

// sendTimes returns the times at which the network received each incarnation's output lines, keyed by the file name of
// the incarnation's recording. It returns nil if the run has no message journal.
func (r *recordedRun) sendTimes() map[string][]time.Duration {
	if !r.whole || r.model.Err() != nil {
		return nil
	}

	// later holds the recordings of each node's current incarnation and of all later ones.
	later := make(map[string][]Recording)
	for _, rec := range r.recordings {
		later[rec.Node] = append(later[rec.Node], rec)
	}

	sent := make(map[string][]time.Duration)
	// The error is ignored because a damaged journal merely provides less evidence.
	_ = r.model.Files().EachMessage(func(m *trace.Message) error {
		own := later[m.Src]
		if m.Kind != trace.MessageSent || len(own) == 0 {
			return nil
		}

		for len(own) > 1 && own[1].Header.Began.Sub(r.started) <= m.At {
			own = own[1:]
		}
		later[m.Src] = own
		sent[own[0].File] = append(sent[own[0].File], m.At)
		return nil
	})
	return sent
}

// unflushedMax is the longest period that may be missing from the end of a recording when the node is killed.
// Recordings are flushed five times within this period.
const unflushedMax = 250 * time.Millisecond

// cut describes the evidence that the end of a recording is missing, or returns "" if there is none. lines is the
// number of output lines in the recording, and sent comes from [recordedRun.sendTimes]. A test ends by killing its
// nodes, so within a run an unclosed recording does not count as evidence.
func (r *recordedRun) cut(rec Recording, lines int, sent []time.Duration) string {
	if last := len(sent) - 1; lines < last && sent[last]-sent[lines] > unflushedMax {
		return fmt.Sprintf("it contains only %s of the %s lines that the node had written by %s",
			report.Grouped(lines), report.Grouped(len(sent)), report.Seconds(sent[last]))
	}

	closed, truncated, err := rec.ending()
	switch {
	case err != nil || closed:
	case truncated:
		return "the file is truncated"
	case !r.whole:
		return "the node was killed or is still running, or the file is truncated"
	}
	return ""
}

// SuggestBin extends an error about an untrusted program in a stored run with the command that runs the program anyway.
// args are the arguments of the command that failed. Other errors are returned unchanged.
func SuggestBin(err error, args []string) error {
	var rejected *trust.Error
	if !errors.As(err, &rejected) {
		return err
	}

	return fmt.Errorf("%w\nIf you trust that program, or have your own build of it, specify it with --bin: %s", err,
		program.Command(append(slices.Clone(args), "--bin", rejected.Program)))
}
