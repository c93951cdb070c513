package memory

import (
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
)

// Access is a place in the source at which memory is written or given to another goroutine.
type Access struct {
	Path  Path
	Chain []string // the functions that lead to it, outermost first
	Where string   // its position, if it is in another package
	Flags []string // the fields that a send sets, or that are clear at a write; see [Share.guards]

	pos token.Pos // in this package; not part of a fact
}

// Share is memory that another goroutine can use.
type Share struct {
	Access
	By      string // what gives it away, such as "field log of offer" or "the goroutine"
	As      Path   // its name in the receiver, if known; see [pkg.stateName]
	Task    bool   // it is used by a function that runs concurrently, not sent in a message
	Shallow bool   // the other goroutine does not follow the references in it
	Written bool   // the other goroutine modifies it
	Checked bool   // the sender checks the result of the send, and may keep a rejected message
	Spawned bool   // the other goroutine runs the constructor of a new actor

	delivery ssa.Value // the result of the send, if the function that is being interpreted uses it
}

// conflicts reports whether a write to cell changes the shared memory.
func (s Share) conflicts(cell Path) bool {
	_, inside := cell.below(s.Path)
	reached := inside && !s.Shallow
	return s.Path.contains(cell) || cell.contains(s.Path) || reached
}

// mayBeOtherElement reports whether memory named p is reached through an element of a container. Two elements have the
// same name, but need not be the same memory.
func (s Share) mayBeOtherElement(p Path) bool {
	if strings.Contains(string(p), element+deref) {
		return true
	}
	_, rest, _ := strings.Cut(string(p), element)
	return s.delivery != nil && strings.Contains(rest, deref)
}

// heap describes the state of memory at one point of a function.
type heap struct {
	// cells holds the references that have been stored. Any other cell c still refers to c+"/*".
	cells map[Path]value
	// given is the memory that has been given to another goroutine, by its original name.
	given map[Path]Share
	// kept holds the paths that lead to such memory now. Overwriting a reference on the way hands the memory over,
	// and removes the path.
	kept map[Path]Share
}

func newHeap() *heap { return &heap{map[Path]value{}, map[Path]Share{}, map[Path]Share{}} }

func (h *heap) clone() *heap {
	return &heap{maps.Clone(h.cells), maps.Clone(h.given), maps.Clone(h.kept)}
}

// join adds what is possible on another way to the same point. h may be nil.
func (h *heap) join(other *heap) *heap {
	if h == nil {
		return other.clone()
	}

	for cell := range other.cells {
		h.cells[cell] = h.content(cell)
	}
	for cell, v := range h.cells {
		h.cells[cell] = v.union(other.content(cell))
	}

	maps.Copy(h.given, other.given)
	maps.Copy(h.kept, other.kept)
	return h
}

func (h *heap) content(cell Path) value {
	if v, stored := h.cells[cell]; stored {
		return v
	}
	return pointerTo(cell + deref)
}

// load returns the value of type t at an address.
func (h *heap) load(address value, t types.Type) value {
	if t == nil {
		return nil
	}
	return h.loadAt(address, references(t))
}

// loadAt returns the value at an address, given the steps to its references.
func (h *heap) loadAt(address value, references []string) (v value) {
	for _, steps := range references {
		for _, cell := range address.address(steps).withoutNil() {
			v = v.union(h.content(cell.To).as(steps))
		}
	}
	return v
}

// store stores v, of type t, at an address.
func (h *heap) store(address, v value, t types.Type) {
	if t == nil {
		return
	}
	for _, steps := range references(t) {
		h.set(address.address(steps), v.part(steps))
	}
}

// set stores one reference in one of the cells. All elements of a container have the same name. In a container that
// the function has made, they accumulate. In any other, the last one replaces the rest, which may hide a mistake but
// never takes a removed element for one that is kept.
func (h *heap) set(cells, v value) {
	cells = cells.withoutNil()
	for _, cell := range cells {
		maps.DeleteFunc(h.kept, func(p Path, _ Share) bool { return cell.To.leadsTo(p) && !h.retains(cell.To, v, p) })

		inLocalContainer := !cell.To.outer() && strings.Contains(string(cell.To), element)
		if len(cells) > 1 || inLocalContainer {
			h.cells[cell.To] = h.cells[cell.To].union(v)
		} else {
			h.cells[cell.To] = v
		}

		h.keepThrough(cell.To, v)
	}
}

// keepThrough records the paths through a cell to memory that has been given away, after v is stored in the cell.
func (h *heap) keepThrough(cell Path, v value) {
	if len(v) == 0 || slices.ContainsFunc(v, func(r ref) bool { return r.Advanced }) {
		return
	}

	for p, share := range h.given {
		if steps, ok := v[0].reaches(p); ok && !share.Checked && h.allGiven(v, steps) {
			h.kept[cell+deref+Path(steps)] = share
		}
	}
}

// retains reports whether the way p through a cell still leads to the same memory after v is stored in the cell, as
// it does after s = append(s[:0], x).
func (h *heap) retains(cell Path, v value, p Path) bool {
	held := h.content(cell)
	changes := func(r ref) bool {
		return r.Advanced || r.To[0] == null || !slices.ContainsFunc(held, func(old ref) bool { return old.To == r.To })
	}
	return len(v) > 0 && !(cell + deref + element).leadsTo(p) && !slices.ContainsFunc(v, changes)
}

// allGiven reports whether every target of v has been given away. If only some have, the ways through the function
// on which they were given away are probably those on which v refers to the others.
func (h *heap) allGiven(v value, steps string) bool {
	return !slices.ContainsFunc(v, func(r ref) bool { return !h.hasGiven(r.To + Path(steps)) })
}

// follow returns the memory that the steps lead to from v.
func (h *heap) follow(v value, steps string) value {
	parts := strings.Split(steps, deref)
	if len(parts) == 1 {
		return nil // a part of v itself, which is a copy
	}

	v = v.part(parts[0])
	for i, part := range parts[1:] {
		if i > 0 {
			var targets value
			for _, cell := range v.withoutNil() {
				targets = targets.union(h.content(cell.To))
			}
			v = targets
		}
		if part != "" || i < len(parts)-2 {
			v = v.address(part)
		}
	}
	return v
}

// reachable calls visit for all memory that v refers to, directly or through stored references, with the steps that
// lead to it from v. certain is false if a reference on the way has other possible targets.
func (h *heap) reachable(v value, visit func(p Path, way string, certain bool)) {
	cells := slices.Sorted(maps.Keys(h.cells))
	seen := map[Path]bool{}

	var walk func(v value, way string, certain bool)
	walk = func(v value, way string, certain bool) {
		for _, r := range v {
			if r.To[0] == null || seen[r.To] {
				continue
			}
			seen[r.To] = true

			way := way + r.At + deref
			certain := certain && v.hasOneAt(r.At)
			visit(r.To, way, certain)

			first, _ := slices.BinarySearch(cells, r.To)
			for _, cell := range cells[first:] {
				if !strings.HasPrefix(string(cell), string(r.To)) {
					break
				}
				if steps, ok := cell.below(r.To); ok {
					walk(h.cells[cell], way+steps, certain)
				}
			}
		}
	}
	walk(v, "", true)
}

func firstField(steps string) string {
	for step := range strings.SplitSeq(steps, "/") {
		if token.IsIdentifier(step) {
			return step
		}
	}
	return ""
}

// give records that another goroutine can use the memory at s.Path.
func (h *heap) give(s Share) {
	if earlier, ok := h.given[s.Path]; ok && earlier.Written {
		onlyRead := s.Task && !s.Written
		if earlier.pos == s.pos || onlyRead {
			return
		}
	}

	h.given[s.Path] = s
	if !h.replaced(s.Path) {
		h.kept[s.Path] = s
	}

	for cell, v := range h.cells {
		for _, r := range v {
			if steps, ok := r.reaches(s.Path); ok && !h.replacedFrom(r.To, s.Path) {
				h.kept[cell+deref+Path(steps)] = s
			}
		}
	}
}

// replaced reports whether the memory named p is no longer found at p.
func (h *heap) replaced(p Path) bool {
	return h.replacedFrom(p.root(), p)
}

// replacedFrom is like replaced, for the references on the way to p from start, which is a prefix of p.
func (h *heap) replacedFrom(start, p Path) bool {
	for end := len(start); end < len(p); end++ {
		if p[end] != '/' {
			continue
		}

		cell := p[:end]
		v, stored := h.cells[cell]
		original := func(r ref) bool {
			_, ok := r.reaches(p)
			return ok && r.To == cell+deref
		}
		if stored && cell.leadsTo(p) && !slices.ContainsFunc(v, original) {
			return true
		}
	}
	return false
}

// forget forgets the memory that an instruction allocated in an earlier iteration of a loop.
func (h *heap) forget(site string) {
	at := func(p Path) bool { return !p.outer() && strings.HasPrefix(string(p[1:]), site) }
	maps.DeleteFunc(h.cells, func(p Path, _ value) bool { return at(p) })
	maps.DeleteFunc(h.given, func(p Path, _ Share) bool { return at(p) })
	maps.DeleteFunc(h.kept, func(p Path, _ Share) bool { return at(p) })
}
