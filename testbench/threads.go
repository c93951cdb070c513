package testbench

import (
	"bytes"
	"math/rand/v2"
)

// threads tracks which workers are free and which one is next in the rotation, as Jepsen's generators do. The
// nemesis is the last thread and takes part in the rotation, so the first worker may be chosen twice in a row after
// the last one, as recordings of Maelstrom show. With independent random streams, a fault does not advance the
// rotation. The turn then depends only on the number of preceding operations, and passes to the next free worker.
type threads struct {
	free        []byte // indexed by thread; 1 if the thread is free
	workers     int
	next        int
	idle        int    // number of free workers
	busy        int    // number of workers with an operation in flight
	retired     []bool // indexed by thread; a retired worker never becomes free again
	skipNemesis bool
	sameWorld   bool
	nodes       int
	node        int // during a burst, the index of the node whose workers are preferred; otherwise -1
}

func newThreads(workers int, o *Options) *threads {
	return &threads{
		skipNemesis: o.Independent(),
		sameWorld:   o.SameWorld,
		free:        bytes.Repeat([]byte{1}, workers+1),
		workers:     workers,
		idle:        workers,
		nodes:       len(o.Nodes()),
		node:        -1,
		retired:     make([]bool, workers+1),
	}
}

// keepNode sets whether the next operation prefers a worker on the same node as the given worker.
func (t *threads) keepNode(worker int, keep bool) {
	t.node = -1
	if keep {
		t.node = worker % t.nodes
	}
}

// ofKeptNode returns a free worker in the range [from, to) that belongs to the preferred node, if there is one.
func (t *threads) ofKeptNode(from, to int) (worker int, any bool) {
	for w := t.node; w >= 0 && w < min(to, t.workers); w += t.nodes {
		if w >= from && t.isFree(w) {
			return w, true
		}
	}
	return 0, false
}

func (t *threads) nemesis() int           { return t.workers }
func (t *threads) isFree(thread int) bool { return t.free[thread] == 1 }
func (t *threads) allFree() bool          { return t.busy == 0 && t.isFree(t.nemesis()) }

// acquire marks a free thread as busy and advances the rotation.
func (t *threads) acquire(thread int) {
	t.free[thread] = 0
	if thread < t.workers {
		t.idle--
		t.busy++
	} else if t.skipNemesis {
		return
	}
	t.next = (t.next + 1) % len(t.free)
}

func (t *threads) release(thread int) {
	t.free[thread] = 1
	if thread < t.workers {
		t.idle++
		t.busy--
	}
	if t.retired[thread] {
		t.retire(thread)
	}
}

// retire takes a worker out of the rotation, once it has completed its current operation.
func (t *threads) retire(worker int) {
	t.retired[worker] = true
	if t.isFree(worker) {
		t.free[worker] = 0
		t.idle--
	}
}

// inTurn returns the next free worker in the rotation. At least one worker must be free.
func (t *threads) inTurn() int {
	if w, any := t.ofKeptNode(0, t.workers); any {
		return w
	}
	if w := t.firstFree(t.next); w < t.workers {
		return w
	}
	return t.firstFree(0)
}

// inTurnOf is like inTurn, but considers only the workers in the range [from, to).
func (t *threads) inTurnOf(from, to int) (worker int, any bool) {
	if w, any := t.ofKeptNode(from, to); any {
		return w, true
	}
	if t.next > from && t.next < to {
		if w := t.firstFree(t.next); w < to {
			return w, true
		}
	}
	w := t.firstFree(from)
	return w, w < to
}

// firstFree returns the first free thread at or after start. If there is none, it returns the number of threads.
func (t *threads) firstFree(start int) int {
	if i := bytes.IndexByte(t.free[start:], 1); i >= 0 {
		return start + i
	}
	return t.workers + 1
}

// anyFree returns a random free worker. At least one worker must be free.
func (t *threads) anyFree(rng *rand.Rand) int {
	if w, any := t.ofKeptNode(0, t.workers); any {
		return w
	}
	if !t.sameWorld {
		return t.freeWorker(rng.IntN(t.idle))
	}
	if w := t.firstFree(rng.IntN(t.workers)); w < t.workers {
		return w
	}
	return t.firstFree(0)
}

// freeWorker returns the kth free worker, counting from 0.
func (t *threads) freeWorker(k int) int {
	w := t.firstFree(0)
	for ; k > 0; k-- {
		w = t.firstFree(w + 1)
	}
	return w
}
