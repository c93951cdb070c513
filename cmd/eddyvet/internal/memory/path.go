package memory

import (
	"go/types"
	"slices"
	"strings"

	"eddy/cmd/eddyvet/internal/api"
)

// Path names memory by the way to it from a root. Its steps are "/name" for a field, "/[]" for any element, and "/*"
// for the memory that a pointer, map, slice, interface or function value refers to. If parameter 0 is a pointer s,
// then "p0/*/seen" is the field s.seen and "p0/*/seen/*/[]" is an element of that map.
//
// A path from a parameter names the memory that it led to when the function was entered.
type Path string

// The first byte of a path is the kind of its root.
const (
	param    = 'p' // followed by its index
	captured = 'f' // a variable that a function literal captures, followed by its index
	global   = 'g' // followed by its name
	received = 'm' // the message that a handler has got; followed by a colon and the type
	local    = 'l' // allocated by an instruction; may end with a colon and the type, or # and a function
	clone    = 'c' // allocated by a call such as maps.Clone
	newActor = 'a' // a new actor's state; ends with a colon and the type
	null     = '0' // the target of nil
)

const (
	deref   = "/*"
	element = "/[]"
	// stepsMax bounds the length of paths, and so the work for recursive types.
	stepsMax = 14
)

func (p Path) split() (root Path, steps string) {
	if i := strings.IndexByte(string(p), '/'); i >= 0 {
		return p[:i], string(p[i:])
	}
	return p, ""
}

func (p Path) root() Path {
	root, _ := p.split()
	return root
}

// startsAtInput reports whether p starts at a parameter or a captured variable.
func (p Path) startsAtInput() bool {
	return p[0] == param || p[0] == captured
}

// outer reports whether p starts outside the function.
func (p Path) outer() bool {
	return p[0] == param || p[0] == captured || p[0] == global || p[0] == received
}

// isInput reports whether p is the target of a parameter or a captured variable, and not a field or an element of it.
func (p Path) isInput() bool {
	_, steps := p.split()
	return p.startsAtInput() && strings.ReplaceAll(steps, deref, "") == ""
}

// typed returns p with the name of its root's type as the root, or "" if the root has none.
func (p Path) typed() Path {
	root, steps := p.split()
	if _, name, _ := strings.Cut(string(root), ":"); name != "" {
		return Path(name + steps)
	}
	return ""
}

// typeRoot returns the name of a type as a root, or "". Slices and maps count as named.
func typeRoot(t types.Type) string {
	switch t.(type) {
	case *types.Slice, *types.Map:
		return strings.NewReplacer("/", ".", "*", "^").Replace(t.String())
	}
	return api.Short(api.TypeName(t))
}

// below returns the steps from prefix to p.
func (p Path) below(prefix Path) (steps string, ok bool) {
	steps, ok = strings.CutPrefix(string(p), string(prefix))
	return steps, ok && (steps == "" || steps[0] == '/')
}

// contains reports whether inner is p or a part of it, without following a reference.
func (p Path) contains(inner Path) bool {
	steps, ok := inner.below(p)
	return ok && !strings.Contains(steps, deref)
}

// leadsTo reports whether the way to target follows a reference that is stored in p.
func (p Path) leadsTo(target Path) bool {
	steps, ok := target.below(p)
	return ok && strings.Contains(steps, deref)
}

// String returns p as it would be written in Go.
func (p Path) String() string {
	return strings.NewReplacer(deref, "", element, "[…]", "/", ".").Replace(string(p))
}

// A ref is one reference inside a value.
type ref struct {
	At        string // steps from the value to the reference; empty if the value is the reference
	To        Path
	Truncated bool // a slice that was shortened at its end, so that append overwrites elements
	Advanced  bool // a slice that was shortened at its start
}

// reaches returns the steps from the target of r to p. It returns false if p may belong to an element that was cut off.
func (r ref) reaches(p Path) (steps string, ok bool) {
	steps, ok = p.below(r.To)
	if !ok || r.Advanced {
		return steps, false
	}
	cutOff := r.Truncated && (r.To + element).leadsTo(p)
	return steps, !cutOff
}

// A value is the set of references that an SSA value or a variable may hold. Values are never modified.
type value []ref

func pointerTo(p Path) value { return value{{To: p}} }

// refsMax bounds the size of a value. The analysis forgets further references.
const refsMax = 64

func (v value) union(other value) value {
	v = slices.Clip(v)
	if slices.Equal(v, other) { // This is the usual case where two ways through a function join.
		return v
	}
	for _, r := range other {
		v = v.add(r)
	}
	return v
}

// add adds a reference to a value that is being built. Like append, it may use the spare capacity of v.
func (v value) add(r ref) value {
	if len(v) < refsMax && !slices.Contains(v, r) {
		return append(v, r)
	}
	return v
}

// change returns the results of f for each reference.
func (v value) change(f func(ref) ref) (changed value) {
	for _, r := range v {
		changed = append(changed, f(r))
	}
	return changed
}

func (v value) withoutNil() value {
	return slices.DeleteFunc(slices.Clone(v), func(r ref) bool { return r.To[0] == null })
}

// clipped returns v as slices whose capacity equals their length, so that append overwrites no elements.
func (v value) clipped() value {
	return v.change(func(r ref) ref {
		r.Truncated = false
		return r
	})
}

// reaches reports whether any reference in v leads to p.
func (v value) reaches(p Path) bool {
	return slices.ContainsFunc(v, func(r ref) bool {
		_, ok := r.reaches(p)
		return ok
	})
}

// part returns a field or an element of a struct, array or tuple.
func (v value) part(steps string) (part value) {
	for _, r := range v {
		if rest, ok := Path(r.At).below(Path(steps)); ok {
			r.At = rest
			part = append(part, r)
		}
	}
	return part
}

// hasOneAt reports whether a part of v has exactly one reference. It does not build that part, because v can be large.
func (v value) hasOneAt(steps string) bool {
	isInPart := func(r ref) bool {
		_, ok := Path(r.At).below(Path(steps))
		return ok
	}
	first := slices.IndexFunc(v, isInPart)
	return first >= 0 && !slices.ContainsFunc(v[first+1:], isInPart)
}

// as is the inverse of part.
func (v value) as(steps string) value {
	return v.change(func(r ref) ref {
		r.At = steps + r.At
		return r
	})
}

// address returns a pointer to a part of the memory that v refers to.
func (v value) address(steps string) (address value) {
	for _, r := range v {
		if r.At == "" && r.To[0] == null {
			address = address.add(ref{To: Path(null)})
		} else if r.At == "" && strings.Count(string(r.To), "/") < stepsMax {
			address = address.add(ref{To: r.To + Path(steps)})
		}
	}
	return address
}

// references returns the steps to each reference inside a value of type t. It leaves out the private fields of the
// runtime and of package time, whose values are safe to share.
func references(t types.Type) (all []string) {
	switch t := t.Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Slice, *types.Interface, *types.Signature:
		return []string{""}
	case *types.Array:
		for _, steps := range references(t.Elem()) {
			all = append(all, element+steps)
		}
	case *types.Struct:
		for field := range t.Fields() {
			if !isSafeToShare(field) {
				for _, steps := range references(field.Type()) {
					all = append(all, "/"+field.Name()+steps)
				}
			}
		}
	}
	return all
}

// isSafeToShare reports whether a field is private to the runtime or to package time.
func isSafeToShare(field *types.Var) bool {
	if field.Exported() {
		return false
	}
	return api.InRuntime(field.Pkg()) || field.Pkg().Path() == "time"
}

// elementType returns the type of the elements of a map or slice, or nil.
func elementType(t types.Type) types.Type {
	if container, ok := t.Underlying().(interface{ Elem() types.Type }); ok {
		return container.Elem()
	}
	return nil
}
