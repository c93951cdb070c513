package actor

import "slices"

// Scope determines where a new actor is spawned. It is a *Context for a child of that actor, or a *System for a
// top-level actor.
type Scope interface {
	owner() *core // returns nil for a System
	system() *System
}

func (c *core) owner() *core    { return c }
func (c *core) system() *System { return c.id.sys }

// family holds the children of an actor. A nil family is empty.
type family struct {
	children     []*core
	names        map[string]struct{} // the children's names
	workers      *workerPool         // nil until the actor calls [Do]
	round        int32               // current restart round of the [OneForAll] children; see [restartState]
	startedRound int32               // most recent round in which the children were told to start again
	tracedCount  int                 // number of traced children so far; makes their message IDs unique
}

func (c *core) ensureFamily() *family {
	if c.family == nil {
		c.family = &family{names: make(map[string]struct{})}
	}
	return c.family
}

// members returns the children. The caller must not modify the slice.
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

// has reports whether child belongs to f.
func (f *family) has(child *core) bool {
	return f != nil && int(child.childIndex) < len(f.children) && f.children[child.childIndex] == child
}

func (f *family) add(child *core) {
	f.names[child.name()] = struct{}{}
	child.childIndex = int32(len(f.children))
	f.children = append(f.children, child)
}

// remove removes child, and reports whether it belonged to f.
func (f *family) remove(child *core) bool {
	if !f.has(child) {
		return false
	}
	delete(f.names, child.name())
	last := len(f.children) - 1
	f.children[child.childIndex] = f.children[last]
	f.children[child.childIndex].childIndex = child.childIndex
	f.children[last] = nil
	f.children = f.children[:last]
	return true
}

// abandon gives up on the children that have not terminated: it removes them and returns their paths. If all is false,
// it keeps the children that are only waiting for their own children to stop.
func (f *family) abandon(all bool) (paths []string) {
	for _, child := range slices.Clone(f.members()) {
		if all || !child.awaitsChildren {
			f.remove(child)
			paths = append(paths, child.id.path)
		}
	}
	return paths
}
