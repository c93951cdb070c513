package admission

import (
	"math/rand/v2"
	"testing"
	"time"
)

// phase describes a span of similar epochs. Each count is a maximum, so that zero excludes a kind of event.
type phase struct {
	counts
	latency, rise                               time.Duration
	isInOrder, isRejecting, isMeasured, isAlone bool
	isFull                                      bool // requests reach the limit
}

func drawPhase(r *rand.Rand) phase {
	count := func() int { return []int{0, 0, 1, 4, 100}[r.IntN(5)] }
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	return phase{
		counts: counts{
			admitted: count(), quick: count(), slow: count(), overtaken: count(), misses: count(), late: count(),
		},
		latency: time.Duration(80+r.IntN(2000)) * ms, rise: time.Duration(r.IntN(3)) * 50 * ms,
		isInOrder: !oneIn(4), isRejecting: oneIn(2), isMeasured: oneIn(4), isAlone: oneIn(4), isFull: !oneIn(8),
	}
}

// endEpoch passes the next epoch of the phase to a window, and returns its counts.
func (p *phase) endEpoch(w *window, c *clock, r *rand.Rand) counts {
	upTo := func(n int) int { return r.IntN(n + 1) }
	e := epochResult{isInOrder: p.isInOrder, isRejecting: p.isRejecting}
	e.counts = counts{
		admitted: upTo(p.admitted), quick: upTo(p.quick), slow: upTo(p.slow),
		misses: upTo(p.misses), late: upTo(p.late),
	}

	p.latency = min(p.latency+p.rise, c.timeout)
	if e.slow > 0 {
		e.overtaken = min(upTo(p.overtaken), e.slow)
		e.slowTime = time.Duration(e.slow) * p.latency
		e.sample = sample{p.latency, 1 + upTo(100)}
	}

	if p.isFull {
		w.allows(maxLimit)
	}
	c.now += c.epoch()
	c.isAlone = p.isAlone
	w.isMeasured = w.isMeasured || p.isMeasured
	w.endEpoch(&e, *c)
	return e.counts
}

// The test does not trust the window's own verdicts. A limit can have helped only in a span of one timeout in which
// more requests succeeded slowly than failed, and only slow successes or many timeouts are evidence for one.
func TestEveryLimitEndsAndNeedsNewEvidence(t *testing.T) {
	const (
		unprovenTimeouts = 5  // how long a limit may last that has never helped
		provenTimeouts   = 12 // how long a limit may last after it has last helped
	)

	var expired, extended int
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		c := clock{timeout: 32 * 150 * ms, budget: 4700 * ms}
		var w window
		var began, deadline time.Duration
		var evidence counts // since the last limit ended
		var recent [epochs]counts

		for range 20 {
			p := drawPhase(r)
			for range r.IntN([]int{1, 4, 30}[r.IntN(3)] * epochs) {
				hadLimit := w.hasLimit()
				e := p.endEpoch(&w, &c, r)
				recent[c.now/c.epoch()%epochs] = e

				var round counts
				for _, each := range recent {
					round.add(each)
				}
				evidence.add(e)

				switch {
				case w.hasLimit() && !hadLimit:
					began = c.now
					deadline = c.now + unprovenTimeouts*c.timeout
					if evidence.slow == 0 && evidence.misses < collapseMisses {
						t.Fatalf("seed %d: a limit begins at %v after only %+v", seed, c.now, evidence)
					}
				case w.hasLimit() && c.now >= deadline:
					t.Fatalf("seed %d: the limit from %v still holds at %v, in %+v", seed, began, c.now, p)
				case w.hasLimit() && round.slow > round.misses:
					deadline = c.now + provenTimeouts*c.timeout
				case !w.hasLimit() && hadLimit:
					evidence = e
					if c.now == deadline {
						expired++
					}
					if c.now > began+unprovenTimeouts*c.timeout {
						extended++
					}
				}
			}
		}
	}

	if expired < 20 {
		t.Errorf("%d limits reached their bound, want at least 20", expired)
	}
	if extended < 20 {
		t.Errorf("%d limits were extended, want at least 20", extended)
	}
}
