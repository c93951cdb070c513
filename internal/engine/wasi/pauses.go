package wasi

// This file decides when the goroutines of a Go program pause. The program counts the weight of the points that it
// passes, and asks the host when that reaches the value that the host has planned; see package eddypoints. A pause is
// then an ordinary sleep.
//
// The gaps between pauses, their lengths, usualPauses, streakMax and aheadMax repeat overlay/runtime/pauses.go in
// package native, which is part of Go's runtime and cannot import shared code. Change both files together. This engine
// differs in these ways:
//
//   - No goroutine has a low priority.
//   - The standard library has no pause points, whereas the native one pauses at locks, channels, maps and syncs.
//   - A goroutine counts as spinning after a weight of 2 million instead of 50 million, and never for its allocations.
//   - The random generator is another one, so a seed gives other pauses.

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"time"

	"github.com/tetratelabs/wazero/api"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/engine/guest"
	"eddy/internal/engine/points"
	"eddy/internal/findings/goroutines"
)

const (
	// After usualPauses at one site, further pauses there become ever less likely. A loop would otherwise get
	// thousands.
	usualPauses = 32
	streakMax   = 20

	// A goroutine sleeps for spinTime whenever the program has passed spinWeight without waiting, because it may be
	// spinning until a paused goroutine continues. A real process takes about as long for that many statements.
	spinWeight = 2_000_000
	spinTime   = time.Millisecond

	// aheadMax is how far reading the clock may take a guest ahead of the simulator before it waits.
	aheadMax = 100 * time.Microsecond
)

// These are the offsets of the fields in the variable state of package eddypoints.
const (
	statePassed   = 0
	stateNext     = 8
	statePause    = 16
	stateUnlisted = 24
)

// pauses is the state of a guest's pauses. Weights are totals since the start of the guest.
type pauses struct {
	enabled   bool
	frequency points.Frequency
	listed    []goroutines.Pause
	random    *rand.Rand

	memory api.Memory // nil until the program has passed its first point
	state  uint32     // address of the variable state

	plan   uint64         // weight at which the next pause is due
	spinAt uint64         // weight at which a goroutine counts as spinning
	streak int            // pauses drawn since the program was last idle; each doubles the gap to the next
	counts map[uint32]int // number of pauses so far, by site

	heldUntil time.Duration // when the last paused or spinning goroutine continues
	periods   []period      // the disjoint periods in which a goroutine was paused, oldest first
}

type period struct {
	from, until time.Duration
	before      time.Duration // total length of the earlier periods
}

func newPauses(node *guest.Guest, program *Program, seed [32]byte) pauses {
	how, listed := node.Pauses()
	slices.Reverse(seed[:]) // The program's own random numbers come from the original seed.
	return pauses{
		enabled:   program.CanPause() && how != "" && how != goroutines.PausesNever,
		frequency: points.Frequencies[how],
		listed:    listed,
		random:    rand.New(rand.NewChaCha8(seed)),
		counts:    make(map[uint32]int),
		spinAt:    spinWeight,
		heldUntil: -time.Hour,
	}
}

// beginStep is called before each step. It reports whether the program has waited of its own accord, rather than
// because the simulator held a goroutine.
func (p *pauses) beginStep(now time.Duration) (idle bool) {
	idle = now > p.heldUntil+2*aheadMax
	if p.enabled && p.memory != nil {
		passed, _ := p.memory.ReadUint64Le(p.state + statePassed) // The address was valid in call.point.
		p.spinAt = passed + spinWeight
		if idle && p.streak > 0 {
			p.streak = 0
			p.planAfter(passed)
		}
		p.memory.WriteUint64Le(p.state+stateNext, min(p.plan, p.spinAt))
	}
	return idle
}

// planAfter draws the weight at which the next pause is due.
func (p *pauses) planAfter(passed uint64) {
	p.plan = math.MaxInt64
	if p.frequency.Gap > 0 {
		p.plan = passed + (1+p.random.Uint64N(2*uint64(p.frequency.Gap)))<<max(p.streak-1, 0)
	}
}

// point tells the program for how long the calling goroutine pauses, and when to ask again. Its arguments are the
// site, the number of the visit, and the address of the variable state.
func (c call) point() {
	p := &c.instance.pauses
	sites := c.instance.program.source.Sites
	site := c.arg(0)
	visit := int(c.arg(1))
	passed, valid := c.memory.ReadUint64Le(c.arg(2) + statePassed)

	pause := time.Duration(0)
	unlisted := uint32(math.MaxUint32)
	next := uint64(math.MaxInt64)
	if p.enabled && valid && int(site) < len(sites) {
		if p.memory == nil {
			p.memory = c.memory
			p.state = c.arg(2)
			p.planAfter(0)
		}

		for _, each := range p.listed {
			if each.Place == sites[site] && each.Visit == visit {
				pause = each.For
			} else if each.Place == sites[site] && each.Visit > visit {
				unlisted = min(unlisted, uint32(each.Visit-1))
			}
		}
		if passed >= p.plan {
			pause = p.draw(site, visit)
			p.streak = min(p.streak+1, streakMax)
			p.planAfter(passed)
		}

		if pause > 0 {
			c.instance.node.Paused(sites[site], visit, pause)
			p.note(c.time(), pause)
		} else if passed >= p.spinAt {
			pause = spinTime
			p.spinAt = passed + spinWeight
		}

		next = min(p.plan, p.spinAt)
		if pause > 0 {
			p.heldUntil = max(p.heldUntil, c.time()+pause)
		}
	}

	c.put64(c.arg(2)+stateNext, next)
	c.put64(c.arg(2)+statePause, uint64(pause))
	c.put32(c.arg(2)+stateUnlisted, unlisted)
}

// draw returns a random length for the pause that is due on the given visit to a site, which is the number of a source
// line with pause points. It returns 0 if it skips the pause, because that line has already had many.
func (p *pauses) draw(site uint32, visit int) time.Duration {
	if p.random.IntN(p.counts[site]+1) > usualPauses {
		return 0
	}
	p.counts[site]++

	most := p.frequency.Short
	if visit == 1 {
		most *= 8 // The code may never run again, so the pause should last until the next message arrives.
	}
	for most < p.frequency.Long/2 && p.random.IntN(2) == 0 {
		most *= 2
	}
	return 1 + time.Duration(p.random.Int64N(int64(most)))
}

// note adds a pause that begins now to the periods.
func (p *pauses) note(now, pause time.Duration) {
	if last := len(p.periods) - 1; last >= 0 && p.periods[last].until >= now {
		p.periods[last].until = max(p.periods[last].until, now+pause)
		return
	}
	p.periods = append(p.periods, period{now, now + pause, p.before(now)})
}

// before returns for how long any goroutine was paused before a time.
func (p *pauses) before(t time.Duration) time.Duration {
	n := sort.Search(len(p.periods), func(i int) bool { return p.periods[i].from >= t })
	if n == 0 {
		return 0
	}
	last := p.periods[n-1]
	return last.before + min(last.until, t) - last.from
}

func (c call) pausedBefore() {
	c.put64(c.arg(1), uint64(c.instance.pauses.before(time.Duration(c.args[0])-hosted.ClockOrigin)))
}
