package maelstrom

import (
	"time"

	"eddy/internal/recheck"
	"eddy/testbench"
	"eddy/workload/report"
)

// startPollInterval is how often a running Maelstrom's store is checked for the start of the history.
const startPollInterval = 100 * time.Millisecond

// publishStart writes the history's start time to run.json as soon as Maelstrom announces it, so that commands that
// watch the run show the same times as commands that read it later. It runs in the background until stop is called.
func publishStart(options testbench.Options, meta report.Meta) (stop func()) {
	stopping := make(chan struct{})
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			if start := recheck.AnnouncedStart(currentDir(meta.Dir)); !start.IsZero() {
				// The file is written again at the end, where errors are reported.
				_ = testbench.BeginAt(options, meta, start)
				return
			}
			select {
			case <-stopping:
				return
			case <-time.After(startPollInterval):
			}
		}
	}()

	return func() {
		close(stopping)
		<-stopped
	}
}
