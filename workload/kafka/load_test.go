package kafka

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/workload"
	"eddy/workload/history"
)

// busyPool holds the state of each worker.
type busyPool struct {
	busy    []bool
	process []int
}

func (p *busyPool) Process(worker int) int { return p.process[worker] }

func (p *busyPool) Free(from, to int) (int, bool) {
	i := slices.Index(p.busy[from:to], false)
	return from + i, i >= 0
}

func TestEveryPollOfALoadTestNamesAKey(t *testing.T) {
	const workers, operations = 512, 4000
	type open struct {
		worker int
		inv    workload.Invocation
	}
	for _, inFlight := range []int{1, 20, 500} {
		var now time.Duration
		s := setting(&now)
		s.Workers, s.Nodes, s.LoadTest = workers, 1, true
		rng, pool := rand.New(rand.NewPCG(1, 1)), &busyPool{make([]bool, workers), rand.New(rand.NewPCG(2, 2)).Perm(workers)}
		g := New().NewGenerator(s, rng).(*load)
		var queue []open
		hasKeys, polls := make(map[int]bool), 0
		for range operations {
			now += time.Millisecond
			worker, inv := g.Assign(pool, rng)
			if pool.busy[worker] || inv.F == "poll" && !hasKeys[pool.process[worker]] {
				t.Fatalf("%d in flight: worker %d is busy, or polls without keys", inFlight, worker)
			}
			if pool.busy[worker], queue = true, append(queue, open{worker, inv}); len(queue) < inFlight {
				continue
			}
			op, done := queue[0], workload.Completion{Type: history.Fail}
			switch queue, pool.busy[op.worker] = queue[1:], false; {
			case op.inv.F == "crash":
				pool.process[op.worker] += workers
			case op.inv.F == "assign" && rng.IntN(4) > 0:
				done.Type, done.Value, hasKeys[pool.process[op.worker]] = history.OK, op.inv.Value, true
			case op.inv.F == "poll":
				polls++
			}
			g.Ended(op.inv, done)
		}
		if polls < operations/5 {
			t.Errorf("%d in flight: only %d polls", inFlight, polls)
		}
	}
}
