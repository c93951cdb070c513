package kernel

// This file states when the termination of a child can affect its parent. A search through orders relies on it, so it
// must follow any change to core.childEnded.

// IsNotice reports whether the signal only informs a parent that a child has terminated in the ordinary way, or is
// about to. It belongs to the child's goroutine until the signal is sent.
func (s *Signal) IsNotice() bool {
	if s == nil {
		return false
	}
	switch action := s.action.(type) {
	case childWaiting:
		return true
	case childExit:
		f := action.child.failure
		return f == nil || (!f.escalates && f.stopCause == nil && len(f.hung) == 0)
	}
	return false
}

// Interest says how far the behaviour of an actor depends on notices; see [Signal.IsNotice].
type Interest uint8

const (
	IgnoresNotices       Interest = iota // a notice only removes a child from the list
	CountsNotices                        // their positions in the mailbox matter, but not which child has sent which
	DistinguishesNotices                 // they matter like any other entry
)

// Interest returns the actor's interest in notices in its current state.
func (a *Actor) Interest() Interest {
	f := a.family
	stops := a.phase > Running
	switch {
	case f == nil:
		return IgnoresNotices
	case len(f.stopping) > 0 || f.roundOrder != nil:
		return DistinguishesNotices
	case stops && a.order != nil && a.clock() >= a.order.deadline: // It abandons the children that are left.
		return DistinguishesNotices
	case stops || a.isIdler:
		return CountsNotices
	}
	return IgnoresNotices
}

// IsFromChild reports whether the actor still counts the sender of a notice among its children.
func (a *Actor) IsFromChild(notice *Signal) bool {
	if exit, ok := notice.action.(childExit); ok {
		return a.family.has(exit.child)
	}
	return a.family.has(notice.action.(childWaiting).child)
}
