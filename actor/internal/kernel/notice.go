package kernel

import "slices"

// This file states when the termination of a child can affect its parent. A search through orders relies on it, so it
// must follow any change to core.childEnded.

// IsNotice reports whether the signal only informs a parent that a child has terminated in the ordinary way, is about
// to, or has a kind. It belongs to the child's goroutine until the signal is sent.
func (s *Signal) IsNotice() bool {
	if s == nil {
		return false
	}
	switch action := s.action.(type) {
	case childWaiting, kindReport:
		return true
	case childExit:
		f := action.child.failure
		return f == nil || (!f.escalates && f.stopCause == nil && len(f.hung) == 0)
	}
	return false
}

// Interest is the degree to which an actor's behaviour depends on notices, which are the signals about the ordinary
// termination of its children; see [Signal.IsNotice]. The lower it is, the fewer orders actor.Explore must try.
type Interest uint8

const (
	IgnoresNotices       Interest = iota // a notice only removes a child from the list
	CountsNotices                        // their positions in the mailbox matter, but not which child has sent which
	DistinguishesNotices                 // they matter like any other entry
)

// Interest reports whether the actor, in its current state, could behave differently if the notices of its children
// arrived at other positions in its mailbox, or in another order.
func (a *Actor) Interest() Interest {
	f := a.family
	stops := a.phase > Running
	switch {
	case f == nil:
		// An actor without children gets no notices.
		return IgnoresNotices
	case (a.limits.StopInReverse && f.succession.hasWaitingChildren()) || f.roundOrder != nil:
		// A stop in reverse order and a restart round both wait for particular children.
		return DistinguishesNotices
	case stops && a.order != nil && a.clock() >= a.order.deadline:
		// Which children the actor abandons and reports depends on whose notices it has taken.
		return DistinguishesNotices
	case stops || a.isIdler:
		// A stop or a restart continues after the last notice of a kind, whichever child sends it. Idle is called
		// whenever the mailbox is empty, which a notice affects like any other entry.
		return CountsNotices
	}
	return IgnoresNotices
}

// IsExpected reports whether the actor still counts the sender of a notice among its children, and that child does not
// terminate ahead of its turn.
func (a *Actor) IsExpected(notice *Signal) bool {
	var child *core
	switch action := notice.action.(type) {
	case kindReport:
		return a.family.has(action.child)
	case childExit:
		child = action.child
	case childWaiting:
		child = action.child
	}

	groups := a.family.succession.groups
	return a.family.has(child) && (len(groups) == 0 || slices.Contains(groups[len(groups)-1], child))
}
