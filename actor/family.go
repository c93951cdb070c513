package actor

import "slices"

// Scope determines where a new actor is spawned. It is a *Context for a child of that actor, or a *System for a
// top-level actor.
type Scope interface {
	owner() *core // returns nil for a System
	system() *System
}

func (p *core) owner() *core    { return p }
func (p *core) system() *System { return p.id.sys }

// family holds the children of an actor. A nil family is empty.
type family struct {
	children []*core
	names    map[string]struct{}
	workers  *workers // nil until the actor calls [Do]
	round    int32    // current restart round of the [OneForAll] children; see [renewal]
	started  int32    // the last round whose new incarnations were ordered to start
	traced   int      // number of traced children so far; makes their message IDs unique
}

func (p *core) ensureFamily() *family {
	if p.family == nil {
		p.family = &family{names: make(map[string]struct{})}
	}
	return p.family
}

func (f *family) members() []*core {
	if f == nil {
		return nil
	}
	return f.children
}

func (f *family) hasName(name string) bool {
	if f == nil {
		return false
	}
	_, known := f.names[name]
	return known
}

func (f *family) has(child *core) bool {
	return f != nil && int(child.slot) < len(f.children) && f.children[child.slot] == child
}

func (f *family) add(child *core) {
	f.names[child.name()] = struct{}{}
	child.slot = int32(len(f.children))
	f.children = append(f.children, child)
}

func (f *family) remove(child *core) bool {
	if !f.has(child) {
		return false
	}
	delete(f.names, child.name())
	last := len(f.children) - 1
	f.children[child.slot] = f.children[last]
	f.children[child.slot].slot = child.slot
	f.children[last] = nil
	f.children = f.children[:last]
	return true
}

// abandon removes the children that have not terminated, and returns their paths. Unless all is set, it
// keeps the children that are only waiting for their own children.
func (f *family) abandon(all bool) (paths []string) {
	for _, child := range slices.Clone(f.members()) {
		if all || !child.waiting {
			f.remove(child)
			paths = append(paths, child.id.path)
		}
	}
	return paths
}
