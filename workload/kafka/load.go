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
	hasKeys map[int]int   // by worker, the process whose assign has succeeded, plus 1
	pending map[*byte]int // by the first byte of its value, the worker of each open assign
	process []int         // by worker, the process of its latest assign
}

var _ workload.Assigner = (*load)(nil)

func newLoad(g *generator, s workload.Setting) *load {
	return &load{
		generator: g, workers: s.Workers, pollers: min(s.Workers, 2*max(1, s.Nodes)),
		hasKeys: make(map[int]int), pending: make(map[*byte]int), process: make([]int, s.Workers),
	}
}

// Assign returns the next operation and a worker for it.
func (l *load) Assign(pool workload.Pool, rng *rand.Rand) (worker int, inv workload.Invocation) {
	free := func(below int) (int, bool) {
		if worker, any := pool.Free(rng.IntN(below), below); any {
			return worker, true
		}
		return pool.Free(0, below)
	}
	if inv = l.Next(rng); inv.F != "poll" && inv.F != "assign" {
		worker, _ = free(l.workers)
		return worker, inv
	}
	worker, any := free(l.pollers)
	for ; !any; worker, any = free(l.pollers) {
		l.pollers = min(l.workers, 2*l.pollers)
	}
	if inv.F == "poll" && l.hasKeys[worker] != pool.Process(worker)+1 {
		inv = workload.Invocation{F: "assign", Value: keyList([]string{l.draw(rng).key})}
	}
	if inv.F == "assign" {
		l.pending[&inv.Value[0]], l.process[worker] = worker, pool.Process(worker)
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
