package actor

import (
	"cmp"
	"slices"
)

// Stats are the counters of one actor since its spawn.
type Stats struct {
	Path     string
	Received uint64 // messages handled
	Rejected int    // messages that were refused or dropped
	Restarts int
	Deepest  int    // most messages in the mailbox at once
	Waiting  int    // messages in the mailbox now
	Late     uint64 // answers after the deadline, and second answers
	Asking   int    // own requests without an answer yet
	View     string // its state as text, on a Simulator; see [Viewer]
}

// Viewer is implemented by actors that can describe their state in a few lines, for people. A [Simulator] calls View
// between steps; it must not change the state.
type Viewer interface{ View() string }

// censusRequest asks an actor for its census. The channel must have space for the reply.
type censusRequest chan<- *census

func (censusRequest) name() string        { return "stats" }
func (r censusRequest) undelivered(*loop) { r <- nil }

func (r censusRequest) apply(l *loop) {
	l.box.probe.flush(l, false)
	r <- l.census()
}

// census holds an actor's counters and the inboxes of its children.
type census struct {
	stats    Stats
	children []inbox
}

func (l *loop) census() *census {
	out := &census{stats: Stats{
		Path:     l.id.path,
		Received: l.received,
		Rejected: len(l.box.rejections),
		Restarts: int(l.restarts),
		Deepest:  int(l.deepest),
		Waiting:  l.waiting(),
		Late:     uint64(l.requests.late),
		Asking:   int(l.requests.waiting),
	}}
	for _, child := range l.family.members() {
		out.children = append(out.children, child.inbox)
	}
	return out
}

// Stats returns the counters of all actors, sorted by path. It leaves out actors that do not answer within a second.
// Handlers must not call it, because it waits.
func (s *System) Stats() []Stats {
	var all []Stats
	ask := []inbox{s.root}
	for len(ask) > 0 {
		counted := s.exec.census(ask[0])
		ask = ask[1:]
		if counted == nil {
			continue
		}
		ask = append(ask, counted.children...)
		if counted.stats.Path != "" {
			all = append(all, counted.stats)
		}
	}
	slices.SortFunc(all, func(a, b Stats) int { return cmp.Compare(a.Path, b.Path) })
	return all
}
