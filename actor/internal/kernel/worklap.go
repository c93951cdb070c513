package kernel

import "time"

// A WorkLap makes a node's input wait for the work that an actor has queued for its workers, as a lap does for a
// mailbox. Unlike a handler, work may wait for anything, including further input. So the input stops waiting for a lap
// that makes no progress, and other senders, which may be the workers themselves, do not wait at all.
type WorkLap struct {
	Done     chan struct{} // closed at the end of the lap
	OnDone   func()        // called then, if it is not nil; only for an executor with a single goroutine
	progress flag
	left     int // number of jobs until the end; belongs to the actor
}

// WorkPatience is how long the input waits for the next job of a lap to finish.
const WorkPatience = time.Second

// maxWorkLaps is the number of laps that a system lists.
const maxWorkLaps = 32

// WorkWaiter is implemented by executors whose input can wait for a WorkLap.
type WorkWaiter interface{ AwaitWork(*WorkLap) }

// StartWorkLap begins a lap over a number of jobs. It returns nil if the input has too many to wait for already.
func (sys *System) StartWorkLap(jobs int) *WorkLap {
	if len(sys.workLaps) == cap(sys.workLaps) {
		return nil
	}
	l := &WorkLap{Done: make(chan struct{}), progress: newFlag(), left: jobs}
	select {
	case sys.workLaps <- l:
		return l
	default:
		return nil
	}
}

// Advance counts jobs that have left the queue, and reports whether that ends the lap.
func (l *WorkLap) Advance(jobs int) (isOver bool) {
	l.progress.set()
	l.left -= jobs
	if l.left > 0 {
		return false
	}
	close(l.Done)
	if l.OnDone != nil {
		l.OnDone()
	}
	return true
}

// HasAdvanced reports whether Advance has been called since the previous call.
func (l *WorkLap) HasAdvanced() bool {
	defer l.progress.clear()
	return l.progress.isSet()
}

// AwaitWork is called by the input before it sends the actor a message.
func (a *Actor) AwaitWork() {
	sys := a.id.sys
	for n := len(sys.workLaps); n > 0 && !a.box.unthrottled; n-- {
		select {
		case l := <-sys.workLaps:
			if waiter, ok := sys.exec.(WorkWaiter); ok && !isClosed(l.Done) {
				waiter.AwaitWork(l)
			}
		default:
		}
	}
}

func (*Live) AwaitWork(l *WorkLap) {
	for {
		select {
		case <-l.Done:
			return
		case <-time.After(WorkPatience):
			if !l.HasAdvanced() {
				return
			}
		}
	}
}
