package actor

import (
	"cmp"
	"encoding/json"
	"slices"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/actorkit/inspect"
)

// Stats holds the counters of one actor since it was spawned.
type Stats struct {
	Path     string
	Received uint64 // messages handled
	Rejected int    // messages that were rejected or dropped
	Restarts int
	Deepest  int    // high-water mark of the mailbox, in messages
	Waiting  int    // current number of messages in the mailbox
	Late     uint64 // replies that arrived after their deadline, and duplicate replies
	Asking   int    // number of outstanding requests that the actor has sent, except those without a deadline
	View     string // the actor's state as text, on a Simulator; see [Viewer]
}

// Viewer is implemented by actors that can describe their state in a few human-readable lines. A [Simulator] calls View
// between steps. View must not modify the state.
//
// A message, or the body of a node's request, may implement Viewer too. A trace then calls View before the handler, and
// records the result as the message's text, which eddy trace prints instead of the fields.
type Viewer interface{ View() string }

// Stats returns the counters of all actors, sorted by path. It omits actors that do not respond within a second. It
// blocks, so handlers must not call it.
func (s *System) Stats() []Stats {
	var all []Stats
	responding, _ := s.inner.Stats()
	for _, stats := range responding {
		all = append(all, Stats(stats))
	}
	slices.SortFunc(all, func(a, b Stats) int { return cmp.Compare(a.Path, b.Path) })
	return all
}

// State is the state of one actor between two steps.
type State struct {
	Path    string `json:"actor"`
	Handled uint64 `json:"handled"`        // the number of messages handled so far
	Queued  int    `json:"queued"`         // the messages and signals that were sent to it and have not been handled
	View    string `json:"view,omitempty"` // the actor's own description; see [Viewer]
	// Fields is the actor's state as JSON, obtained by reflection. Map keys are sorted, and values that are too deeply
	// nested or too long are replaced by a string that begins with "…". Fields with the tag `eddy:"-"` are omitted.
	// It is null for a [Func].
	Fields json.RawMessage `json:"fields"`
}

// States returns the states of all actors, sorted by path. The system must belong to a [Simulator] or a [Replay], and
// the call must be made between steps. For a live system, whose states belong to other goroutines, States returns nil.
func (s *System) States() (all []State) {
	if kernel.IsLive(s.inner.Executor()) && hosted.Query() == "" { // During a query, the other goroutines stand still.
		return nil
	}

	for next := []*kernel.Actor{s.inner.Root()}; len(next) > 0; next = next[1:] {
		actor := next[0]
		next = append(next, actor.Children()...)
		if actor != s.inner.Root() && !actor.IsWorker() && actor.Phase() != kernel.Terminated {
			all = append(all, State{
				Path:    actor.Path(),
				Handled: actor.Received(),
				Queued:  actor.Queue().Len(),
				View:    actor.CensusWithView().Stats.View,
				Fields:  inspect.Append(nil, actor.Incarnation(), kernel.StateLimits),
			})
		}
	}

	slices.SortFunc(all, func(a, b State) int { return cmp.Compare(a.Path, b.Path) })
	return all
}
