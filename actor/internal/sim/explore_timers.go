package sim

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor/internal/kernel"
)

// The timers of different actors can overtake each other, because each may wait for Bounds.Delay once it is due. Those
// of one actor fire in the order of their deadlines, which depends on when they were set. Two of them race if the one
// that is set second is the shorter, and their deadlines are at most Bounds.Delay apart.
//
// If the second is about to be due first, its handler is suspended before it sets the timer, and time may pass until
// the order is reversed. The opposite case would need a wait before the first timer, when the second is still unknown.
// So the search keeps track of the orders that each race has had, and reports a race that has had only one.
//
// Timers of equal length keep their order, but a wait between their handlers would let a message come between them.
// They are too common to try that, so the search reports them if they always fire together, and a message follows.

// timerHistory is what a run knows about the timers of one actor.
type timerHistory struct {
	timers       []setTimer      // all that the actor has set
	handlers     int             // the number of handlers that it has begun
	races        []timerRace     // the races between timers that may be pending
	fired        []*raceCoverage // the races in which a timer has fired since the actor's last message
	firedIn      int             // the value of ordering.idles for which fired is valid
	delayedUntil time.Duration   // if not 0, time may pass until then before its handler sets a timer
}

// setTimer is a timer, or the timeout of a request, that an actor has set.
type setTimer struct {
	length  time.Duration
	step    int // the step that has set it
	handler int // the value of timerHistory.handlers at that step
}

// timerRace identifies a race across runs.
type timerRace struct {
	actor                     string
	first, second             int // indexes in timerHistory.timers
	firstLength, secondLength time.Duration
}

// raceCoverage is what the runs so far have shown about a race.
type raceCoverage struct {
	firstWon, secondWon bool // that timer has had the earlier deadline
	matters             bool // one timer has been due while both were pending
	apart               bool // their deadlines have differed
	followed            bool // the actor has got a message soon after one was due
}

// timerRaces holds the races of all runs of a search.
type timerRaces map[timerRace]*raceCoverage

// SettingTimer lets time pass before an actor sets a timer, if that changes the order of its timers.
func (sim *Simulator) SettingTimer(actor *kernel.Actor, length time.Duration) {
	r := sim.explored()
	q := queueOf(actor)
	if r == nil || r.bounds.Delay == 0 {
		return
	}

	length = max(length, 0)
	if r.ordering.inHandler() && r.ordering.current == q {
		r.delayTimer(q, length)
	}

	r.addTimerRaces(q, length)
	a := q.ordered
	a.timers = append(a.timers, setTimer{length: length, step: r.steps, handler: a.handlers})
}

// delayTimer suspends a handler that is about to set a timer, once for each timer that could overtake the new one. If
// all of them have, the handler may wait for the rest of Bounds.Delay, which lets later timers come in between. As
// elsewhere, no time passes within a step, so the timers that the current step has set do not count.
func (r *exploredRun) delayTimer(q *queue, length time.Duration) {
	o := r.ordering
	a := q.ordered
	step := r.steps
	start := o.sim.time
	limit := min(kernel.Later(start, r.bounds.Delay), kernel.Never-1)

	for o.sim.time < limit && !o.finished {
		now := o.sim.time
		tie := kernel.Never // At this time, the new timer gets the same deadline as another one.
		for i, at := range q.actor.PendingTimers {
			if a.timers[i].step != step && at != kernel.Never && at-length > now {
				tie = min(tie, at-length)
			}
		}
		if tie > limit && now == start {
			return
		}

		a.delayedUntil = min(kernel.Later(tie, 1), limit) // Unlike a tie, this lets a message come between the timers.
		o.suspend(nil)
		a.delayedUntil = 0
		o.touchAll() // Time may be unable to pass until other steps have been taken.
		if o.sim.time == now {
			return
		}
	}
}

// nextTime returns the time until which the step timePasses lasts, if there is one.
func (o *ordering) nextTime() (at time.Duration, found bool) {
	at, found = o.sim.events.next()
	for _, q := range o.sim.ready {
		if until := q.ordered.delayedUntil; until > o.sim.time && (!found || until < at) {
			at = until
			found = true
		}
	}
	return at, found
}

// addTimerRaces notes the races between the actor's pending timers and the one that it is setting.
func (r *exploredRun) addTimerRaces(q *queue, length time.Duration) {
	if r.timerRaces == nil {
		return
	}

	a := q.ordered
	due := kernel.Later(q.simulator.time, length)
	previous := -1 // the latest pending timer of the same length
	for i := range q.actor.PendingTimers {
		if a.timers[i].length == length {
			previous = max(previous, i)
		}
	}

	for i, at := range q.actor.PendingTimers {
		first := a.timers[i]
		swappable := first.length > length && at-due <= r.bounds.Delay && due-at < r.bounds.Delay
		separable := first.length == length && first.handler != a.handlers && i == previous
		if !swappable && !separable {
			continue
		}

		race := timerRace{
			actor:        nameOf(q.actor),
			first:        i,
			second:       len(a.timers),
			firstLength:  first.length,
			secondLength: length,
		}
		c := r.timerRaces[race]
		if c == nil {
			c = &raceCoverage{}
			r.timerRaces[race] = c
		}
		c.firstWon = c.firstWon || at <= due
		c.secondWon = c.secondWon || at > due
		c.apart = c.apart || at != due
		a.races = append(a.races, race)
	}
}

// checkTimerRaces notes which races matter to an actor that begins a step, and forgets those that are over.
func (r *exploredRun) checkTimerRaces(q *queue) {
	a := q.ordered
	if a.firedIn != r.ordering.idles {
		// The system has been idle since those timers fired, so no later message could have come between them.
		a.fired = nil
		a.firedIn = r.ordering.idles
	}

	// The step takes the oldest arrival. A notice reports the end of a child, and is neither a message nor a timer.
	takesMessageOrTimer := len(a.arrivals) > 0 && !a.arrivals[0].notice
	if !takesMessageOrTimer {
		return
	}

	firesTimers := a.arrivals[0].signal == kernel.WakeSignal
	if !firesTimers {
		for _, c := range a.fired {
			c.followed = true
		}
		a.fired = nil
		return
	}

	// A race matters if one of its timers fires while the other is still pending.
	a.races = slices.DeleteFunc(a.races, func(race timerRace) bool {
		pending := 0
		earliest := kernel.Never
		for i, at := range q.actor.PendingTimers {
			if i == race.first || i == race.second {
				pending++
				earliest = min(earliest, at)
			}
		}
		if c := r.timerRaces[race]; pending == 2 && earliest <= q.simulator.time {
			c.matters = true
			a.fired = append(a.fired, c)
		}
		return pending < 2
	})
}

// gap describes the races that have had only one order. It is empty if there are none.
func (races timerRaces) gap() string {
	var open []string
	for race, c := range races {
		switch equal := race.firstLength == race.secondLength; {
		case equal && c.followed && !c.apart:
			open = append(open, fmt.Sprintf("%s sets two timers of %v, which always fired together, "+
				"although a wait between their handlers might let a message come between them",
				race.actor, race.firstLength))
		case !equal && c.matters && c.firstWon != c.secondWon:
			open = append(open, fmt.Sprintf("%s sets a timer of %v and later one of %v, "+
				"which fired in only one order, although a wait of up to Bounds.Delay might swap them",
				race.actor, race.firstLength, race.secondLength))
		}
	}

	switch len(open) {
	case 0:
		return ""
	case 1:
		return open[0]
	}
	return fmt.Sprintf("%s (one of %d such pairs)", slices.Min(open), len(open))
}
