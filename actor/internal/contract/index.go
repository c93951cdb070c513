package contract

import (
	"fmt"
	"math"
	"time"

	"eddy/actor"
)

// absent is the position of an event that has not happened. It is greater than all other positions.
const absent = math.MaxInt

// index organises the events of a history by item and by actor. Events are named by their positions in the history.
type index struct {
	*History
	items  []*indexedItem
	byItem map[*item]*indexedItem
	actors []*life
	lives  map[*spec]*life

	// causedByStopped holds the events in the handler of a message from Stopped, and in the handlers that it causes.
	causedByStopped map[int]bool

	systemStops, stopHasBegun, systemStopped int
	violations                               []Violation
}

// indexedItem is an item together with the positions of its events.
type indexedItem struct {
	*item
	positions map[eventKind][]int
	left      int            // the end of the step that handled the item
	route     []*indexedItem // the item itself, followed by the hops that have passed it on

	fromStopped bool // a Stopped method has made the call
}

// lastHop returns the item that has carried a request to its final receiver.
func (it *indexedItem) lastHop() *indexedItem { return it.route[len(it.route)-1] }

// panicked returns the first position at which a handler of a request has panicked, on any hop.
func (x *index) panicked(it *indexedItem) int {
	at := absent
	for _, h := range it.route {
		if h.left != absent && !x.events[h.left].ok {
			at = min(at, h.left)
		}
	}
	return at
}

// first returns the position of the item's first event of a kind.
func (it *indexedItem) first(kind eventKind) int {
	if all := it.positions[kind]; len(all) > 0 {
		return all[0]
	}
	return absent
}

// life holds the events of one actor.
type life struct {
	*spec
	spawn        *indexedItem
	incarnations []*incarnation
	steps        []int          // the beginnings and ends of all steps
	inbox        []*indexedItem // the messages and requests that were sent to the actor
	stops        []*indexedItem // the requests to stop it
	children     []*life
	lostWork     bool // the observer has been told that work or its result was discarded
	stats        int  // the counted event

	hasHandledFarewell bool // see index.causedByStopped

	stopped, terminated, escalated, abandoned int
}

// incarnation holds the events of one incarnation of an actor.
type incarnation struct {
	constructed int
	started     int   // the normal end of the constructor
	failed      int   // the end of a step by a panic
	cleanups    []int // the beginnings of its cleanups
	restarted   int   // the record of the restart that ended the incarnation
}

// ended returns a position by which the incarnation of an actor has certainly ended.
func (l *life) ended(incarnation int) int {
	i := l.incarnations[incarnation]
	return min(i.failed, i.restarted, l.escalated, l.stopped, l.terminated)
}

// isDown reports whether the actor is in a backoff that never ends.
func (l *life) isDown() bool {
	return l.staysDown() && len(l.incarnations) > 0 && l.incarnations[0].restarted != absent && l.terminated == absent
}

func (h *History) index() *index {
	x := &index{
		History:         h,
		byItem:          make(map[*item]*indexedItem),
		lives:           make(map[*spec]*life),
		causedByStopped: make(map[int]bool),
		systemStops:     absent,
		stopHasBegun:    absent,
		systemStopped:   absent,
	}

	byPath := make(map[string]*life) // A path that is reused stands for the actor that started last.
	steps := make(map[*spec]*event)  // the beginning of each actor's latest step
	for i, e := range h.events {
		if e.item != nil {
			x.addItemEvent(i, e)
		}
		x.followFarewells(i, e, steps)

		l := x.lives[e.actor]
		if e.path != "" {
			l = byPath[e.path]
		}
		switch {
		case e.kind == invoked && e.item.kind == spawn:
			byPath[e.item.to.path] = x.lives[e.item.to]
		case e.kind == systemStops:
			x.systemStops = i
		case e.kind == stopHasBegun:
			x.stopHasBegun = i
		case e.kind == systemStopped:
			x.systemStopped = i
		case l == nil:
		case e.kind == constructed:
			byPath[l.path] = l
			fallthrough
		default:
			l.addEvent(i, e)
		}
	}
	return x
}

func (x *index) addItemEvent(i int, e *event) {
	it := x.byItem[e.item]
	if it == nil {
		it = &indexedItem{item: e.item, positions: make(map[eventKind][]int), left: absent}
		x.byItem[e.item] = it
		x.items = append(x.items, it)

		it.route = []*indexedItem{it}
		if request := x.byItem[it.request]; request != nil {
			request.route = append(request.route, it)
		}

		switch to := x.lives[it.to]; {
		case it.kind == spawn || it.kind == respawn:
			l := &life{
				spec:       it.to,
				spawn:      it,
				stats:      absent,
				stopped:    absent,
				terminated: absent,
				escalated:  absent,
				abandoned:  absent,
			}
			x.lives[it.to] = l
			x.actors = append(x.actors, l)
			if parent := x.lives[l.parent]; parent != nil {
				parent.children = append(parent.children, l)
			}
		case to == nil:
		case it.kind == stop:
			to.stops = append(to.stops, it)
		case it.kind != watch && it.kind != await:
			to.inbox = append(to.inbox, it)
		}
	}

	it.positions[e.kind] = append(it.positions[e.kind], i)
	if e.kind == left && it.left == absent && e.actor == it.to && it.first(handled) < i {
		it.left = i
	}
}

func (l *life) addEvent(i int, e *event) {
	if e.kind == constructed {
		next := &incarnation{constructed: i, started: absent, failed: absent, restarted: absent}
		l.incarnations = append(l.incarnations, next)
	}
	current := &incarnation{}
	if len(l.incarnations) > 0 {
		current = l.incarnations[len(l.incarnations)-1]
	}

	switch e.kind {
	case stopped:
		l.stopped = min(l.stopped, i)
		fallthrough
	case constructed, handled, resolved, idled, cleaned:
		if e.kind == cleaned {
			current.cleanups = append(current.cleanups, i)
		}
		l.steps = append(l.steps, i)
	case left:
		if !e.ok && l.stopped == absent && len(current.cleanups) == 0 {
			current.failed = min(current.failed, i)
		} else if l.steps[len(l.steps)-1] == current.constructed {
			current.started = i
		}
		l.steps = append(l.steps, i)
	case restarted:
		current.restarted = i
	case escalated:
		l.escalated = i
	case terminated:
		l.terminated = i
	case abandoned:
		l.abandoned = i
	case lostWork:
		l.lostWork = true
	case counted:
		l.stats = i
	}
}

// time returns the time of the event at a position.
func (x *index) time(position int) time.Duration { return x.events[position].at }

// hasServiceTime reports whether the steps of an actor take a service time. Only the simulator applies that option.
func (x *index) hasServiceTime(l *life) bool { return x.sequential && l.serviceTime > 0 }

// report adds a violation. Arguments of type int are positions of events.
func (x *index) report(g Guarantee, rule string, evidence ...any) {
	detail := ""
	for _, e := range evidence {
		if position, ok := e.(int); ok && position != absent {
			e = fmt.Sprint(position, " ", x.events[position])
		} else if ok {
			continue
		}
		detail += fmt.Sprintf("[%v] ", e)
	}
	x.violations = append(x.violations, Violation{g, rule, detail})
}

// delivery returns the result of a send, and whether the send has returned.
func (x *index) delivery(it *indexedItem) (d actor.Delivery, known bool) {
	if i := it.first(returned); (it.kind == send || it.kind == hop) && i != absent {
		return x.events[i].delivery, true
	}
	return 0, false
}

// outcome returns the position of the outcome of a request.
func (it *indexedItem) outcome() int {
	if it.kind == call {
		return it.first(returned)
	}
	return it.first(resolved)
}

// sent returns a position by which a message or a request had certainly entered the mailbox, if it ever did.
func (it *indexedItem) sent() int { return min(it.first(returned), it.first(handled)) }

// callerEnded returns a position by which the incarnation that created an item has certainly ended.
func (x *index) callerEnded(it *indexedItem) int {
	if it.from == nil {
		return absent
	}
	return x.lives[it.from].ended(it.incarnation)
}

// mayStopAt returns the first position at which an actor may have been told to stop: directly, by the system, or
// because an ancestor's incarnation was ending.
func (x *index) mayStopAt(l *life) int {
	at := x.systemStops
	for _, it := range l.stops {
		at = min(at, it.first(invoked))
	}
	if parent := x.lives[l.parent]; parent != nil {
		at = min(at, x.mayStopAt(parent), parent.ended(l.spawn.incarnation))
	}
	return at
}

// neverStarts reports whether Spawn may have returned a Ref without an actor, because the parent was terminating.
func (x *index) neverStarts(l *life) bool {
	if len(l.incarnations) > 0 {
		return false
	}
	if i := l.spawn.first(returned); i != absent && x.events[i].err != nil {
		return true
	}
	if parent := x.lives[l.parent]; parent != nil {
		return parent.stopped < l.spawn.first(invoked) || x.mayBeLate(l.spawn.first(invoked))
	}
	return x.systemStops < l.spawn.first(returned)
}
