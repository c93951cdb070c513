package ownership

import (
	"cmp"
	"hash/maphash"
	"math"
	"reflect"
	"slices"

	"eddy/internal/actorkit/opaque"
)

// region is a piece of memory that a message refers to: a map, the elements of a slice, or the target of a pointer.
type region struct {
	value    reflect.Value // the map, the slice or the target; it keeps the memory alive
	pointee  bool          // value is the target of a pointer
	from, to uintptr       // the addresses that it covers
}

// regionOf returns the memory that a non-nil map, slice or pointer refers to.
func regionOf(v reflect.Value) region {
	r := region{value: v, from: v.Pointer()}
	switch v.Kind() {
	case reflect.Pointer:
		r.value = v.Elem()
		r.pointee = true
		r.to = r.from + v.Type().Elem().Size()
	case reflect.Slice:
		r.to = r.from + uintptr(v.Len())*v.Type().Elem().Size()
	default:
		r.to = r.from + 1
	}
	return r
}

// detached returns the region with a copy of its slice header or map reference, so that it does not follow later
// assignments to the field in which it was found.
func (r region) detached() region {
	if !r.pointee {
		r.value = r.value.Convert(r.value.Type())
	}
	return r
}

func (r region) overlaps(other region) bool { return r.from < other.to && other.from < r.to }

// Bounds on the work for one region. Of a longer slice only a sample is hashed, and of a larger map only the size.
const (
	elementsMax = 256
	bytesMax    = 4096
	stringMax   = 64
)

// hasher hashes regions and counts its work, in units of roughly ten nanoseconds.
type hasher struct {
	seed maphash.Seed
	work int
}

// hash hashes the memory of a region, but not the memory to which that refers.
func (h *hasher) hash(r region) (sum uint64) {
	v := r.value
	h.work += 2

	switch {
	case r.pointee:
		return h.shallow(v)
	case v.Kind() == reflect.Map:
		sum = uint64(v.Len())
		if v.Len() <= elementsMax {
			h.work += 8 * v.Len()
			for it := v.MapRange(); it.Next(); {
				sum += mix(mix(0, h.shallow(it.Key())), h.shallow(it.Value()))
			}
		}
		return sum
	case v.Type().Elem().Kind() == reflect.Uint8:
		b := v.Bytes()
		if len(b) > bytesMax {
			sum = maphash.Bytes(h.seed, b[len(b)-bytesMax/2:])
			b = b[:bytesMax/2]
		}
		h.work += len(b) / 32
		return mix(sum, maphash.Bytes(h.seed, b))
	}
	return h.elements(v)
}

// elements hashes a slice or an array: all of a short one, and both ends and a sample of a long one.
func (h *hasher) elements(v reflect.Value) (sum uint64) {
	const edge = elementsMax / 4
	n := v.Len()
	for i := 0; i < n; i++ {
		sum = mix(sum, h.shallow(v.Index(i)))
		if n > elementsMax && i >= edge && i < n-edge {
			i = max(i, min(i+n/(2*edge), n-edge-1))
		}
	}
	return sum
}

func (h *hasher) shallow(v reflect.Value) (sum uint64) {
	h.work++

	switch kind := v.Kind(); {
	case v.CanInt():
		return uint64(v.Int())
	case v.CanUint():
		return v.Uint()
	case v.CanFloat():
		return math.Float64bits(v.Float())
	case kind == reflect.Bool && v.Bool():
		return 1
	case kind == reflect.String:
		s := v.String()
		return mix(uint64(len(s)), maphash.String(h.seed, s[:min(len(s), stringMax)]))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			sum = mix(sum, h.shallow(v.Field(i)))
		}
	case kind == reflect.Array:
		return h.elements(v)
	case kind == reflect.Slice:
		return mix(uint64(v.Pointer()), uint64(v.Len()))
	case kind == reflect.Pointer || kind == reflect.Map:
		return uint64(v.Pointer())
	case kind == reflect.Interface && !v.IsNil():
		return h.shallow(v.Elem())
	}
	return sum
}

func mix(a, b uint64) uint64 { return ((a<<5 | a>>59) ^ b + 1) * 0x9e3779b97f4a7c15 }

// shape is what a search needs to know about a type.
type shape struct {
	refers bool  // a value may contain maps, slices or pointers that are of interest
	fields []int // for a struct, the indexes of the fields that may contain them
	lent   []int // the fields among them that do not have the tag `eddy:"-"`
	sent   int   // the number of messages of this type so far
}

// shapes caches the shapes of types.
type shapes map[reflect.Type]*shape

func (all shapes) of(t reflect.Type) *shape {
	s := all[t]
	if s != nil {
		return s
	}

	s = &shape{}
	switch t.Kind() {
	case reflect.Map, reflect.Slice, reflect.Interface:
		s.refers = true
	case reflect.Pointer:
		s.refers = t.Elem().Size() > 0 && !opaque.Shareable(t.Elem())
	case reflect.Array:
		s.refers = all.of(t.Elem()).refers
	case reflect.Struct:
		for i := range t.NumField() {
			f := t.Field(i)
			if !all.of(f.Type).refers {
				continue
			}
			s.fields = append(s.fields, i)
			if f.Tag.Get("eddy") != "-" {
				s.lent = append(s.lent, i)
			}
		}
		s.refers = len(s.fields) > 0
	}

	all[t] = s
	return s
}

// search visits the regions that can be reached from a value.
type search struct {
	shapes shapes
	left   int                  // how many more values it may look at
	wide   int                  // it looks at no more elements of a slice, and skips larger maps
	seen   map[uintptr]struct{} // the maps and pointers that it has followed; nil until there is one
	path   []field              // the struct fields that lead to the current value
	visit  func(region) (stop bool)

	// inMessage makes it skip the fields with the tag `eddy:"-"`. In a state, that tag only hides a field from traces.
	inMessage bool
}

// field is a field of a struct type.
type field struct {
	of    reflect.Type
	index int
}

// value searches v, and reports whether the search is over.
func (s *search) value(v reflect.Value) (stop bool) {
	s.left--
	if s.left < 0 {
		return true
	}

	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if !v.IsValid() {
		return false
	}
	shape := s.shapes.of(v.Type())
	if !shape.refers {
		return false
	}

	switch v.Kind() {
	case reflect.Struct:
		fields := shape.fields
		if s.inMessage {
			fields = shape.lent
		}
		for _, i := range fields {
			s.path = append(s.path, field{v.Type(), i})
			stop = s.value(v.Field(i))
			s.path = s.path[:len(s.path)-1]
			if stop {
				return true
			}
		}
		return false
	case reflect.Array:
		return s.elements(v)
	case reflect.Slice:
		return v.Cap() > 0 && (s.visit(regionOf(v)) || s.elements(v))
	}

	// The value is a map or a pointer.
	if v.IsNil() || s.followed(v) {
		return false
	}
	if s.visit(regionOf(v)) {
		return true
	}
	if v.Kind() == reflect.Pointer {
		return s.value(v.Elem())
	}
	return s.entries(v)
}

func (s *search) followed(v reflect.Value) bool {
	if _, seen := s.seen[v.Pointer()]; seen {
		return true
	}
	if s.seen == nil {
		s.seen = make(map[uintptr]struct{})
	}
	s.seen[v.Pointer()] = struct{}{}
	return false
}

// elements searches the last elements of a slice or an array, which are usually the newest.
func (s *search) elements(v reflect.Value) (stop bool) {
	if !s.shapes.of(v.Type().Elem()).refers {
		return false
	}
	for i := v.Len() - 1; i >= max(0, v.Len()-s.wide); i-- {
		if s.value(v.Index(i)) {
			return true
		}
	}
	return false
}

func (s *search) entries(v reflect.Value) (stop bool) {
	keysRefer := s.shapes.of(v.Type().Key()).refers
	valuesRefer := s.shapes.of(v.Type().Elem()).refers
	if (!keysRefer && !valuesRefer) || v.Len() > s.wide {
		return false
	}

	// The search is bounded, so in Go's random order it would find a violation in only some runs of a seed.
	keys := v.MapKeys()
	slices.SortFunc(keys, compareKeys)
	for _, key := range keys {
		if keysRefer && s.value(key) {
			return true
		}
		if valuesRefer && s.value(v.MapIndex(key)) {
			return true
		}
	}
	return false
}

// compareKeys orders the keys of a map if they are integers or strings. It treats all other keys as equal.
func compareKeys(a, b reflect.Value) int {
	switch {
	case a.CanInt():
		return cmp.Compare(a.Int(), b.Int())
	case a.CanUint():
		return cmp.Compare(a.Uint(), b.Uint())
	case a.Kind() == reflect.String:
		return cmp.Compare(a.String(), b.String())
	}
	return 0
}
