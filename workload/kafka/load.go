package kafka

import (
	"math/rand/v2"

	"eddy/workload"
	"eddy/workload/history"
)

// load is the generator of a load test. A client polls no key until its first assign, and most of a load test's
// many clients would never get one. Polls and assigns therefore go to as few workers as the load allows, and a poll
// by a client without keys waits for an assign.
type load struct {
	*generator
	workers int
	pollers int           // the workers below this number poll
	hasKeys map[int]int   // for each worker, 1 plus the process whose assign has succeeded
	pending map[*byte]int // worker of each open assign, keyed by the address of the assign's value
	process []int         // for each worker, the process of its latest assign
}

var _ workload.Assigner = (*load)(nil)

func newLoad(g *generator, s workload.Setting) *load {
	return &load{
		generator: g,
		workers:   s.Workers,
		pollers:   min(s.Workers, 2*max(1, s.Nodes)),
		hasKeys:   make(map[int]int),
		pending:   make(map[*byte]int),
		process:   make([]int, s.Workers),
	}
}

// Assign returns the next operation and a worker for it.
func (l *load) Assign(pool workload.Pool, rng *rand.Rand) (worker int, inv workload.Invocation) {
	free := func(below int) (int, bool) {
		if worker, found := pool.Free(rng.IntN(below), below); found {
			return worker, true
		}
		return pool.Free(0, below)
	}

	inv = l.Next(rng)
	if inv.F != "poll" && inv.F != "assign" {
		worker, _ = free(l.workers)
		return worker, inv
	}

	worker, found := free(l.pollers)
	for !found {
		l.pollers = min(l.workers, 2*l.pollers)
		worker, found = free(l.pollers)
	}

	if inv.F == "poll" && l.hasKeys[worker] != pool.Process(worker)+1 {
		inv = workload.Invocation{F: "assign", Value: keyList([]string{l.draw(rng).key})}
	}
	if inv.F == "assign" {
		l.pending[&inv.Value[0]] = worker
		l.process[worker] = pool.Process(worker)
	}
	return worker, inv
}

// Ended records which clients have keys.
func (l *load) Ended(inv workload.Invocation, done workload.Completion) {
	l.generator.Ended(inv, done)
	if inv.F != "assign" {
		return
	}
	if worker, found := l.pending[&inv.Value[0]]; found && done.Type == history.OK {
		l.hasKeys[worker] = l.process[worker] + 1
	}
	delete(l.pending, &inv.Value[0])
}
