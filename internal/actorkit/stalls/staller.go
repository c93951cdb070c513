package stalls

import (
	"cmp"
	"hash/fnv"
	"math/bits"
	"slices"
	"time"
)

// Staller decides the stalls of one run. A random stall depends only on the seed, the actor, the time and the earlier
// stalls of its node, so a shorter run begins with the same stalls as a longer one.
type Staller struct {
	random  bool
	seed    uint64
	longest time.Duration // the longest stall that the run can take
	style   style
	nodes   map[string]*node
	actors  map[[2]string]*actor

	// Made holds the stalls so far, up to maxMade of them, and Count is their number.
	Made  []Stall
	Count int
	// Longest is the duration of the longest one.
	Longest time.Duration
}

// maxMade bounds the memory of a long run.
const maxMade = 100_000

// style is how a seed stalls actors. Races differ in the delay that exposes them by orders of magnitude, and long
// stalls leave little time for short ones, so each seed keeps to a part of the range.
type style struct {
	longest time.Duration
	oneIn   uint64 // a slow actor is stalled at an opportunity with the probability 1/oneIn
}

type node struct {
	since, until time.Duration // the current or latest period in which one of its actors was stalled at every moment
	rests        time.Duration // no long stall begins before this time
}

type actor struct {
	node   *node
	hash   uint64
	since  time.Duration // node.since at its latest opportunity
	passed int           // its opportunities since then
	rests  time.Duration // no stall begins before this time
	listed []Stall       // those that are still to come, in order; Skip counts down
}

// NewStaller returns the staller of a run. No random stall is longer than longest.
func NewStaller(p Plan, seed uint64, longest time.Duration) *Staller {
	s := &Staller{random: p.Random, longest: longest, nodes: make(map[string]*node), actors: make(map[[2]string]*actor)}
	s.Reseed(seed)

	byBeginning := func(a, b Stall) int { return cmp.Or(cmp.Compare(a.From, b.From), a.Skip-b.Skip) }
	for _, stall := range slices.SortedStableFunc(slices.Values(p.Listed), byBeginning) {
		a := s.actor(stall.Node, stall.Path)
		a.listed = append(a.listed, stall)
	}
	return s
}

// Reseed makes the later random stalls those of another seed.
func (s *Staller) Reseed(seed uint64) {
	longest := [...]time.Duration{
		time.Millisecond, 10 * time.Millisecond, 100 * time.Millisecond, 100 * time.Millisecond,
		time.Second, time.Second,
	}
	s.seed = seed
	s.style = style{longest: min(longest[mix(seed, 1)%uint64(len(longest))], s.longest), oneIn: 2 << (mix(seed, 2) % 3)}
}

func (s *Staller) actor(name, path string) *actor {
	a := s.actors[[2]string{name, path}]
	if a == nil {
		if s.nodes[name] == nil {
			s.nodes[name] = &node{until: -1}
		}
		h := fnv.New64a()
		_, _ = h.Write([]byte(name + "\x00" + path))
		a = &actor{node: s.nodes[name], hash: h.Sum64()}
		s.actors[[2]string{name, path}] = a
	}
	return a
}

// Delay is called at each opportunity to stall an actor, and returns the duration of its stall, or 0. No random stall
// lasts longer than allowed.
func (s *Staller) Delay(now time.Duration, name, path string, allowed time.Duration) time.Duration {
	a := s.actor(name, path)
	n := a.node
	if now > n.until {
		n.since = now
	}
	if a.since != n.since {
		a.since = n.since
		a.passed = 0
	}

	stall := Stall{Node: name, Path: path, From: a.since, Skip: a.passed, For: a.nextListed(now), Began: now}
	if stall.For == 0 && s.random {
		stall.For = s.draw(a, now, allowed)
	}
	a.passed++
	if stall.For == 0 {
		return 0
	}

	n.until = max(n.until, now+stall.For)
	s.Count++
	s.Longest = max(s.Longest, stall.For)
	if len(s.Made) < maxMade {
		s.Made = append(s.Made, stall)
	}
	return stall.For
}

// nextListed counts an opportunity against the listed stalls whose time has come, and returns the duration of the first
// one that begins now, or 0.
func (a *actor) nextListed(now time.Duration) (d time.Duration) {
	for i := 0; i < len(a.listed) && a.listed[i].From <= now; i++ {
		if s := &a.listed[i]; s.Skip > 0 {
			s.Skip--
		} else if d == 0 {
			d = s.For
			copy(a.listed[1:i+1], a.listed[:i]) // This removes the stall in time proportional to i.
			a.listed = a.listed[1:]
			i--
		}
	}
	return d
}

// These constants keep stalls from slowing a node so much that it falls behind for good.
const (
	restsFrom = time.Millisecond      // after a stall of this length, the actor runs freely for as long again
	longFrom  = 20 * time.Millisecond // a node has one stall of this length at a time, and for half of the time at most
)

// draw returns the duration of a random stall, or 0. In each period, about a third of the actors are slow, so that the
// others get ahead of them, and so that the busiest actor does not take all the stalls.
func (s *Staller) draw(a *actor, now, allowed time.Duration) time.Duration {
	period := max(4*s.style.longest, 200*time.Millisecond)
	key := mix(s.seed, a.hash)
	if now < a.rests || mix(key, uint64(now/period))%3 != 0 {
		return 0
	}

	r := mix(mix(key, uint64(now)), uint64(a.passed))
	d := s.style.longest / [...]time.Duration{1, 2, 5, 10}[r>>32%4]
	nodeRests := d >= longFrom && now < a.node.rests
	if r%s.style.oneIn != 0 || d > allowed || nodeRests {
		return 0
	}

	if d >= restsFrom {
		a.rests = now + 2*d
	}
	if d >= longFrom {
		a.node.rests = now + 2*d
	}
	return d
}

// Unused returns the listed stalls that have not happened.
func (s *Staller) Unused() (unused []Stall) {
	for _, a := range s.actors {
		unused = append(unused, a.listed...)
	}
	slices.SortFunc(unused, func(a, b Stall) int { return cmp.Compare(a.String(), b.String()) })
	return unused
}

// mix returns a random number that depends on a and b.
func mix(a, b uint64) uint64 {
	x := bits.RotateLeft64(a, 29) ^ (b+1)*0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
