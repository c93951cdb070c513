package orders

import "slices"

// This file finds the alternatives that a step calls for.

// Everything is the mask of a step that depends on all steps that touch anything.
const Everything = ^uint64(0)

// footprint is what a step has touched.
type footprint struct {
	mask     uint64
	accesses []access
}

// access is a read or a write of one aspect of a thing, such as the end of an actor's mailbox.
type access struct {
	id     ID
	aspect uint8
	writes bool
}

func (f *footprint) isEmpty() bool { return f.mask == 0 && len(f.accesses) == 0 }

// overlapsAll reports whether f has the mask [Everything], and g touches anything.
func (f *footprint) overlapsAll(g *footprint) bool { return f.mask == Everything && !g.isEmpty() }

// dependsOn reports whether the order of two steps may matter.
func (o *option) dependsOn(other *option) bool {
	f := &o.touched
	g := &other.touched
	if o.id == other.id || f.mask&g.mask != 0 || f.overlapsAll(g) || g.overlapsAll(f) {
		return true
	}
	_, found := f.conflict(g)
	return found
}

// conflict returns a thing that one footprint writes and the other touches, apart from their masks.
func (f *footprint) conflict(g *footprint) (id ID, found bool) {
	for _, a := range f.accesses {
		for _, b := range g.accesses {
			if a.id == b.id && a.aspect == b.aspect && (a.writes || b.writes) {
				return a.id, true
			}
		}
	}
	return 0, false
}

// Read notes that the current step reads an aspect of id.
func (s *Search) Read(id ID, aspect uint8) { s.touch(access{id, aspect, false}) }

// Write notes that the current step writes an aspect of id.
func (s *Search) Write(id ID, aspect uint8) { s.touch(access{id, aspect, true}) }

func (s *Search) touch(a access) {
	if s == nil || !s.open {
		return
	}
	f := &s.path[s.depth-1].step().touched
	if f.accesses == nil {
		f.accesses = make([]access, 0, 4)
	}
	if !slices.Contains(f.accesses, a) {
		f.accesses = append(f.accesses, a)
	}
}

// TouchMask adds bits to the [Choice.Mask] of the current step.
func (s *Search) TouchMask(mask uint64) {
	if s != nil && s.open {
		s.path[s.depth-1].step().touched.mask |= mask
	}
}

// After notes that the current step cannot happen without an earlier one, for example because that has sent the message
// that it handles. depth is the result of [Search.Depth] during the earlier step.
func (s *Search) After(depth int) {
	if s != nil && s.open && depth > 0 && depth < s.depth {
		p := &s.path[s.depth-1]
		p.causes = append(p.causes, depth-1)
	}
}

// AfterAll notes that the current step cannot happen before any of the earlier ones.
func (s *Search) AfterAll() {
	if s != nil && s.open {
		s.path[s.depth-1].last = true
	}
}

// endStep analyses the current step, if it is new. next holds the choices that follow it.
func (s *Search) endStep(next []Choice) {
	if !s.open {
		return
	}
	s.open = false
	n := s.depth - 1
	p := &s.path[n]

	for i := range p.options { // A choice that the step has removed would otherwise never be tried.
		o := &p.options[i]
		if o.status == unwanted && !slices.ContainsFunc(next, func(c Choice) bool { return c.ID == o.id }) {
			o.want()
		}
	}

	p.before = p.before.reset(n)
	var few [8]int
	races := few[:0]
	stepped := false // The source has taken another step since step i.
	for i := n - 1; i >= 0; i-- {
		earlier := &s.path[i]
		stepped = stepped || earlier.step().id == p.step().id
		if p.before.has(i) {
			continue
		}

		dependent := p.step().dependsOn(earlier.step())
		caused := p.last || slices.Contains(p.causes, i)
		if dependent && earlier.step().id != p.step().id && !p.last {
			// A cause is a race too if the source had another step on offer and has not taken it, because the cause may
			// have replaced that step.
			mayHaveReplaced := caused && !stepped && earlier.find(p.step().id) != nil
			if !caused || mayHaveReplaced {
				races = append(races, i)
			}
		}
		if dependent || caused {
			p.before.add(i)
			p.before.addAll(earlier.before)
		}
	}

	for _, i := range races {
		s.reverse(i, n)
	}
}

// reverse ensures that some run takes step j before step i, on which it depends directly. Such a run continues, in
// place of i, with j and the steps between them that do not need i. Any of these that needs none of the others can
// come first. If none was on offer, i has made j possible, and there is no such run.
func (s *Search) reverse(i, j int) {
	var few [2]uint64
	moved := bitset(few[:0]).reset(j + 1)
	var first *option
	for k := i + 1; k <= j; k++ {
		p := &s.path[k]
		if k < j && p.before.has(i) {
			continue
		}
		if !p.before.intersects(moved) {
			switch o := s.path[i].find(p.step().id); {
			case o == nil:
			case o.status != unwanted:
				return
			case first == nil:
				first = o
			}
		}
		moved.add(k)
	}

	if first != nil {
		first.want()
		id, _ := s.path[i].step().touched.conflict(&s.path[j].step().touched)
		if s.contention == nil {
			s.contention = make(map[ID]int)
		}
		s.contention[id]++
	}
}

// MostContended returns the thing whose races have called for the most runs. It returns 0 if masks have called for
// more, or if there were no races.
func (s *Search) MostContended() (most ID) {
	for id, n := range s.contention {
		winsTie := n == s.contention[most] && id < most
		if n > s.contention[most] || winsTie {
			most = id
		}
	}
	return most
}

// bitset is a set of the numbers of steps.
type bitset []uint64

// reset returns an empty set with space for the numbers below n.
func (b bitset) reset(n int) bitset { return append(b[:0], make(bitset, (n+63)/64)...) }

func (b bitset) has(i int) bool { return b[i/64]&(1<<(i%64)) != 0 }
func (b bitset) add(i int)      { b[i/64] |= 1 << (i % 64) }

// addAll adds the elements of a set that has no more space than b.
func (b bitset) addAll(other bitset) {
	for i, word := range other {
		b[i] |= word
	}
}

// intersects reports whether b shares an element with a set that has at least as much space.
func (b bitset) intersects(other bitset) bool {
	for i, word := range b {
		if word&other[i] != 0 {
			return true
		}
	}
	return false
}
