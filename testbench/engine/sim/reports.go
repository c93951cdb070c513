package sim

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/actorkit/imbalance"
	"eddy/internal/nodekit/overrides"
)

// reports holds what the current process of a node has reported about its actors; see package hosted. It is empty for
// nodes that are not programs built on Eddy.
type reports struct {
	running map[string]hosted.Counters // by path
	spawned map[string]bool            // the paths of all actors so far; filled only if the run has overrides
	effects overrides.Effects
}

func newReports(texts []string) reports {
	return reports{make(map[string]hosted.Counters), make(map[string]bool), overrides.NewEffects(texts)}
}

// Reported receives a report of the node's program.
func (n *host) Reported(kind hosted.Kind, content []byte) {
	var e hosted.Event
	switch r := &n.reports; {
	case kind == hosted.KindCounters:
		c := hosted.ParseCounters(content)
		r.running[c.Path] = c
	case kind != hosted.KindEvent || json.Unmarshal(content, &e) != nil:
	case e.Kind == hosted.Changed:
		r.effects.Changed(e.Path, e.Text)
	default:
		n.reportedEvent(&e)
	}
}

// Stderr receives what the node's program writes to its standard error.
func (n *host) Stderr(text []byte) { n.run.loggedPanics.AddStderr(n.id, n.run.Now(), text) }

func (n *host) reportedEvent(e *hosted.Event) {
	r := &n.reports
	seen := &n.run.seen
	record := actor.Record{Kind: actor.RecordKind(e.Kind), Path: e.Path, Count: e.Count}

	switch record.Kind {
	case actor.RecordSpawn:
		if e.Path != "" && len(r.effects) > 0 {
			r.spawned[e.Path] = true
		}
	case actor.RecordStop:
		delete(r.running, e.Path)
	case actor.RecordOverrideRejected:
		if len(seen.Rejected) == 0 { // Only the first is shown.
			seen.Rejected = append(seen.Rejected, e.Text)
		}
	case actor.RecordPanic:
		record.Err = &actor.PanicError{Value: e.Text, Place: e.Place}
	case actor.RecordRestart:
		record.Err = errors.New(e.Text)
	}
	n.run.actorEvents.Add(n.id, n.run.Now(), &record)
}

// addTo adds the actors of the process, and the effects of the overrides on them, to those of the run.
func (r *reports) addTo(seen *overrides.Seen) {
	if len(r.spawned) > 0 {
		seen.AddDefaults(r.effects.Defaults())
		seen.Groups = append(seen.Groups, r.effects.Groups()...)
		seen.Paths = append(seen.Paths, slices.Sorted(maps.Keys(r.spawned))...)
	}
}

func (r *reports) sorted() []hosted.Counters {
	byPath := func(a, b hosted.Counters) int { return strings.Compare(a.Path, b.Path) }
	return slices.SortedFunc(maps.Values(r.running), byPath)
}

// stats returns the counters of the service's actors. As for other nodes, that excludes the writer of the output.
func (r *reports) stats() (all []actor.Stats) {
	for _, c := range r.sorted() {
		if c.Path != "stdout" {
			all = append(all, actor.Stats{
				Path:     c.Path,
				Received: uint64(c.Handled),
				Rejected: int(c.Rejected),
				Deepest:  int(c.Deepest),
			})
		}
	}
	return all
}

func (r *reports) loads(node string) (all []imbalance.Load) {
	for _, c := range r.sorted() {
		all = append(all, imbalance.Load{Node: node, Path: c.Path, Handled: c.Handled, Busy: c.Busy})
	}
	return all
}
