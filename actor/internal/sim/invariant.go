package sim

import (
	"fmt"
	"slices"
	"strings"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/base/panicsite"
)

// Invariant declares an invariant of an actor or, if owner is nil, of a system. It does nothing unless that is
// simulated.
func Invariant(sys *kernel.System, owner *kernel.Actor, name string, check func() error) {
	root, simulated := sys.Root().Queue().(*queue)
	if !simulated {
		return
	}
	if root.simulator.reportBroken == nil {
		return
	}

	root.simulator.ensureInvariants()
	inv := &invariant{name: name, check: check, sys: sys, owner: owner}
	if inv.owner == nil {
		rootOf(sys).systemInvariants = append(rootOf(sys).systemInvariants, inv)
		return
	}

	inv.incarnation = inv.owner.Restarts()
	q := queueOf(inv.owner)
	q.invariants = append(q.invariants, inv)
}

// CheckInvariants sets the function that is told of the first broken invariant. While it is nil, none is checked.
func (sim *Simulator) CheckInvariants(report func(*Broken)) {
	sim.reportBroken = report
}

// Broken describes a broken invariant. It has the fields of actor.InvariantError.
type Broken struct {
	Name string
	Err  error
	kernel.Step
	Contents string
	Changes  []string
}

// invariants holds the invariants of a [Simulator]. A nil value has none.
type invariants struct {
	watched   map[address]*watchedActor
	due       []*invariant // those to check when the outermost step ends
	checking  *invariant   // the one whose check is running
	postponed bool         // that check has met a suspended handler, at whose end it will run again
	broken    *Broken
	inspected *kernel.Step    // the steps before which the actor's fields are saved; may be nil
	before    []inspect.Row   // those fields
	timer     kernel.Envelope // the first timer that was due then
}

// address identifies an actor across restarts of its system.
type address struct{ system, path string }

// watchedActor is an address whose state invariants have read.
type watchedActor struct {
	actor   *kernel.Actor // the latest actor with that address; nil if there has been none
	readers []*reading
}

// reading connects an invariant with an actor whose state it has read.
type reading struct {
	invariant *invariant
	watched   *watchedActor
	check     int  // the latest check that has read it; see invariant.checks
	listed    bool // it is among the readers of watched
}

// list makes the next step of the watched actor check the invariant.
func (r *reading) list() {
	r.check = r.invariant.checks
	if !r.listed {
		r.watched.readers = append(r.watched.readers, r)
		r.listed = true
	}
}

type invariant struct {
	name        string
	check       func() error
	sys         *kernel.System
	owner       *kernel.Actor // nil if the system has declared it
	incarnation int32         // the owner's incarnation
	reads       map[address]*reading
	checks      int // the number of calls of check so far
	isDue       bool
}

func (inv *invariant) hasEnded() bool {
	if inv.owner != nil && (inv.owner.Restarts() != inv.incarnation || !inv.owner.Phase().Active()) {
		return true
	}
	return !isCurrent(inv.sys)
}

// isSuspended reports whether a handler of the invariant's actor or system is suspended, and may have changed only a
// part of its state.
func (inv *invariant) isSuspended(sim *Simulator) bool {
	if inv.owner != nil {
		q := queueOf(inv.owner)
		q.read(aspectState)
		return q.stepping
	}
	if sim.ordering == nil {
		return false
	}

	rootOf(inv.sys).touch(aspectInvariant)
	return slices.ContainsFunc(sim.ready, func(q *queue) bool { return q.stepping && q.actor.System() == inv.sys })
}

// isCurrent reports whether a simulated system is neither stopping nor replaced.
func isCurrent(s *kernel.System) bool {
	return s.Root().Phase() <= kernel.Running && !rootOf(s).replaced
}

func (sim *Simulator) ensureInvariants() *invariants {
	if sim.invariants == nil {
		sim.invariants = &invariants{watched: make(map[address]*watchedActor)}
	}
	return sim.invariants
}

// watch returns the entry for an address.
func (sim *Simulator) watch(a address) *watchedActor {
	all := sim.ensureInvariants().watched
	w := all[a]
	if w == nil {
		w = &watchedActor{actor: sim.find(a)}
		all[a] = w
		if w.actor != nil {
			queueOf(w.actor).watched = w
		}
	}
	return w
}

// launch connects a new actor with the invariants that have read its address.
func (all *invariants) launch(q *queue) {
	if all == nil || rootOf(q.actor.System()).replaced {
		return
	}
	q.watched = all.watched[address{q.actor.System().Name(), q.actor.Path()}]
	if q.watched != nil {
		q.watched.actor = q.actor
	}
}

// find returns the actor with an address, or nil.
func (sim *Simulator) find(a address) *kernel.Actor {
	sys := sim.systems[a.system]
	if sys == nil {
		return nil
	}

	for next := []*kernel.Actor{sys.Root()}; len(next) > 0; next = next[1:] {
		for _, child := range next[0].Children() {
			switch path := child.Path(); {
			case path == a.path && child.Phase() != kernel.Terminated:
				return child
			case strings.HasPrefix(a.path, path):
				next = append(next, child)
			}
		}
	}
	return nil
}

// StateOf returns the incarnation of a running actor on the same simulator as sys, or nil.
func StateOf(sys *kernel.System, system, path string) any {
	a := address{system, path}
	root, simulated := sys.Root().Queue().(*queue)
	if !simulated {
		return nil
	}
	sim := root.simulator
	if sim.running != nil {
		panic("actor: a handler has called StateOf, which works only between the steps of a simulation. " +
			"Use Ask instead")
	}

	var actor *kernel.Actor
	if inv := sim.ensureInvariants().checking; inv == nil {
		actor = sim.find(a)
	} else {
		r := inv.reads[a]
		if r == nil {
			r = &reading{invariant: inv, watched: sim.watch(a)}
			if inv.reads == nil {
				inv.reads = make(map[address]*reading)
			}
			inv.reads[a] = r
		}
		r.list()
		actor = r.watched.actor
	}
	if actor == nil {
		sim.ordering.touchAll() // Any step might spawn it.
		return nil
	}

	q := queueOf(actor)
	if o := sim.ordering; q.stepping && o.inTest() {
		o.exploring.drive(sim.time, func() bool { return !q.stepping })
	}
	q.read(aspectState)
	if q.stepping && sim.invariants.checking != nil {
		sim.invariants.postponed = true
		return nil
	}

	if !actor.Phase().Active() || !isCurrent(actor.System()) {
		return nil
	}
	return actor.Incarnation()
}

// beginStep saves the fields of an actor whose step is being inspected.
func (all *invariants) beginStep(s kernel.StepInProgress) {
	if all != nil && all.inspects(s) {
		all.before = fieldsOf(s.Actor)
		all.timer, _ = queueOf(s.Actor).dueTimer()
	}
}

func (all *invariants) inspects(s kernel.StepInProgress) bool {
	return all.inspected != nil &&
		*all.inspected == kernel.Step{At: s.At, System: s.Actor.System().Name(), Path: s.Actor.Path()}
}

func fieldsOf(a *kernel.Actor) []inspect.Row {
	return inspect.Rows(inspect.Append(nil, a.Incarnation(), kernel.StateLimits))
}

// endStep checks the invariants that a step may have broken. If the step was nested in a handler, the checks wait for
// the end of that handler.
func (all *invariants) endStep(q *queue, s kernel.StepInProgress, nested bool) {
	if all == nil || q.simulator.reportBroken == nil || all.broken != nil {
		return
	}

	sys := q.actor.System()
	if len(rootOf(sys).systemInvariants) > 0 {
		rootOf(sys).touch(aspectInvariant)
		rootOf(sys).systemInvariants = all.makeDue(rootOf(sys).systemInvariants)
	}
	if len(q.invariants) > 0 {
		q.invariants = all.makeDue(q.invariants)
	}
	if w := q.watched; w != nil && len(w.readers) > 0 {
		w.readers = slices.DeleteFunc(w.readers, func(r *reading) bool {
			isLatest := r.check == r.invariant.checks // Only the latest check depends on the actor.
			r.listed = isLatest && all.schedule(r.invariant)
			return !r.listed
		})
	}
	if nested {
		return
	}

	for _, inv := range all.due {
		inv.isDue = false
		if all.broken != nil || inv.hasEnded() {
			continue
		}
		all.postponed = inv.isSuspended(q.simulator)
		if all.postponed {
			continue
		}
		if err := all.run(inv); err != nil && !all.postponed {
			all.broken = all.describe(inv, err, s)
		}
	}
	clear(all.due)
	all.due = all.due[:0]
}

// makeDue adds invariants to those that are due, and returns them without those that have ended.
func (all *invariants) makeDue(some []*invariant) []*invariant {
	return slices.DeleteFunc(some, func(inv *invariant) bool { return !all.schedule(inv) })
}

// schedule adds an invariant to those that are due. It returns false if the invariant has ended.
func (all *invariants) schedule(inv *invariant) bool {
	if inv.hasEnded() {
		return false
	}
	if !inv.isDue {
		all.due = append(all.due, inv)
		inv.isDue = true
	}
	return true
}

// run calls the check of an invariant. A panic counts as a failure.
func (all *invariants) run(inv *invariant) (err error) {
	all.checking = inv
	inv.checks++
	defer func() {
		all.checking = nil
		if value := recover(); value != nil {
			err = fmt.Errorf("its check panicked: %v%s", value, panicsite.Here())
		}
	}()
	return inv.check()
}

func (all *invariants) describe(inv *invariant, err error, s kernel.StepInProgress) *Broken {
	e := &Broken{Name: inv.name, Err: err, Step: s.Describe(), Contents: s.Envelope.Brief()}
	if all.inspects(s) {
		if s.Envelope.Signal == kernel.WakeSignal && all.timer.Message != nil {
			e.Contents = strings.TrimSpace(s.Actor.MessageName(all.timer.Message) + " " + all.timer.Brief())
		}

		rows := inspect.Changes(all.before, fieldsOf(s.Actor))
		for i, row := range rows {
			switch text := row.Name + ": " + row.Value; {
			case row.Parent == "":
				e.Changes = append(e.Changes, text)
			case i > 0 && row.Parent == rows[i-1].Parent:
				e.Changes[len(e.Changes)-1] += ", " + text
			default:
				e.Changes = append(e.Changes, "in "+row.Parent+", "+text)
			}
		}
	}
	return e
}

// raiseBroken reports a broken invariant, unless a handler or an event is running, which might recover the panic.
func (sim *Simulator) raiseBroken() {
	all := sim.invariants
	if all == nil || all.broken == nil || sim.reportBroken == nil {
		return
	}

	if sim.running == nil && !sim.inEvent {
		report := sim.reportBroken
		sim.reportBroken = nil
		report(all.broken)
	}
}

// broken returns the invariant that has been broken, or nil.
func (sim *Simulator) broken() *Broken {
	if sim.invariants == nil {
		return nil
	}
	return sim.invariants.broken
}
