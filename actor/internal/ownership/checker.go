package ownership

import (
	"hash/maphash"
	"reflect"
	"slices"
	"strings"

	"eddy/actor/internal/method"
	"eddy/internal/actorkit/goroutine"
)

// Violation is memory that was modified while two actors shared it.
type Violation struct {
	Field            string // the type of the message and the fields that lead to the memory, such as main.offer.seen
	Kind             string // "map", "slice" or "pointer"
	Sender, Receiver *Actor
	Modifier         *Actor // nil if it is not known
	Position         string // FILE:LINE of the send; empty if it is not known
	Queued           bool   // the message was still in the mailbox
	Appended         bool   // the memory lies beyond the length of the slice that was sent
}

// Actor is the checker's record of one actor.
type Actor struct {
	Group, Name string
	// State returns what the actor holds: its state and the messages of its timers. It is nil after the actor has
	// terminated.
	State func() any

	queued, taken uint64  // the numbers of envelopes that have entered and left its mailbox
	leases        []lease // the loans to or from this actor
	listed        bool    // it is in Checker.holders
}

// Took records that the first envelope has left the actor's mailbox.
func (a *Actor) Took() { a.taken++ }

// Terminated records that the actor has terminated, and no longer holds any memory.
func (a *Actor) Terminated() {
	a.State = nil
	a.leases = nil
	a.taken = a.queued
}

// loan is a region of memory that was sent in a message.
type loan struct {
	region
	send     *send
	path     []field
	spare    bool // the region is the unused capacity behind a slice; only the receiver has a lease on it
	appended bool // the receiver has written to a spare region
	closed   bool
}

// send is what the loans of one message have in common.
type send struct {
	message          reflect.Type
	method           string // the method that the message calls, if any; message is then the type of its argument
	sender, receiver *Actor
	number           uint64 // the position of the message in the receiver's mailbox
	callers          goroutine.Callers
}

func (s *send) queued() bool { return s.number >= s.receiver.taken }

// lease is one actor's interest in a loan.
type lease struct {
	*loan
	hash    uint64 // the region's hash when it was last checked for this actor
	dropped bool   // this actor no longer holds the memory
	age     int    // the steps that the actor has taken since the message was delivered
	current bool   // the hash was compared after the actor's previous step
}

// Limits on the work. Credit is in the units of [hasher.work].
const (
	creditAtFirst = 100_000
	creditPerStep = 12
	costOfSend    = 150 // for the search of a message and the position of its send
	alwaysChecked = 4   // the first messages of each type are checked even without credit
	loansMax      = 16  // per message
	leasesMax     = 64  // per actor; the oldest are given up
	youngSteps    = 8   // a lease is checked at each of its first steps, then at powers of two
	lastStep      = 256
	spareElements = 4
	messageValues = 256    // the most values that are searched in a message
	stateValues   = 20_000 // and in a state
)

// Checker checks the actors of one simulator. It belongs to the simulator's goroutine.
type Checker struct {
	hasher     hasher
	earned     int
	shapes     shapes
	holders    []*Actor // all actors that have had a lease
	violations []Violation
}

// NewChecker returns a checker without loans.
func NewChecker() *Checker {
	return &Checker{hasher: hasher{seed: maphash.MakeSeed()}, earned: creditAtFirst, shapes: shapes{}}
}

// Sent records that an envelope has entered the receiver's mailbox. The sender is nil if it is not an actor, and the
// message is nil if the envelope holds none.
func (c *Checker) Sent(sender, receiver *Actor, message any) {
	receiver.queued++
	contents := method.Argument(message)
	if sender == nil || sender == receiver || contents == nil {
		return
	}

	v := reflect.ValueOf(contents)
	shape := c.shapes.of(v.Type())
	shape.sent++
	isOutOfCredit := shape.sent > alwaysChecked && c.hasher.work > c.earned
	if !shape.refers || isOutOfCredit {
		return
	}

	var sent *send
	loans := 0
	s := search{shapes: c.shapes, left: messageValues, wide: loansMax, inMessage: true}
	s.visit = func(r region) bool {
		if sent == nil {
			sent = &send{
				message:  v.Type(),
				method:   method.NameOf(message),
				sender:   sender,
				receiver: receiver,
				number:   receiver.queued - 1,
				callers:  goroutine.Here(),
			}
			c.hasher.work += costOfSend
		}
		c.lend(sent, r.detached(), slices.Clone(s.path))
		loans++
		return loans == loansMax
	}
	s.value(v)
	c.hasher.work += 3 * (messageValues - s.left)
}

func (c *Checker) lend(sent *send, r region, path []field) {
	if r.to > r.from {
		l := &loan{region: r, send: sent, path: path}
		hash := c.hasher.hash(r)
		c.lease(sent.sender, l, hash)
		c.lease(sent.receiver, l, hash)
	}

	if v := r.value; !r.pointee && v.Kind() == reflect.Slice && v.Cap() > v.Len() {
		spare := regionOf(v.Slice(v.Len(), min(v.Cap(), v.Len()+spareElements)))
		c.lease(sent.receiver, &loan{region: spare, send: sent, path: path, spare: true}, c.hasher.hash(spare))
	}
}

func (c *Checker) lease(a *Actor, l *loan, hash uint64) {
	if !a.listed {
		a.listed = true
		c.holders = append(c.holders, a)
	}
	if len(a.leases) == leasesMax {
		a.leases = slices.Delete(a.leases, 0, leasesMax/4)
	}
	a.leases = append(a.leases, lease{loan: l, hash: hash, current: true})
}

func (l *lease) open() bool { return !l.closed && !l.dropped }
func (l *lease) due() bool  { return l.open() && (l.age < youngSteps || l.age&(l.age-1) == 0) }

// Before looks for changes that others have made since the actor's previous step.
func (c *Checker) Before(a *Actor) {
	c.earned += creditPerStep
	for i := range a.leases {
		if l := &a.leases[i]; l.due() && c.changed(l) {
			c.changedByOther(a, l)
		}
	}
}

// After looks for changes that the actor has made in the step that it has just taken.
func (c *Checker) After(a *Actor) {
	kept := a.leases[:0]
	for _, l := range a.leases {
		l.current = l.due()
		if l.current && c.changed(&l) {
			c.changedBy(a, l.loan)
		}
		if !l.send.queued() {
			l.age++
		}

		// Without credit, a loan is followed only until both actors have had a step with it.
		if l.open() && l.age <= lastStep && (l.age < 2 || c.hasher.work <= c.earned+creditAtFirst) {
			kept = append(kept, l)
		}
	}

	clear(a.leases[len(kept):])
	a.leases = kept
}

func (c *Checker) changed(l *lease) bool {
	before := l.hash
	l.hash = c.hasher.hash(l.region)
	return l.hash != before
}

// changedBy handles a change that actor a has made.
func (c *Checker) changedBy(a *Actor, l *loan) {
	other := l.send.receiver
	if a == other {
		other = l.send.sender
	}
	switch {
	case !l.spare && l.send.queued(), c.reaches(other, l.region):
		c.report(l, a)
	case l.spare:
		l.appended = true
	default:
		l.closed = true // The memory was handed over.
	}
}

// changedByOther handles a change that was made while actor a was not running.
func (c *Checker) changedByOther(a *Actor, l *lease) {
	switch {
	case l.spare && !l.appended: // The sender may append to its own slice.
	case !l.spare && l.send.queued():
		c.report(l.loan, nil)
	case !c.reaches(a, l.region):
		l.dropped = true
	case l.current:
		c.report(l.loan, nil)
	default:
		l.age = 0 // The actor may have made the change itself, in a step that was not checked. Watch it closely again.
	}
}

// reaches reports whether an actor's state refers to any part of a region.
func (c *Checker) reaches(a *Actor, r region) (found bool) {
	if a.State == nil {
		return false
	}

	s := search{shapes: c.shapes, left: stateValues, wide: stateValues / 4}
	s.visit = func(other region) bool {
		found = r.overlaps(other)
		return found
	}
	s.value(reflect.ValueOf(a.State()))
	c.hasher.work += 4 * (stateValues - s.left)
	return found
}

// name returns the value of [Violation.Field].
func (l *loan) name() string {
	fields := ""
	for _, f := range l.path {
		fields += "." + f.of.Field(f.index).Name
	}
	if l.send.method != "" {
		return strings.TrimLeft(fields+" of the message "+l.send.method, ". ")
	}

	name := l.send.message.String()
	if l.send.message.Name() != "" {
		name, _, _ = strings.Cut(name, "[") // Leave out type arguments.
	}
	return name + fields
}

func (c *Checker) report(l *loan, modifier *Actor) {
	l.closed = true

	name := l.name()
	known := slices.IndexFunc(c.violations, func(v Violation) bool { return v.Field == name })
	if known >= 0 && (modifier == nil || c.violations[known].Modifier != nil) {
		return
	}

	v := Violation{
		Field:    name,
		Kind:     l.value.Kind().String(),
		Sender:   l.send.sender,
		Receiver: l.send.receiver,
		Modifier: modifier,
		Position: goroutine.Origin(l.send.callers.Frames()),
		Queued:   l.send.queued(),
		Appended: l.spare,
	}
	if l.pointee {
		v.Kind = "pointer"
	}

	if known >= 0 {
		c.violations[known] = v // This occurrence tells who modified the memory.
		return
	}
	c.violations = append(c.violations, v)
}

// Violations checks all open loans once more, and returns the violations so far, one for each field of a message type.
// It must be called between steps.
func (c *Checker) Violations() []Violation {
	for _, a := range c.holders {
		for i := range a.leases {
			if l := &a.leases[i]; l.open() && l.current && c.changed(l) {
				c.changedByOther(a, l)
			}
		}
	}
	return c.violations
}
