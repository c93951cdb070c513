package testbench

import (
	"bytes"
	"math/rand/v2"
)

// threads says which workers are free and whose turn it is, like Jepsen's generators. The nemesis is the last thread
// and takes part in the turns, so that after the last worker the first may come twice, as recordings of Maelstrom show.
// With independent random streams it does not. In the same world for all, the turn of an operation depends only on the
// number of operations before it: if its worker is busy, one far away replaces it, whose own turn is not soon.
type threads struct {
	free        []byte // of each thread: 1 if it is free
	workers     int
	next        int
	idle        int // free workers
	skipNemesis bool
	sameWorld   bool
	nodes       int
	node        int // during a burst, the index of the node whose workers come first; otherwise -1
}

func newThreads(workers int, o *Options) *threads {
	return &threads{skipNemesis: o.Independent(), sameWorld: o.SameWorld, free: bytes.Repeat([]byte{1}, workers+1), workers: workers, idle: workers,
		nodes: len(o.Nodes()), node: -1}
}

// keepNode sets whether the next operation prefers a worker of the same node as the given one.
func (t *threads) keepNode(worker int, keep bool) {
	if t.node = -1; keep {
		t.node = worker % t.nodes
	}
}

// ofKeptNode returns a free worker of the preferred node, from one number up to, but without, another.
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
func (t *threads) allFree() bool          { return t.idle == t.workers && t.isFree(t.nemesis()) }

// acquire takes a free thread and passes the turn on.
func (t *threads) acquire(thread int) {
	t.free[thread] = 0
	if thread < t.workers {
		t.idle--
	} else if t.skipNemesis {
		return
	}
	if t.next++; t.next > t.workers || t.sameWorld && t.next == t.workers {
		t.next = 0
	}
}

func (t *threads) release(thread int) {
	t.free[thread] = 1
	if thread < t.workers {
		t.idle++
	}
}

// inTurn returns the free worker whose turn it is. At least one must be free.
func (t *threads) inTurn() int {
	if w, any := t.ofKeptNode(0, t.workers); any {
		return w
	}
	if t.sameWorld && !t.isFree(t.next) {
		if w := t.firstFree((t.next + t.workers/2) % t.workers); w < t.workers {
			return w
		}
	}
	if w := t.firstFree(t.next); w < t.workers {
		return w
	}
	return t.firstFree(0)
}

// inTurnOf is inTurn for the workers from one number up to, but without, another.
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

// firstFree returns the first free thread from start on, or a number past the nemesis.
func (t *threads) firstFree(start int) int {
	if i := bytes.IndexByte(t.free[start:], 1); i >= 0 {
		return start + i
	}
	return t.workers + 1
}

// anyFree returns a random free worker. At least one must be free.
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

// freeWorker returns the k-th free worker, counted from 0.
func (t *threads) freeWorker(k int) int {
	w := t.firstFree(0)
	for ; k > 0; k-- {
		w = t.firstFree(w + 1)
	}
	return w
}
