package timeline

import (
	"context"
	"io"
	"slices"
	"time"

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
	p, backlog := NewPrinter(w), true
	keepLatest := func() {
		order()
		batch = slices.Delete(batch, 0, max(len(batch)-tailBacklog, 0))
	}
	add := func(e *trace.Record) {
		if !f.Lets(e) || omits(e, raw) || backlog && len(batch) >= tailBacklog && e.At < batch[0].step.At {
			return
		}
		step, text := listed(e), withSeconds(e.Raw, e.At)
		if !raw {
			text = step.String()
		}
		if batch = append(batch, line{step, text}); backlog && len(batch) >= tailBacklog {
			keepLatest()
		}
	}
	for {
		finished := logs.Finished() // Check before polling, so that the last lines are not missed.
		if err := logs.Poll(add, func(*trace.MetricsLine) {}); err != nil {
			return lines, err
		}
		order()
		for _, l := range batch {
			p.Line("%s", l.text)
		}
		lines, batch, backlog = lines+len(batch), batch[:0], false
		if finished || p.Err() != nil || logs.Replaced() && !logs.Running() {
			return lines, p.Err()
		}
		select {
		case <-ctx.Done():
			return lines, nil
		case <-time.After(tailEvery):
		}
	}
}
