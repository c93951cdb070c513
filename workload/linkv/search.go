package linkv

import (
	"time"

	"eddy/workload/checker"
)

// search looks for an order in which the operations on a register can take effect. It uses the algorithm of Wing and
// Gong ("Testing and Verifying Concurrent Objects", 1993), with memoisation so that it never explores the same set of
// operations and state twice (Lowe, "Testing for Linearizability", 2017). Sets of operations are compared by a 128-bit
// hash, so that the cost of a step does not depend on the length of the history.
type search struct {
	actions []action // the operations, in order of invocation
	// next and previous link the operations that have not taken effect yet into two lists, one for known outcomes and
	// one for unknown outcomes. The heads of the lists are stored after the actions.
	next, previous []int32
	left           hash // hash of the operations in the lists
	seen           map[reached]struct{}
}

// hash identifies a set of operations.
type hash [2]uint64

// reached is the memoisation key: the remaining operations and the register's state. Together they determine the rest
// of a search.
type reached struct {
	left  hash
	state state
}

// reachedBytes is the memory used by one entry in search.seen, including the map's overhead.
const reachedBytes = 96

// linearizable reports whether the operations have a linearization. It returns Unknown if the search reaches a limit.
func linearizable(l limits, actions []action) checker.Verdict {
	type step struct {
		taken int32
		from  state
	}
	s := newSearch(actions)
	now := startOf(actions)
	began := time.Now()

	var steps []step
	for after := s.known(); now.left > 0; {
		outOfTime := l.time > 0 && len(s.seen)%1024 == 0 && time.Since(began) > l.time
		if len(s.seen) > l.bytes/reachedBytes || outOfTime {
			return checker.Unknown
		}

		if taken, then, found := s.choose(now, after); found {
			steps = append(steps, step{taken, now})
			s.take(taken)
			now = then
			after = s.known()
			continue
		}

		// No operation can be next, so undo the last step.
		if len(steps) == 0 {
			return checker.Invalid
		}
		last := steps[len(steps)-1]
		steps = steps[:len(steps)-1]
		s.restore(last.taken)
		now = last.from
		after = last.taken
	}
	return checker.Valid
}

func newSearch(actions []action) *search {
	s := &search{
		actions:  actions,
		next:     make([]int32, len(actions)+2),
		previous: make([]int32, len(actions)+2),
		seen:     map[reached]struct{}{},
	}
	for _, head := range []int32{s.known(), s.unknown()} {
		s.next[head] = head
		s.previous[head] = head
	}

	for i := range actions {
		head := s.known()
		if actions[i].unknown {
			head = s.unknown()
		}
		s.previous[i] = s.previous[head]
		s.next[i] = head
		s.restore(int32(i))
	}
	return s
}

// known and unknown return the indexes of the heads of the two lists.
func (s *search) known() int32   { return int32(len(s.actions)) }
func (s *search) unknown() int32 { return int32(len(s.actions)) + 1 }

// choose returns the next candidate operation and the state that it leads to. A candidate must be able to take effect
// next, and must lead to an unexplored state. The scan resumes behind the operation after, which was tried last.
// Operations with an unknown outcome are tried last, because most of them never need to take effect.
func (s *search) choose(now state, after int32) (taken int32, then state, found bool) {
	end := endless // an operation can be next only if it was invoked before any remaining one completed
	behind := after == s.known()
	for _, head := range []int32{s.known(), s.unknown()} {
		behind = behind || after == head
		for i := s.next[head]; i != head && s.actions[i].called < end; i = s.next[i] {
			d := &s.actions[i]
			end = min(end, d.returned)
			if !behind {
				behind = i == after
				continue
			}

			ok, then := now.after(d)
			if !ok {
				continue
			}
			to := reached{s.left.with(i), then}
			if _, known := s.seen[to]; !known {
				s.seen[to] = struct{}{}
				return i, then, true
			}
		}
	}
	return 0, now, false
}

// take removes an operation from its list, and restore puts it back. Operations must be restored in reverse order.
func (s *search) take(i int32) {
	previous := s.previous[i]
	next := s.next[i]
	s.next[previous] = next
	s.previous[next] = previous
	s.left = s.left.with(i)
}

func (s *search) restore(i int32) {
	previous := s.previous[i]
	next := s.next[i]
	s.next[previous] = i
	s.previous[next] = i
	s.left = s.left.with(i)
}

// with toggles an operation's membership in the set.
func (h hash) with(i int32) hash {
	return hash{h[0] ^ mixed(2*uint64(i)+1), h[1] ^ mixed(2*uint64(i)+2)}
}

// mixed scrambles the bits of x with the SplitMix64 function (Steele, Lea and Flood, "Fast Splittable Pseudorandom
// Number Generators", 2014).
func mixed(x uint64) uint64 {
	x *= 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
