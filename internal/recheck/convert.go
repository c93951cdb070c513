package recheck

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"time"

	"eddy/internal/base/scratch"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/history"
)

// These are the paths of Maelstrom's links to its tests, in the directory of a run of Eddy.
var (
	CurrentLink = jepsenstore.CurrentLink
	LatestLink  = jepsenstore.LatestLink
)

// conversion is the state of the copy of a test in Eddy's format.
type conversion struct {
	link   string // the path of the test, relative to [Checker.Target]; empty until that directory exists
	remove func() // deletes a temporary directory; may be nil

	// These are set when the history and the messages have been written.
	isRecorded bool
	started    time.Time
	warning    string
	err        error
}

// Convert writes Eddy's files for a test in Maelstrom's store to [Checker.Target], with the results of an outcome of
// [Checker.Check]. It adds any warning about the files to the outcome. A later call writes only the results again.
func (r *Checker) Convert(out *testbench.Outcome) error {
	c := r.record()
	if c.link == "" {
		return c.err
	}
	out.Run.Started = c.started
	if c.warning != "" {
		out.Meta.Warnings = withoutRepeats(append(out.Meta.Warnings, c.warning))
	}

	converted := *out
	converted.Meta.Dir = r.Target
	converted.Meta.Engine = Engine
	if out.Err != nil { // There are no results, but the pages show the warnings.
		return errors.Join(c.err, testbench.BeginAt(out.Options, converted.Meta, c.started))
	}
	return errors.Join(c.err, converted.Save())
}

// Keep is like [Checker.Convert], but makes the copy the directory of the outcome, and reports an error as a warning
// unless nothing could be written.
func (r *Checker) Keep(out *testbench.Outcome) {
	err := r.Convert(out)
	out.Meta.Dir = r.Target
	if r.conversion.link == "" {
		out.Err = err
	} else if err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, "Some of the run's files could not be written: "+err.Error()+".")
	}
}

// Close deletes the files that [Checker.Convert] has written, if they are temporary.
func (r *Checker) Close() {
	if r.conversion.remove != nil {
		r.conversion.remove()
	}
}

// openModel opens the run in Eddy's format. For a test of Maelstrom, it may not have results yet. The model is empty,
// and ok is false, if the files cannot be read.
func (r *Checker) openModel() (run *model.Run, ok bool) {
	dir := r.Dir
	if r.test != nil {
		if r.record().err != nil { // The caller of Convert reports this.
			return model.Of(nil), false
		}
		dir = r.Target
	}

	run = model.Open(dir)
	if run.Err() != nil {
		return model.Of(nil), false
	}
	return run, true
}

// record writes the files that do not depend on the verdict, unless it has already done so.
func (r *Checker) record() *conversion {
	c := &r.conversion
	if c.isRecorded {
		return c
	}
	c.isRecorded = true

	if c.link == "" {
		c.err = r.createTarget()
	}
	if c.err != nil {
		return c
	}

	meta := r.Meta
	meta.Dir = r.Target
	meta.Engine = Engine
	c.err = errors.Join(LinkLogs(r.Target, c.link), r.writeRecording())
	c.err = errors.Join(c.err, testbench.BeginAt(r.Options, meta, c.started))
	return c
}

// createTarget creates the directory with the layout of a run that Eddy has started, and links it to the test. The link
// to the log marks a run that was started with Maelstrom's command line.
func (r *Checker) createTarget() error {
	from, err := filepath.Abs(r.Dir)
	if err != nil {
		return err
	}
	if r.Target == "" {
		temporary, remove, err := scratch.New("import")
		if err != nil {
			return err
		}
		if resolved, err := filepath.EvalSymlinks(from); err == nil {
			from = resolved
		}
		r.Target = filepath.Join(temporary, parentName(from), filepath.Base(from)) // Titles show these two names.
		r.conversion.remove = remove
	}

	err = errors.Join(
		os.MkdirAll(filepath.Join(r.Target, filepath.Dir(CurrentLink)), 0o755),
		os.Mkdir(filepath.Join(r.Target, stored.LogDir), 0o755),
		os.Symlink(from, filepath.Join(r.Target, LatestLink)),
		os.Symlink(from, filepath.Join(r.Target, CurrentLink)),
		os.Symlink(filepath.Join(from, jepsenlog.File), filepath.Join(r.Target, jepsenlog.File)))
	if err == nil {
		r.conversion.link = CurrentLink
	}
	return err
}

// LinkLogs replaces the log directory of the run in dir with a link to the logs of a test. The path of the test is
// relative to dir.
func LinkLogs(dir, test string) error {
	logs := filepath.Join(dir, stored.LogDir)
	if err := os.Remove(logs); err != nil {
		return err
	}
	return os.Symlink(filepath.Join(test, stored.LogDir), logs)
}

// writeRecording writes the history and the messages.
func (r *Checker) writeRecording() error {
	c := &r.conversion
	c.started = AnnouncedStart(r.Dir)
	recording, err := stored.NewRecording(r.Target, r.Options.StoreBytesMax)
	if err != nil {
		return err
	}

	journal := new(jepsenstore.Journal)
	if r.HistoryFile != "" && r.readJournal().Exists() { // Maelstrom buffers most of it until it writes the history.
		journal = r.readJournal()
		c.started = journal.Started
	}
	err = interleave(recording, r.readHistory().ops, journal)
	err = errors.Join(err, recording.Close())
	c.warning = recording.Warning()

	if !journal.Exists() {
		err = errors.Join(err, r.linkMessages())
	}
	return err
}

// interleave records a history and a journal in order of time, so that the size limit takes effect at the point where
// the run reached it.
func interleave(to *stored.Recording, ops history.History, journal *jepsenstore.Journal) error {
	recordOps := func(until time.Duration) {
		for len(ops) > 0 && ops[0].Time <= until {
			to.Op(ops[0])
			ops = ops[1:]
		}
	}

	err := journal.Each(func(e *jepsenstore.Event) {
		recordOps(e.At)
		switch e.Kind {
		case trace.MessageSent:
			to.Sent(e.At, &e.Message)
		case trace.MessageReceived:
			to.Received(e.At, &e.Message)
		case trace.MessageLost:
			to.Lost(e.At, &e.Message, e.Why)
		}
	})
	recordOps(math.MaxInt64)
	return err
}

// linkMessages removes the empty message file of a run that has no journal. If the executable was `eddy maelstrom`,
// which writes a message file instead of a journal, linkMessages creates a link to that file.
func (r *Checker) linkMessages() error {
	path := filepath.Join(r.Target, stored.MessagesFile)
	if err := os.Remove(path); err != nil {
		return err
	}
	if firstIn(r.Dir, stored.MessagesFile) == "" {
		return nil
	}
	return os.Symlink(filepath.Join(r.conversion.link, stored.MessagesFile), path)
}
