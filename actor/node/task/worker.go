package task

import "eddy/internal/actorkit/goroutine"

// worker is a coroutine that runs strands, one after the other. Reusing it saves creating and growing a stack.
type worker struct {
	coroutine *goroutine.Coroutine
	strand    *strand // nil while the worker is idle
}

// maxIdleWorkers limits the workers that a live host keeps. A simulated host keeps none, because a test may drop its
// simulator without stopping the actors.
const maxIdleWorkers = 512

// takeWorker returns an idle worker or a new one.
func (h *host) takeWorker() *worker {
	if last := len(h.idle) - 1; last >= 0 {
		w := h.idle[last]
		h.idle = h.idle[:last]
		return w
	}

	w := &worker{}
	w.coroutine = goroutine.NewCoroutine(func() {
		leave := h.actor.Enter()
		defer leave()
		for w.strand != nil {
			w.strand.run()
			w.strand = nil
			w.coroutine.Yield()
		}
	})
	return w
}

// returnWorker takes back a worker whose strand has finished.
func (h *host) returnWorker(w *worker) {
	if len(h.idle) < maxIdleWorkers && h.isLive() {
		h.idle = append(h.idle, w)
	} else {
		w.exit()
	}
}

// exit makes the coroutine of an idle worker return.
func (w *worker) exit() { w.coroutine.Resume() }
