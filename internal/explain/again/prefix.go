package again

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/base/redact"
	"eddy/internal/explain/diagnosis"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/workload/history"
	"eddy/workload/report"
)

const (
	// prefixMessagesMin is the size from which only a prefix of a run is traced. Below it, a whole trace is cheap.
	prefixMessagesMin = 20_000
	// PrefixDir is the subdirectory of a stored run that holds the files of its traced prefix.
	PrefixDir = model.PrefixDir
)

// explainFromPrefix repeats only the beginning of a large run with a full trace, and reports whether that explains its
// failure. If it does not, the caller repeats the whole run, which finds the cause or reports why that is impossible.
func explainFromPrefix(s search, out *testbench.Outcome, follow Follow) bool {
	prefix, ok := diagnosis.PrefixOf(out)
	if !ok || out.Run.Net.All.Sends < prefixMessagesMin || prefix.Until > s.Options.TimeLimit {
		return false
	}

	dir, again, err := retrace(s.Simulation, out.Meta.Dir, func(run *testbench.Runner) {
		if run.Status().Elapsed > prefix.Until || s.ctx.Err() != nil {
			run.Interrupt()
		}
	})
	defer os.RemoveAll(dir)
	if err != nil || !sameUntil(prefix.Until, out.History, again.History) {
		return false
	}
	if err := markPrefix(dir, out); err != nil {
		return false
	}

	run := model.OpenContext(s.ctx, dir)
	if run.Err() != nil {
		return false
	}
	e := prefix.Explain(run, s.rerun, out)
	if e == nil {
		return false
	}

	if s.Programs == nil && !s.reproduces(out) { // Equal histories do not imply equal messages between the nodes.
		reportDifference(s, out, follow)
		return true
	}

	out.Meta.Cause = prose.ShortParagraph(report.Printable(e.Text))
	subject := e.Follow()

	kept := filepath.Join(out.Meta.Dir, PrefixDir)
	traced := *out
	traced.Meta.Dir = ""
	if out.Meta.Dir != "" && os.Rename(dir, kept) == nil {
		traced.Meta.Dir = kept
		out.Meta.Commands = nil // No command is needed to make the trace.
	}
	out.Meta.Commands = append(out.Meta.Commands, follow(&traced, subject)...)
	return true
}

// markPrefix records in the manifest of a rerun that it covers only the beginning of a run, and how to reproduce
// that run.
func markPrefix(dir string, whole *testbench.Outcome) error {
	run := model.Open(dir)
	if _, err := run.HasManifest(); err != nil {
		return err
	}

	made := run.Manifest()
	made.Prefix = true
	made.Again = redact.Args(whole.Meta.Replay)
	return made.Write(dir)
}

// sameUntil reports whether a rerun has reproduced a history up to a time.
func sameUntil(until time.Duration, first, second history.History) bool {
	n := slices.IndexFunc(first, func(op history.Op) bool { return op.Time > until })
	if n < 0 || n > len(second) {
		return false
	}

	return slices.EqualFunc(first[:n], second[:n], func(a, b history.Op) bool {
		return a.Time == b.Time && a.Process == b.Process && a.Type == b.Type && bytes.Equal(a.Whole(), b.Whole())
	})
}
