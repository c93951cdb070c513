// Package liveactors adds the metrics of the actors to the outcome of a run of processes. They never change a verdict.
package liveactors

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"os"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/imbalance"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
)

// Read sets out.Run.Actors from the metrics in the node logs. If one of the values of --actor was rejected, was not
// applied or matched no actor, it sets out.Err.
func Read(out *testbench.Outcome, actorFlags []string) {
	if out.Err != nil || out.Interrupted || out.Meta.Dir == "" {
		return
	}

	var seen overrides.Seen
	out.Run.Actors.Watch(out.Options.Overrides)
	if m := model.Open(out.Meta.Dir); m.Err() == nil {
		run := m.Files()
		addTotals(&out.Run.Actors, run)
		addBusyShares(out, run)
		if len(actorFlags) > 0 {
			seen = configurable(run)
			out.Run.Actors.Defaults = seen.Defaults()
			for _, log := range run.Logs {
				seen.Rejected = append(seen.Rejected, rejections(log)...)
			}
		}
	}
	out.NoteOverrides(seen.Check(actorFlags))
}

// addTotals adds the counts of all actors over the whole run, and describes any imbalance between shards.
func addTotals(actors *testbench.Actors, run *trace.Run) {
	all, _ := run.Metrics(0, 0) // A log that cannot be read has no metrics.
	var loads []imbalance.Load
	for _, m := range all {
		loads = append(loads, imbalance.Load{Node: m.Node, Path: m.Path, Handled: m.Handled, Busy: m.Busy})
		if m.Path == "stdout" { // The simulator does not count it either.
			continue
		}
		actors.Add(m.Node, actor.Stats{
			Path:     m.Path,
			Received: uint64(m.Handled),
			Rejected: int(m.Rejected),
			Deepest:  m.Deepest,
		})
	}
	actors.Imbalance = imbalance.Describe(loads)
}

// addBusyShares records the utilisation of the busiest actor and, under an open-loop load, of the busiest stdin reader.
// Both refer to the time in which clients sent requests.
func addBusyShares(out *testbench.Outcome, run *trace.Run) {
	var from time.Duration
	if len(out.History) > 0 {
		from = out.History[0].Time
	}
	to := from + out.Options.TimeLimit

	if out.Options.OpenLoop {
		from += out.Options.TimeLimit / 4 // The first intervals may have begun before the load.
		out.Run.Actors.ReaderBusy = readerBusy(run, from, to)
	}

	if loaded, _ := run.Metrics(from, to); len(loaded) > 0 {
		busiest := slices.MaxFunc(loaded, func(a, b trace.ActorMetrics) int {
			return cmp.Compare(a.BusyShare(), b.BusyShare())
		})
		out.Run.Actors.Hottest = busiest.Path
		out.Run.Actors.BusyShare = busiest.BusyShare()
	}
}

// configurable describes the actors whose nodes apply --actor. Other programs may log metrics too, with package zaplog.
func configurable(run *trace.Run) (seen overrides.Seen) {
	paths := map[string]bool{}
	_ = run.EachMetricsLine(func(line *trace.MetricsLine) error { // A log that cannot be read has no metrics.
		if len(line.Overrides) > 0 {
			seen.AddDefaults(line.Defaults)
			seen.Groups = slices.Compact(append(seen.Groups, line.Groups...))
			for _, m := range line.Actors {
				paths[m.Path] = true
			}
		}
		return nil
	})

	seen.Paths = slices.Sorted(maps.Keys(paths))
	return seen
}

// readerBusy returns the utilisation of the busiest stdin reader, in the intervals that end in the range (from, to].
func readerBusy(run *trace.Run, from, to time.Duration) (share float64) {
	busy := make(map[string]time.Duration)
	span := make(map[string]time.Duration)
	_ = run.EachMetricsLine(func(m *trace.MetricsLine) error { // A log that cannot be read has no metrics.
		if m.At > from && m.At <= to {
			busy[m.Node] += m.ReaderBusy
			span[m.Node] += m.Interval
		}
		return nil
	})

	for node := range span {
		share = max(share, float64(busy[node])/float64(span[node]))
	}
	return min(share, 1)
}

// rejections returns the reasons for the rejected overrides at the beginning of a log, where the actors are spawned.
func rejections(log string) (reasons []string) {
	file, err := os.Open(log)
	if err != nil {
		return nil
	}
	defer file.Close()

	head := make([]byte, 4<<20)
	n, _ := file.ReadAt(head, 0)

	kind := string(actor.RecordOverrideRejected)
	for line := range bytes.Lines(head[:n]) {
		var fields struct{ Event, Error string }
		if bytes.Contains(line, []byte(kind)) && json.Unmarshal(line, &fields) == nil && fields.Event == kind {
			reasons = append(reasons, fields.Error)
		}
	}
	return reasons
}
