package timeline

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"eddy/trace"
)

// Parameters of Tail.
const (
	tailEvery   = 200 * time.Millisecond
	tailBacklog = 10 // lines that are shown of what the logs held before
)

// Tail writes the records and log lines that pass a filter as the nodes write them, beginning with the last few that
// exist. raw selects the JSON lines themselves. Tail returns the number of lines when the run has finished or ctx is
// cancelled.
func Tail(ctx context.Context, w io.Writer, logs *trace.Watcher, f trace.Filter, raw bool) (lines int, err error) {
	type line struct {
		at    time.Duration
		clock uint64
		text  string
	}
	var batch []line
	order := func() {
		slices.SortStableFunc(batch, func(a, b line) int {
			return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.clock, b.clock))
		})
	}
	p, backlog := NewPrinter(w), true
	keepLatest := func() {
		order()
		batch = slices.Delete(batch, 0, max(len(batch)-tailBacklog, 0))
	}
	add := func(e *trace.Record) {
		if !f.Lets(e) || backlog && len(batch) >= tailBacklog && e.At < batch[0].at {
			return
		}
		text := string(e.Raw)
		if !raw {
			text = listed(e)
		}
		if batch = append(batch, line{e.At, e.Clock, text}); backlog && len(batch) >= tailBacklog {
			keepLatest()
		}
	}
	for {
		finished := logs.Finished() // checked first, so that the last lines are read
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
