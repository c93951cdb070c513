package actor

// Ended notifies a watcher that an actor has terminated.
type Ended struct {
	Path string
	// Err is nil after an ordinary stop. Otherwise it is the failure that exhausted the restart budget, a [*HungError]
	// if descendants did not stop in time, or [ErrStopped] if the actor had terminated before Watch was called.
	Err error
}

// Watch monitors target: when target terminates, the calling actor receives the message that wrap returns. If target
// has already terminated, the message is sent immediately. A restart of target sends nothing, and a restart of the
// watcher cancels its watches.
func Watch[M, T any](c *Context[M], target Ref[T], wrap func(Ended) M) {
	w := &watch{watcher: &c.loop.core, incarnation: c.loop.restarts, notify: func(e Ended) { handleDerived(c, wrap(e)) }}
	if target.to == nil {
		w.fire(Ended{Err: ErrStopped})
		return
	}
	target.to.loop.deliver(&signal{action: w})
}

// watch connects one watcher with one target. As an action, it adds itself to the target's list of watchers.
type watch struct {
	watcher     *core
	notify      func(Ended) // passes the message to the watcher's handler
	incarnation int32       // the watcher's incarnation when it called Watch
	next        *watch      // the next entry in the target's list
	ended       Ended       // the notification, once the target has terminated
	target      *core       // nil if the target had terminated before the watch arrived
	sig         signal      // carries the watchNotice
}

func (*watch) name() string          { return "watch" }
func (w *watch) apply(l *loop)       { w.next, l.watchers = l.watchers, w }
func (w *watch) undelivered(l *loop) { w.fire(Ended{Path: l.id.path, Err: ErrStopped}) }

// fire sends the watcher a signal that the target has terminated.
func (w *watch) fire(e Ended) {
	w.ended = e
	w.sig = signal{action: watchNotice{w}}
	w.watcher.inbox.deliver(&w.sig)
}

// watchNotice notifies a watcher that its target has terminated.
type watchNotice struct{ watch *watch }

func (watchNotice) name() string { return "ended" }

func (n watchNotice) apply(l *loop) {
	w := n.watch
	if w.target != nil && w.target.parent == &l.core {
		l.childEnded(w.target) // The child's own signal may still be waiting for space in the mailbox.
	}
	if w.incarnation == l.restarts && l.phase.active() {
		w.notify(w.ended)
	}
}
