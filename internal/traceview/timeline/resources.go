package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/explain/stores"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

// resource is an actor of the program, or a key of a store. It takes one step at a time.
type resource struct {
	name   string
	turns  []*turn // in the order in which it took them
	focus  int     // the position of the followed message, or else of the last step of its family; -1 without one
	pinned bool    // the focus is on the followed message
}

// turn is one step at a resource.
type turn struct {
	at             time.Duration
	node, id, text string
	root           uint64 // see [family.rootOf]
}

// These constants bound the search for the steps around those of the followed request.
const (
	turnsExamined = 500             // before its first step at a resource, and after each one
	turnsWithin   = 5 * time.Second // the timeout of a client
	causesMax     = 256             // a longer chain of causes is an endless exchange rather than a request
	turnRunesMax  = 80
)

// isRuntime reports whether an actor belongs to the runtime. Such an actor holds none of the program's state.
func isRuntime(actor string) bool {
	switch top, _, _ := strings.Cut(actor, "/"); top {
	case trace.Stdin, trace.Stdout, model.RPC, actorpath.Handlers, "journal":
		return true
	}
	return actorpath.IsWorker(actor)
}

// add appends a step, unless it is too far from the steps of the followed request.
func (r *resource) add(t *turn, isOwn bool, followed string) {
	switch {
	case isOwn && !r.pinned:
		r.focus = len(r.turns)
		r.pinned = t.id == followed
	case r.focus < 0 && len(r.turns) == 2*turnsExamined:
		r.turns = slices.Delete(r.turns, 0, turnsExamined)
	case r.focus >= 0 && len(r.turns) > r.focus+turnsExamined:
		return
	}
	r.turns = append(r.turns, t)
}

// positions returns the positions of the steps, by their root.
func (r *resource) positions() map[uint64][]int {
	all := make(map[uint64][]int)
	for i, t := range r.turns {
		all[t.root] = append(all[t.root], i)
	}
	return all
}

func (r *resource) distance(position int) int { return max(position-r.focus, r.focus-position) }

// nearest returns up to n of the positions, beginning with the closest to the focus.
func (r *resource) nearest(positions []int, n int) []int {
	sorted := slices.SortedStableFunc(slices.Values(positions), func(a, b int) int {
		return r.distance(a) - r.distance(b)
	})
	return sorted[:min(n, len(sorted))]
}

// resourcesOf returns the resources at which the timeline has steps, and the root of the followed message.
func (s *Timeline) resourcesOf(m *model.Run, f *family) (all []*resource, own uint64, err error) {
	actors := make(map[[2]string]*resource)
	usesStore := false
	for _, step := range s.Steps {
		if step.isShared { // A batch does the work of other requests by design.
			continue
		}
		if key := [2]string{step.Node, step.Actor}; !isRuntime(step.Actor) && actors[key] == nil {
			actors[key] = &resource{name: prose.ShortName(step.Node) + " " + prose.ShortName(step.Actor), focus: -1}
			all = append(all, actors[key])
		}
		usesStore = usesStore || wire.IsService(step.Peer)
	}
	if all == nil && !usesStore {
		return nil, 0, nil
	}

	around := model.Period{From: s.Steps[0].At - turnsWithin, Until: s.Steps[len(s.Steps)-1].At + turnsWithin}
	requests := make(map[uint64]bool)  // the hashes of the clients' requests
	waits := make(map[uint64]bool)     // the hashes of the runtime's timers
	results := make(map[string]string) // what an actor has replied to a request handler, by the ID of the call
	_, err = m.Files().Records(func(e *trace.Record) error {
		switch r := actors[[2]string{e.Node, e.Actor}]; {
		case !around.Holds(e.At):
		case r != nil && e.Handled():
			r.add(turnOfRecord(e), f.has(e.ID), s.Of)
		case e.Actor == trace.Stdin && wire.IsClient(e.Src) && e.Type != "init" && e.Type != "topology":
			requests[f.hash(e.ID)] = true
		case e.Kind == trace.Tick && isRuntime(e.Actor):
			waits[f.hash(e.ID)] = true
		case e.Actor == actorpath.Handlers && actors[[2]string{e.Node, e.From}] != nil:
			results[string(e.Cause)] = bothEnds(string(jsontext.NonNull(e.Body, "Value")), turnRunesMax/2)
		}
		return nil
	})

	if err == nil && usesStore {
		keys := make(map[string]*resource)
		err = stores.ReplayUntil(m, around.Until, func(a *stores.Access) {
			if !around.Holds(a.At) {
				return
			}

			name := a.Store + a.Key
			if keys[name] == nil {
				keys[name] = &resource{name: "key " + report.Clip(a.Key) + " of " + a.Store, focus: -1}
				all = append(all, keys[name])
			}
			keys[name].add(turnOfAccess(a), f.has([]byte(a.Reply)), s.Of)
		})
	}

	own = f.rootOf(s.Of, waits, requests)
	all = slices.DeleteFunc(all, func(r *resource) bool { return r.focus < 0 })

	for _, r := range all {
		for i, t := range r.turns {
			t.root = f.rootOf(t.id, waits, requests)
			if f.has([]byte(t.id)) {
				t.root = own
			}

			// The family ends where a handler sleeps, but the request continues.
			if t.root == own && wire.IsClient(s.Of) {
				r.focus = i
			}
			if result := results[t.id]; result != "" && result != "{}" {
				t.text += " -> " + result
			}
		}
	}
	return all, own, err
}

func turnOfRecord(e *trace.Record) *turn {
	contents := bothEnds(cmp.Or(e.Words(), bodyOf(e)), turnRunesMax)
	text := string(e.ID) + " " + prose.ShortName(e.Type)
	if len(e.Text) > 0 {
		text += ":"
	}
	return &turn{at: e.At, node: e.Node, id: string(e.ID), text: strings.TrimSpace(text + " " + contents)}
}

func turnOfAccess(a *stores.Access) *turn {
	shorten := func(value string) string {
		return bothEnds(cmp.Or(value, "nothing"), turnRunesMax/2)
	}
	text := prose.ShortName(a.Type) + " " + shorten(a.Value)
	if a.Type == "cas" {
		text = "cas " + shorten(a.From) + " -> " + shorten(a.Value)
	}

	switch {
	case a.Stale():
		text += ", stale"
	case a.Failed && a.Type != "read":
		text += ", rejected"
	}
	return &turn{at: a.At, node: a.Node, id: a.Reply, text: a.Reply + " " + text}
}

// bothEnds shortens a text in its middle, because two versions of a list usually differ at the end.
func bothEnds(text string, limit int) string {
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}
	return string(runes[:limit/2]) + "…" + string(runes[len(runes)-limit/2:])
}

// rootOf returns the hash of the client's request or the timer with which the causes of a message began, on any node.
// waits are the timers of the runtime, as in a handler that sleeps. Such a timer continues a request, if there is one.
func (f *family) rootOf(id string, waits, requests map[uint64]bool) uint64 {
	at := f.hash([]byte(id))
	var latestWait uint64
	for range causesMax {
		if requests[at] {
			return at
		}

		i, found := findRelation(f.relations, at)
		isProgramTimer := found && f.relations[i].Tick && !waits[at]
		if !found || isProgramTimer {
			break
		}

		if waits[at] {
			latestWait = cmp.Or(latestWait, at)
		}
		at = f.relations[i].Cause
	}
	return cmp.Or(latestWait, at)
}
