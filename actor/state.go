package actor

import (
	"cmp"
	"encoding/json"
	"slices"

	"eddy/internal/actorkit/inspect"
)

// State is the state of one actor between two steps.
type State struct {
	Path    string `json:"actor"`
	Handled uint64 `json:"handled"`        // the number of messages handled so far
	Queued  int    `json:"queued"`         // the messages and signals that were sent to it and have not been handled
	View    string `json:"view,omitempty"` // the actor's own description; see [Viewer]
	// Fields is the actor's state as JSON, obtained by reflection. Map keys are sorted, and values that are too deeply
	// nested or too long are replaced by a string that begins with "…". Fields with the tag `eddy:"-"` are omitted. It
	// is null for a [Func].
	Fields json.RawMessage `json:"fields"`
}

// stateLimits limits the depth and size of State.Fields for one actor.
var stateLimits = inspect.Limits{Depth: 8, Elements: 100, Bytes: 64 << 10, Once: true}

// States returns the states of all actors, sorted by path. The system must belong to a [Simulator] or a [Replay], and
// the call must be made between steps. For a live system, whose states belong to other goroutines, States returns nil.
func (s *System) States() (all []State) {
	if isLive(s.exec) {
		return nil
	}
	for next := []*core{&s.root.core}; len(next) > 0; next = next[1:] {
		l := next[0].inbox.(*loop)
		next = append(next, l.family.members()...)
		if l != s.root && !l.isWorker() && l.phase != ended {
			all = append(all, State{l.id.path, l.received, l.box.queue.len(), l.censusWithView().stats.View, inspect.Append(nil, l.typed.incarnation(), stateLimits)})
		}
	}
	slices.SortFunc(all, func(a, b State) int { return cmp.Compare(a.Path, b.Path) })
	return all
}

// censusWithView is like census, but also calls View. It is safe only on an executor that has a single goroutine.
func (l *loop) censusWithView() *census {
	out := l.census()
	if viewer, ok := l.typed.incarnation().(Viewer); ok {
		out.stats.View = viewer.View()
	}
	return out
}
