package tracecmd

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"eddy/internal/cli/command"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/rundir"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// abandonedAfter is how long all files of a run must stay unchanged before --tail assumes that its command was killed.
const abandonedAfter = 5 * time.Minute

// runTail implements --tail.
func (c *traceCommand) runTail(to io.Writer, paths []string) error {
	logs, err := trace.Watch(paths...)
	if err != nil {
		return err
	}

	interrupt, release := progress.UntilInterrupt()
	defer release()
	ctx, cancel := context.WithCancelCause(interrupt)
	defer cancel(nil)
	if dir := logs.Dir(); dir != "" {
		paths = []string{dir} // A link may point to another run by the end.
		go func() { cancel(awaitFailure(ctx, dir)) }()
	}

	lines, err := timeline.Tail(ctx, to, logs, c.filter, c.json)
	if err != nil || interrupt.Err() != nil {
		return err
	}

	if run := model.Open(paths...); run.Err() == nil { // Only now are all its log messages known.
		command.Warn(recheck.PrefixWarnings(run))
		if c.json {
			command.Warn(skippedPlainLines(run, c.filter))
		}
		if lines == 0 && logs.Finished() {
			if err := c.checkEvents(run); err != nil {
				return err
			}
		}
	}

	switch {
	case logs.Finished() && lines == 0:
		advice := model.Open(logs.Dir()).HowToTrace()
		fmt.Fprintf(os.Stderr, "The run has finished, and no line matches. %s to record their actors.\n", advice)
	case logs.Finished():
		fmt.Fprintln(os.Stderr, "The run has finished.")
	case ctx.Err() != nil:
		fmt.Fprintf(os.Stderr, "The run has no results: %v.\n", context.Cause(ctx))
	}
	return nil
}

// awaitFailure waits until the run in dir has stopped without results, or ctx is cancelled, and returns the reason.
func awaitFailure(ctx context.Context, dir string) (reason error) {
	for reason == nil {
		reason = failureOf(dir)
		select { // After a failure, this leaves time to print the last lines.
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
	return reason
}

// failureOf returns the reason why the run in dir has stopped without results, or nil if it may still be running.
func failureOf(dir string) error {
	if path := filepath.Join(dir, stored.ErrorFile); rundir.Exists(path) {
		return fmt.Errorf("it could not run; see %s", path)
	}
	if exit := jepsenlog.LoggedExit(dir); exit != nil {
		return fmt.Errorf("%s crashed with %s; eddy check gives the reason", report.OneLine(exit.Node), exit.Status)
	}
	if !changedSince(dir, time.Now().Add(-abandonedAfter)) {
		return fmt.Errorf("it seems to have stopped, because none of its files has changed for %.0f minutes",
			abandonedAfter.Minutes())
	}
	return nil
}

// changedSince reports whether any file under dir has been modified after the given time.
func changedSince(dir string, since time.Time) (changed bool) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // The callback returns no error.
		if info, err := os.Stat(path); err == nil && info.ModTime().After(since) {
			changed = true
			return fs.SkipAll
		}
		return nil
	})
	return changed
}
