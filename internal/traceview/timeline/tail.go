package timeline

import (
	"context"
	"io"
	"math"
	"slices"
	"time"

	"eddy/internal/logformat/logline"
	"eddy/trace"
)

// These constants configure [Tail].
const (
	tailEvery   = 200 * time.Millisecond
	tailBacklog = 10 // number of existing lines that are shown at the start
)

// Tail writes the records and log lines that match a filter as the nodes
// produce them, starting with the last few that already exist. If raw is true,
// it writes the original JSON lines. Tail returns when the run finishes or ctx
// is cancelled, and reports the number of lines written.
func Tail(ctx context.Context, w io.Writer, logs *trace.Watcher, f trace.Filter, raw bool) (lines int, err error) {
	type line struct {
		step Step
		text string
	}
	var batch []line
	order := func() {
		slices.SortStableFunc(batch, func(a, b line) int {
			return compareSteps(&a.step, &b.step)
		})
	}
	p := NewPrinter(w)
	backlog := true // whether the batch holds the lines that existed at the start
	keepLatest := func() {
		order()
		batch = slices.Delete(batch, 0, max(len(batch)-tailBacklog, 0))
	}

	latest := make(map[string]time.Duration) // by node, the last time in its log
	add := func(e *trace.Record) {
		if e.Log.Timing == logline.Untimed { // The line is sorted after those that precede it in its log.
			e.At = latest[e.Node]
		} else if last, known := latest[e.Node]; !known || e.At > last {
			latest[e.Node] = e.At
		}

		isTooOld := backlog && len(batch) >= tailBacklog && e.At < batch[0].step.At
		if !f.Lets(e) || omits(e, f, raw) || isTooOld {
			return
		}
		step := listed(e)
		if f.Pattern != nil && !step.matches(f.Pattern) {
			return
		}
		if step.timing == logline.Untimed {
			step.Clock = math.MaxUint64
		}

		if raw {
			batch = append(batch, line{step, withSeconds(e.Raw, e.At)})
		} else {
			batch = append(batch, line{step, step.String()})
		}
		if backlog && len(batch) >= tailBacklog {
			keepLatest()
		}
	}

	for {
		finished := logs.Finished() // Check before polling, so that the last lines are not missed.
		if err := logs.PollAllLines(add); err != nil {
			return lines, err
		}

		order()
		for _, l := range batch {
			p.Line("%s", l.text)
		}
		lines += len(batch)
		batch = batch[:0]
		backlog = false

		if finished || p.Err() != nil || (logs.Replaced() && !logs.Running()) {
			return lines, p.Err()
		}
		select {
		case <-ctx.Done():
			return lines, nil
		case <-time.After(tailEvery):
		}
	}
}
