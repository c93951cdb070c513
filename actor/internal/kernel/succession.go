package kernel

import (
	"reflect"
	"slices"
	"time"
)

// This file decides the order in which an actor's children stop. They stop in groups, the last group first. A group
// holds the children of one kind, which is the Go type of their state, or a single child with actor.StopInReverse.
//
// A child learns its kind when its constructor returns, in its own goroutine. A signal to the parent would cost each
// spawn a step, so the child only adds a token to a counter. A parent that has taken a token for each child may read all
// kinds. Otherwise it sends its children a query, and counts again after each response.

// succession is the part of a family that orders its stop. It belongs to one incarnation of the parent.
type succession struct {
	kindKnown counter     // nil until the incarnation has children
	unknown   int         // number of tokens that the parent has yet to take from kindKnown
	kinds     []firstKind // the kinds that the parent has seen

	awaitsKinds bool      // no child has an order yet
	groups      [][]*core // the last group is stopping, and the others wait; nil unless there are several
}

// firstKind is a kind, together with the serial number of its first child, which may have terminated since.
type firstKind struct {
	kind   reflect.Type
	serial int
}

// hasWaitingChildren reports whether a stop has begun, but some children have no order yet.
func (s *succession) hasWaitingChildren() bool { return s.awaitsKinds || len(s.groups) > 0 }

// expect prepares for the kind of a new child.
func (s *succession) expect(child *core) {
	if s.kindKnown == nil {
		s.kindKnown = newCounter()
	}
	s.unknown++
	child.kindKnown = s.kindKnown
}

// forgetKinds is called before each incarnation. The counter is replaced, because an abandoned child may still use it.
// f may be nil.
func (f *family) forgetKinds() {
	if f != nil {
		f.succession = succession{}
	}
}

// publishKind is called after the first call of the constructor, with its result or nil.
func (c *core) publishKind(incarnation any) {
	c.kind = reflect.TypeOf(incarnation)
	c.kindKnown.increment()
	c.kindKnown = nil
}

// takeToken takes one token, if there is any, and reports whether it did.
func (s *succession) takeToken() bool {
	select {
	case <-s.kindKnown:
		s.unknown--
		return true
	default:
		return false
	}
}

// noteExit is called for a child that has terminated. It takes a token, so that those do not pile up until the stop.
func (s *succession) noteExit(child *core) {
	s.firstSerial(child)
	s.takeToken()
}

// firstSerial returns the lowest serial number so far among the children of the same kind as child.
func (s *succession) firstSerial(child *core) int {
	for i := range s.kinds {
		if k := &s.kinds[i]; k.kind == child.kind {
			k.serial = min(k.serial, child.serial)
			return k.serial
		}
	}
	s.kinds = append(s.kinds, firstKind{child.kind, child.serial})
	return child.serial
}

// knowsKinds reports whether all children have published their kinds.
func (c *core) knowsKinds() bool {
	s := &c.family.succession
	return Decide(c.id.sys.exec, func() bool {
		for s.takeToken() {
		}
		return s.unknown == 0
	})
}

// groupByKind returns the children of each kind, in the order of the kinds' first spawns. children is sorted by age.
func (c *core) groupByKind(children []*core) (groups [][]*core) {
	var firsts []int // the first serial number of each group, in ascending order
	var child *core
	firstSerial := func() int { return c.family.succession.firstSerial(child) }

	for _, child = range children {
		first := c.id.sys.exec.Value(firstSerial) // A replay may not have constructed the child yet.
		i, found := slices.BinarySearch(firsts, first)
		if !found {
			firsts = slices.Insert(firsts, i, first)
			groups = slices.Insert(groups, i, nil)
		}
		groups[i] = append(groups[i], child)
	}
	return groups
}

// stopChildren orders the children to stop by the actor's own deadline. If the deadline has already passed because the
// actor was busy, the children get one grace period from now.
func (c *core) stopChildren() {
	if len(c.family.members()) == 0 {
		return
	}

	now := c.clock()
	if now >= c.order.deadline {
		c.order.deadline = Later(now, c.order.grace)
		c.order.overdue = false
	}
	quarter := (c.order.end() - now) / 4
	c.order.together = min(c.order.together, Later(now, quarter))
	c.planStop(now)
}

// mustStopTogether reports whether some kinds are still waiting for their turn, although their time is up.
func (c *core) mustStopTogether(now time.Duration) bool {
	isWaiting := c.family != nil && c.family.succession.hasWaitingChildren()
	return isWaiting && !c.limits.StopInReverse && now >= c.order.together
}

// planStop divides the children into groups, and orders the last group to stop. It may be called again, for example with
// an earlier deadline, because a second order can only make a child's deadline earlier.
func (c *core) planStop(now time.Duration) {
	s := &c.family.succession
	children := slices.Clone(c.family.oldestFirst())
	hasAsked := s.awaitsKinds
	s.awaitsKinds = false

	switch {
	case c.limits.StopInReverse:
		s.groups = slices.Collect(slices.Chunk(children, 1))
	case len(children) <= 1 || now >= c.order.together:
		s.groups = [][]*core{children}
	case c.knowsKinds():
		s.groups = c.groupByKind(children)
	default:
		s.awaitsKinds = true
		if !hasAsked {
			query := &Signal{action: kindQuery{}}
			for _, child := range children {
				child.inbox.Deliver(query)
			}
		}
		return
	}

	c.stopLastGroup()
	c.continueSuccession()
}

// continueSuccession orders the next group to stop, if the previous one is gone or the kinds have become known.
func (c *core) continueSuccession() {
	f := c.family
	s := &f.succession
	if s.awaitsKinds && (len(f.children) <= 1 || c.knowsKinds()) {
		c.planStop(c.clock())
	}

	for len(s.groups) > 0 {
		current := &s.groups[len(s.groups)-1]
		for n := len(*current); n > 0 && !f.has((*current)[n-1]); n-- {
			*current = (*current)[:n-1]
		}
		if len(*current) > 0 {
			return
		}

		s.groups = s.groups[:len(s.groups)-1]
		c.stopLastGroup()
	}
}

// stopLastGroup orders the children in the last group to stop.
func (c *core) stopLastGroup() {
	s := &c.family.succession
	group := s.groups[len(s.groups)-1]
	if len(s.groups) == 1 { // Nobody waits for this group, except the actor itself.
		s.groups = nil
	}

	order := c.orderForChildren()
	request := &Signal{action: stopRequest{order}}
	for _, child := range group {
		if c.family.has(child) && !c.finishIfParked(child, order) {
			child.inbox.Deliver(request)
		}
	}
}

// finishIfParked terminates a child that is a parked leaf, without waking it, and reports whether it could.
func (c *core) finishIfParked(child *core, order *stopOrder) bool {
	leaf := child.borrowIdleLeaf()
	if leaf == nil {
		return false
	}

	// Code of the program may block, so it needs the child's own goroutine. In the other cases, [core.childEnded] has
	// more to do.
	_, hasStopped := leaf.typed.incarnation().(stopper)
	if hasStopped || leaf.cleanups != nil || leaf.failure != nil || leaf.isOneForAll() || leaf.isPresumedVital() {
		leaf.parkAgain()
		return false
	}

	c.actor().checkIn() // There may be millions of children.
	leaf.stop(order, 0)
	leaf.typed.release()
	leaf.terminate()
	c.family.remove(child)
	c.family.succession.noteExit(child)
	c.quiescence.countReport(child, true)
	leaf.notifyWatchers()
	return true
}

// stopRest orders all children that are still waiting for their turn to stop, and spares them at the deadline.
func (f *family) stopRest(order *stopOrder) {
	s := &f.succession
	waiting := slices.Concat(s.groups[:max(len(s.groups)-1, 0)]...)
	if s.awaitsKinds {
		waiting = f.oldestFirst()
	}
	s.awaitsKinds = false
	s.groups = nil

	request := &Signal{action: stopRequest{order}}
	for _, child := range waiting {
		child.spared = true
		child.inbox.Deliver(request)
	}
}

// kindQuery asks a child to respond, which it can do only after its constructor.
type kindQuery struct{}

func (kindQuery) Name() string   { return "kind-query" }
func (kindQuery) Apply(a *Actor) { a.parent.inbox.Deliver(&Signal{action: kindReport{&a.core}}) }

// kindReport is the response to a [kindQuery].
type kindReport struct{ child *core }

func (kindReport) Name() string { return "kind-report" }

func (kindReport) Apply(a *Actor) {
	if a.family.succession.awaitsKinds {
		a.continueSuccession()
		a.checkStop()
	}
}

// stopScope identifies the actors that one stop or restart terminates: an actor's incarnation, and its descendants.
type stopScope struct {
	top        *core
	lastSerial int // later children of top belong to its next incarnation
}

// orderForChildren returns a new order that passes the actor's own on.
func (c *core) orderForChildren() *stopOrder {
	order := *c.order
	if order.scope == nil {
		order.scope = &stopScope{c, c.family.spawned}
	}
	return &order
}

// scope returns the stop of an ancestor that terminates the actor, or nil if there is none.
func (c *core) scope() *stopScope {
	if c.order == nil {
		return nil
	}
	return c.order.scope
}

// covers reports whether the stop ends the incarnation of an actor. s may be nil.
func (s *stopScope) covers(c *core) bool {
	if s == nil {
		return false
	}
	for ; c != nil && c != s.top; c = c.parent {
		if c.parent == s.top {
			return c.serial <= s.lastSerial
		}
	}
	return c != nil
}
