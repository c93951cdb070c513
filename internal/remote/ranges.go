package remote

// ranges is a state machine that tracks the ranges of a running sweep: which are done, which are still needed, and
// which core is working on each.
type ranges struct {
	sweep    Sweep
	done     []bool
	jobsDone int
	first    int          // first range that is not done
	next     int          // this range and the later ones were never given to a core
	returned []int        // ranges that were given to a core that did not finish them
	bound    int          // last job that is needed; -1 for none
	with     map[core]int // the range of each core that has one
	deaths   map[int]int  // number of workers that died while holding each range
}

// core identifies one core of a worker.
type core struct {
	worker string // the worker's ID
	number int
}

func newRanges(s Sweep) *ranges {
	return &ranges{
		sweep:  s,
		done:   make([]bool, s.ranges()),
		bound:  s.Jobs - 1,
		with:   map[core]int{},
		deaths: map[int]int{},
	}
}

// give assigns to a core the next range that is still needed and that no other core holds.
func (r *ranges) give(to core) (n int, ok bool) {
	for {
		switch {
		case len(r.returned) > 0:
			n = r.returned[0]
			r.returned = r.returned[1:]
		case r.next < len(r.done):
			n = r.next
			r.next++
		default:
			return 0, false
		}

		isNeeded := !r.done[n] && n*r.sweep.Batch <= r.bound
		if isNeeded {
			r.with[to] = n
			return n, true
		}
	}
}

// free reclaims a core's range, if it holds one. Unless the range is done, it will be given to another core.
func (r *ranges) free(from core) {
	if n, has := r.with[from]; has {
		delete(r.with, from)
		r.returned = append(r.returned, n)
	}
}

// died reclaims the ranges of a worker that has died.
func (r *ranges) died(worker string) {
	for c, n := range r.with {
		if c.worker == worker {
			r.deaths[n]++
			r.free(c)
		}
	}
}

// add marks a range as done.
func (r *ranges) add(n int) {
	r.done[n] = true
	first, end := r.sweep.jobsOf(n)
	r.jobsDone += end - first
	for r.first < len(r.done) && r.done[r.first] {
		r.first++
	}
}

// complete reports whether every wanted range is done.
func (r *ranges) complete() bool { return r.first == len(r.done) || r.first*r.sweep.Batch > r.bound }
