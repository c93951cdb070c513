package monitor

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// This file warns of mailboxes that keep growing. The watchdog measures the active actors in its rounds, so senders and
// idle actors pay nothing.

const (
	// backlogMin is the length up to which a backlog is harmless, however long it has grown.
	backlogMin = 10_000
	// growthMin is how long a backlog must have grown before it is reported.
	growthMin = 5 * time.Second
)

// backlogs follows the mailboxes that exceed their capacities.
type backlogs struct {
	interval time.Duration // between two rounds
	growing  map[*kernel.Actor]growth
	warned   map[string]bool // by path, so that it does not retain actors that have terminated
}

// growth describes a period in which a mailbox has stayed longer than it was at the start. The length need not rise in
// each round, because a producer may send in batches.
type growth struct {
	start, peak int // lengths of the mailbox
	age         time.Duration
}

func newBacklogs(interval time.Duration) backlogs {
	return backlogs{interval, make(map[*kernel.Actor]growth), make(map[string]bool)}
}

// checkBacklogs is called in each round, after the pings, which would otherwise look like growth in the next one.
func (w *watchdog) checkBacklogs() {
	b := &w.backlogs
	var overloaded []*kernel.Actor
	for a := range b.growing {
		if b.measure(a) {
			overloaded = append(overloaded, a)
		}
	}
	for a := range w.watched {
		b.follow(a)
	}
	if len(overloaded) == 0 || goroutine.Debugged() {
		return
	}

	slices.SortFunc(overloaded, comparePaths)
	for _, a := range overloaded {
		if len(b.warned) < warningsMax {
			b.warned[a.Path()] = true
			w.system.Report(backlogEvent(a, b.growing[a]))
		}
		delete(b.growing, a)
	}
}

// follow begins to follow an actor's mailbox if it exceeds its capacity.
func (b *backlogs) follow(a *kernel.Actor) {
	length := a.Mailbox().Length()
	if length <= a.Capacity() || b.warned[a.Path()] {
		return
	}
	if _, isFollowed := b.growing[a]; !isFollowed {
		b.growing[a] = growth{start: length, peak: length}
	}
}

// measure updates the growth of a mailbox, and reports whether it deserves a warning.
func (b *backlogs) measure(a *kernel.Actor) bool {
	g := b.growing[a]
	length := a.Mailbox().Length()
	if length <= g.start {
		delete(b.growing, a) // If the mailbox still exceeds its capacity, follow begins a new period.
		return false
	}

	// A burst that is being worked off may stay above its first measurement for long, but reaches no new peak.
	isNewPeak := length > g.peak
	g.peak = max(g.peak, length)
	g.age += b.interval
	b.growing[a] = g
	return isNewPeak && length > backlogMin && g.age >= growthMin
}

func backlogEvent(a *kernel.Actor, g growth) *kernel.Event {
	err := fmt.Errorf("actor %s is falling behind: its mailbox has grown from %d to %d messages in %v, and takes "+
		"ever more memory. Make its producers wait for its replies, use SendWait from outside the actors, "+
		"or shed load with actor.WhenFull", a.Path(), g.start, g.peak, g.age.Round(time.Second))
	return &kernel.Event{Kind: kernel.EventBacklog, Path: a.Path(), Count: g.peak, Err: err}
}
