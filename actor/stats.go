package actor

import (
	"cmp"
	"slices"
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
type Viewer interface{ View() string }

// censusRequest asks an actor for a snapshot of its counters. The channel must have space for the reply.
type censusRequest chan<- *census

func (censusRequest) name() string        { return "stats" }
func (r censusRequest) undelivered(*loop) { r <- nil }
func (r censusRequest) apply(l *loop)     { r <- l.census() }

// census is a snapshot of an actor's counters, together with its children.
type census struct {
	stats    Stats
	children []*loop
}

func (l *loop) census() *census {
	out := &census{stats: Stats{
		Path:     l.id.path,
		Received: l.received,
		Rejected: len(l.box.rejections),
		Restarts: int(l.restarts),
		Deepest:  int(l.maxDepth),
		Waiting:  l.box.queue.len(),
		Late:     uint64(l.late),
	}}
	for _, d := range l.timers.all() {
		if _, isRequest := d.owner.(pendingRequest); isRequest && d.at != never {
			out.stats.Asking++
		}
	}
	for _, child := range l.family.members() {
		out.children = append(out.children, child.inbox.(*loop))
	}
	return out
}

// Stats returns the counters of all actors, sorted by path. It omits actors that do not respond within a second. It
// blocks, so handlers must not call it.
func (s *System) Stats() []Stats {
	var all []Stats
	queue := []*loop{s.root}
	for len(queue) > 0 {
		result := s.exec.census(queue[0])
		queue = queue[1:]
		if result == nil {
			continue
		}
		queue = append(queue, result.children...)
		if result.stats.Path != "" {
			all = append(all, result.stats)
		}
	}
	slices.SortFunc(all, func(a, b Stats) int { return cmp.Compare(a.Path, b.Path) })
	return all
}
