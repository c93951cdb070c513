package kernel

// cleanups is a stack of the functions that run when an incarnation has ended.
type cleanups struct{ all []func() }

// Cleanup registers a function that runs when the current incarnation has ended and its children are gone.
func (a *Actor) Cleanup(f func()) {
	if f == nil {
		panic("actor: Cleanup needs a function, but got nil")
	}
	a.checkOwner("register a cleanup")
	if a.cleanups == nil {
		a.cleanups = &cleanups{}
	}
	a.cleanups.all = append(a.cleanups.all, f)
}

// cleanUp runs the cleanups, the last one first. If one ends the goroutine, another call continues with the next.
func (a *Actor) cleanUp() {
	for c := a.cleanups; c != nil && len(c.all) > 0; {
		f := c.all[len(c.all)-1]
		c.all = c.all[:len(c.all)-1]
		a.protect(f)
	}
	a.cleanups = nil
}

// cleanUpForRestart runs the cleanups, ends whatever they have started, and continues the restart.
func (a *Actor) cleanUpForRestart() {
	a.cleanUp()
	a.releaseBonds(a.failure.restartCause)
	a.endIncarnation(Restarting)
}
