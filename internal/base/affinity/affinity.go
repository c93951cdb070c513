// Package affinity keeps a goroutine and the processes with which it takes turns on one CPU.
//
// Linux wakes a process on an idle CPU if there is one. That is right for processes that run in parallel. If they take
// turns, each turn instead pays for waking a CPU from its sleep, and for moving the data to that CPU's cache. On other
// systems, the package does nothing.
package affinity

import (
	"runtime"
	"time"
)

// stayMax is how long a goroutine stays on one CPU before the kernel may choose again. Without that choice, two
// simulations could compete for one CPU while another is idle.
const stayMax = 200 * time.Millisecond

// Group is a goroutine and its processes. The zero value is ready for use. It is not safe for concurrent use.
type Group struct {
	isOpen   bool      // between Begin and its end
	isLocked bool      // the goroutine is locked to its thread
	isPinned bool      // the thread is restricted to cpu
	cpu      int       // the CPU of the latest turn
	since    time.Time // when the thread was pinned
}

// Process is a member of a group.
type Process struct {
	ID       int
	isPinned bool
	cpu      int
}

// Begin allows [Group.Turn] to pin the calling goroutine, until the same goroutine calls end. A process that the
// goroutine starts meanwhile inherits its CPU.
func (g *Group) Begin() (end func()) {
	g.isOpen = true
	return func() {
		g.unpin()
		if g.isLocked {
			runtime.UnlockOSThread()
		}
		*g = Group{}
	}
}

// Turn must be called before the goroutine wakes a process and waits for it. It ignores errors, because a failure only
// costs time.
func (g *Group) Turn(p *Process) {
	switch {
	case !g.isOpen:
		return
	case !g.isPinned:
		g.pin()
	case time.Since(g.since) > stayMax:
		g.unpin() // At the end of this turn, the kernel wakes the thread on the CPU that it finds best.
	}

	if g.isLocked && (!p.isPinned || p.cpu != g.cpu) {
		p.isPinned = true
		p.cpu = g.cpu
		restrict(p.ID, only(g.cpu))
	}
}

// pin restricts the goroutine's thread to the CPU on which it is running.
func (g *Group) pin() {
	if !g.isLocked {
		if _, ok := allowedCPUs(); !ok { // The thread could not be unpinned afterwards.
			g.isOpen = false
			return
		}
		runtime.LockOSThread()
		g.isLocked = true
	}

	g.isPinned = true
	g.cpu = currentCPU()
	g.since = time.Now()
	restrict(thisThread, only(g.cpu))
}

// unpin gives the thread the CPUs that the process may use now; taskset may have changed them during the run. A new
// goroutine reads them, because it cannot run on a locked thread, and only those are pinned.
func (g *Group) unpin() {
	if !g.isPinned {
		return
	}
	g.isPinned = false

	allowed := make(chan mask, 1)
	go func() {
		m, _ := allowedCPUs() // It has succeeded before.
		allowed <- m
	}()
	restrict(thisThread, <-allowed)
}

// thisThread is the ID that stands for the calling thread.
const thisThread = 0
