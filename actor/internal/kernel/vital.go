package kernel

import (
	"errors"
	"fmt"
)

// A vital actor has state that no constructor can build again, as the owner of a journal has. Whatever its options, it
// is never restarted: a failure that would restart it escalates instead. The restart of an ancestor would replace it
// too, so its ancestors are vital as well, and the failure stops the system. A vital actor may still be stopped.

// errVital is part of the failure that a vital actor escalates in place of a restart.
var errVital = errors.New("a restart would lose the state of the journal's owner")

// MakeVital makes the actor vital from now on.
func (a *Actor) MakeVital() {
	a.checkOwner("use a journal")
	a.makeVital()
}

func (c *core) makeVital() {
	f := c.ensureFailure()
	if f.vital {
		return
	}
	f.vital = true

	// The signal precedes the notice of this actor's termination, for which a restart of the parent has to wait. So it
	// arrives in time. A root is never restarted.
	if c.parent != nil && c.parent.parent != nil {
		c.parent.inbox.Deliver(&Signal{action: childVital{}})
	}

	// The actor may have failed before it has learned of a vital child.
	switch {
	case c.phase == Restarting:
		c.escalate(withoutRestart(f.restartCause))
	case f.cause != nil && f.stopCause == nil:
		f.escalates = true
	}
}

// childVital notifies a parent that a child has become vital.
type childVital struct{}

func (childVital) Name() string   { return "child-vital" }
func (childVital) Apply(a *Actor) { a.makeVital() }

// withoutRestart adds to a failure why it causes no restart, unless a descendant has done so.
func withoutRestart(cause error) error {
	if errors.Is(cause, errVital) {
		return cause
	}
	return fmt.Errorf("%w; %w", cause, errVital)
}

// presumption identifies the actors that may be vital, although they have not called [Actor.MakeVital] yet.
type presumption struct {
	made    chan struct{} // closed when applies is set
	applies func(*Actor) bool
}

// PresumeVital makes an actor vital if applies reports true for it when it is about to be restarted or replaced. Any
// goroutine may call applies. PresumeVital may be called only once.
func (s *System) PresumeVital(applies func(*Actor) bool) {
	s.presumption.applies = applies
	close(s.presumption.made)
}

func (c *core) isPresumedVital() bool {
	p := &c.id.sys.presumption
	select {
	case <-p.made:
		return p.applies(c.actor())
	default:
		return false
	}
}

// checkVital is called before a restart. It reports whether the actor is vital.
func (c *core) checkVital() bool {
	if c.isPresumedVital() {
		c.makeVital()
	}
	return c.failure != nil && c.failure.vital
}
