package critical

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// Hold is a period in which an actor had stored a message, and had not replied to it yet.
type Hold struct {
	Node    string        `json:"node"`
	Actor   string        `json:"actor"`
	Message string        `json:"message"` // the ID of the request, or of a later message on its path
	From    time.Duration `json:"from_ns"`
	Until   time.Duration `json:"until_ns"`
}

// stretch is the state of the walk between a stored message and the reply to it.
type stretch struct {
	received *event // the handler that received the message; nil outside such a stretch
	hasTimer bool   // the walk has passed an actor's own timer
	isBroken bool   // a record shows that the causes of the reply do not begin at the message
	endedBy  string // the ID of the other client's request at which the walk has ended, if any
}

// storedBy returns the handler that received the message to which e replies, if the different handler replier has sent
// e. Otherwise it returns nil.
func (w *walk) storedBy(e, replier *event) *event {
	received := w.byID[nodeKey{e.node, e.cause}]
	switch {
	case e.cause == "" || received == nil || replier == nil || received == replier || w.cursor <= w.floor:
		return nil
	case replier.node != e.node || replier.actor == trace.Stdin || e.kind == trace.Tick || e.kind == trace.Timeout:
		return nil // The message e came from the network or a timer.
	case isRuntime(received):
		return nil
	case received.end() < w.floor && received.id != w.request.ID:
		return nil // The message is older than the request, so the walk cannot get back to it.
	}
	return received
}

// isRuntime reports whether a handler belongs to the runtime's actors for calls, tasks and the journal. Recorded causes
// explain their waits.
func isRuntime(e *event) bool {
	return e.actor == model.RPC || e.actor == actorpath.Handlers || onDisk(e, Handler) == Disk
}

// followStored walks back from the handler that replied to a stored message, until the handler that received it.
func (w *walk) followStored(received, replier *event) {
	outer := w.stretch
	floor := w.floor
	defer func() {
		w.stretch = outer
		w.floor = floor
	}()

	w.stretch = stretch{received: received}
	w.floor = max(floor, received.end())
	hold := Hold{Node: replier.node, Actor: replier.actor, Message: received.id, From: w.floor, Until: w.cursor}
	firstStep := len(w.steps)
	last := w.follow(replier)

	// If records are missing, they may be the ones that lead back to the message.
	isDetached := !w.isPartial && !w.descends(last, received)
	if hold.From >= hold.Until || !(w.isBroken || w.hasTimer || isDetached) {
		return
	}

	where := "by " + hold.Node + " " + hold.Actor
	if w.endedBy != "" {
		where += ", until " + w.endedBy + " arrived"
	}
	if w.isBroken || isDetached {
		w.take(Held, w.floor, where)
	}

	// The holds of other actors in the node, such as a link that the holder has asked, are parts of this one.
	isPart := func(h Hold) bool { return h.Node == hold.Node && hold.From <= h.From && h.Until <= hold.Until }
	w.path.Holds = append(slices.DeleteFunc(w.path.Holds, isPart), hold)

	steps := append([]*event{received, replier}, w.steps[firstStep:]...)
	if last != nil {
		steps = append(steps, last)
	}
	w.addMeanwhile(hold, steps)
}

// chainMax limits the search among the causes of an event, which have no end if an actor keeps itself busy.
const chainMax = 256

// descends reports whether ancestor is e or one of its recorded causes, on any node.
func (w *walk) descends(e, ancestor *event) bool {
	for n := 0; e != nil && n < chainMax; n++ {
		switch {
		case e == ancestor:
			return true
		case e.actor != trace.Stdout && len(w.read[nodeKey{e.node, e.id}]) > 0:
			e = w.departure(w.read[nodeKey{e.node, e.id}][0])
		default:
			e = w.byID[nodeKey{e.node, e.cause}]
		}
	}
	return false
}

// addMeanwhile adds the failures of the actors that took the steps of a hold. The latest step comes first.
func (w *walk) addMeanwhile(hold Hold, steps []*event) {
	actors := make(map[nodeKey]bool)
	lastSent := make(map[string]time.Duration) // by node, the time of its last message on the path
	nodes := make(map[string]bool)
	for _, e := range steps {
		nodes[e.node] = true
		if _, known := lastSent[e.node]; !known && e.actor == trace.Stdout {
			lastSent[e.node] = e.sent()
		} else if e.actor != trace.Stdout {
			actors[nodeKey{e.node, e.actor}] = true
		}
	}

	for actor := range actors {
		until, hasSent := lastSent[actor.node]
		if !hasSent {
			until = hold.Until
		}

		for _, a := range w.failures[actor] {
			wasOpen := a.At < until && (a.Until > hold.From || a.At >= steps[0].at)
			// Another node's message to a third node cannot have delayed the holder, unless it waited for the reply.
			isRelevant := a.Node == hold.Node || nodes[a.Dest] || a.TimedOut || a.Reply != ""
			if wasOpen && isRelevant && !w.attempts[a] {
				w.attempts[a] = false
			}
		}
	}
}

// sortedAttempts returns the attempts that the walk has collected, in the order of time.
func (w *walk) sortedAttempts() (sorted []Attempt) {
	firstLost := func(a *Attempt) string {
		if len(a.Lost) == 0 {
			return ""
		}
		return a.Lost[0].ID
	}
	inOrder := func(a, b *Attempt) int {
		return cmp.Or(
			cmp.Compare(a.At, b.At),
			cmp.Compare(a.Until, b.Until),
			cmp.Compare(a.Node+" "+a.Actor, b.Node+" "+b.Actor),
			cmp.Compare(a.Dest+" "+a.Type+" "+a.Error, b.Dest+" "+b.Type+" "+b.Error),
			cmp.Compare(firstLost(a), firstLost(b)),
		)
	}

	for _, a := range slices.SortedFunc(maps.Keys(w.attempts), inOrder) {
		attempt := *a
		attempt.OnPath = w.attempts[a]
		sorted = append(sorted, attempt)
	}
	return sorted
}
