package crashmodel

import (
	"maps"
	"math"
	"path"
	"slices"
)

// directory is the part of a [File] that only directories have.
type directory struct {
	entries map[string]*File
	pending []*change          // changes of entries since the last sync
	last    map[string]*change // the latest change of each name, unless it is durable
}

// change is an atomic change of names: a creation, a removal or a rename.
type change struct {
	edits   []edit
	needs   []*change // earlier changes without which this one cannot survive
	flushes *File     // a file whose data is durable if the change is
	durable bool
}

// edit replaces the file that a name refers to. A nil file means that the name does not exist.
type edit struct {
	in            *File
	name          string
	before, after *File
}

// Limits on the changes that can be undone, which bound the memory for a program that never syncs a directory. Beyond
// them, all changes become durable, as they eventually do on Linux.
const (
	pendingMax   = 10_000
	heldBytesMax = 64 << 20
)

// IsDir reports whether the file is a directory.
func (f *File) IsDir() bool { return f.dir != nil }

// Parent returns the directory that contains a directory. The root is its own parent.
func (f *File) Parent() *File { return f.parent }

// Lookup returns the directory entry with the given name, or nil if there is none.
func (f *File) Lookup(name string) *File { return f.dir.entries[name] }

// Len returns the number of entries in a directory.
func (f *File) Len() int { return len(f.dir.entries) }

// Names returns the sorted names in a directory.
func (f *File) Names() []string { return slices.Sorted(maps.Keys(f.dir.entries)) }

// Path returns a path from the root to the file. It reports false if the file has been removed.
func (f *File) Path() (string, bool) {
	linked := f
	for linked.parent != nil && linked.parent.Lookup(linked.name) == linked {
		linked = linked.parent
	}
	if linked == f.disk.root {
		return f.lastPath(), true
	}

	for at, other := range f.disk.All() { // It may have another name.
		if other == f {
			return at, true
		}
	}
	return "", false
}

// lastPath returns the path that the file received last, whether or not it still has it.
func (f *File) lastPath() string {
	if f == f.disk.root || f.parent == nil {
		return ""
	}
	return path.Join(f.parent.lastPath(), f.name)
}

// Link gives a file a name in the directory f. It replaces any file that has the name.
func (f *File) Link(name string, file *File) {
	f.disk.apply(&change{edits: []edit{{in: f, name: name, after: file}}})
}

// Remove removes a name from the directory f, if it exists.
func (f *File) Remove(name string) {
	if f.Lookup(name) != nil {
		f.Link(name, nil)
	}
}

// Rename moves an entry of the directory f, which must exist. It replaces any file that has the new name.
func (f *File) Rename(name string, to *File, toName string) { f.move(name, to, toName, nil) }

// Exchange swaps an entry of the directory f with another entry. Both must exist.
func (f *File) Exchange(name string, to *File, toName string) {
	f.move(name, to, toName, to.Lookup(toName))
}

// move moves a directory entry. The old name then refers to the file left, or is removed if left is nil.
func (f *File) move(name string, to *File, toName string, left *File) {
	moved := f.Lookup(name)
	replaced := to.Lookup(toName)
	if moved == replaced {
		return
	}

	c := &change{edits: []edit{{in: f, name: name, after: left}, {in: to, name: toName, after: moved}}}
	if f.disk.Model == Ext4 && replaced != nil && !moved.IsDir() {
		c.flushes = moved
	}

	for _, e := range c.edits {
		for dir := e.in; f != to && e.after != nil && dir != f.disk.root && dir.parent != nil; dir = dir.parent {
			c.need(dir.parent.dir.last[dir.name])
		}
	}

	f.disk.apply(c)
}

func (c *change) need(earlier *change) {
	if earlier != nil && !earlier.durable {
		c.needs = append(c.needs, earlier)
	}
}

// apply makes a change and records it as pending.
func (d *Disk) apply(c *change) {
	for i := range c.edits {
		e := &c.edits[i]
		dir := e.in.dir
		e.before = dir.entries[e.name]
		c.need(dir.last[e.name])
		dir.last[e.name] = c
		dir.pending = append(dir.pending, c)
		e.in.set(e.name, e.after)
	}

	if removed := c.edits[len(c.edits)-1].before; removed != nil && removed != c.edits[0].after {
		d.held += removed.Allocated()
		if removed.IsDir() {
			for _, earlier := range removed.dir.pending {
				c.need(earlier)
			}
		}
	}

	d.pending = append(d.pending, c)
	if len(d.pending) > pendingMax || d.held > heldBytesMax {
		d.compact()
	}
}

func (f *File) set(name string, file *File) {
	if file == nil {
		delete(f.dir.entries, name)
		return
	}

	f.dir.entries[name] = file
	file.parent = f
	file.name = name
}

// compact forgets the changes that are durable. If that frees too little, it makes all changes durable.
func (d *Disk) compact() {
	d.pending = slices.DeleteFunc(d.pending, func(c *change) bool { return c.durable })
	d.held = 0

	for _, c := range d.pending {
		if removed := c.edits[len(c.edits)-1].before; removed != nil {
			d.held += removed.Allocated()
		}
	}

	if len(d.pending) > pendingMax/2 || d.held > heldBytesMax/2 {
		d.commitAll()
	}
}

func (f *File) syncEntries() {
	for _, c := range f.dir.pending {
		c.commit()
	}
	f.dir.pending = nil
}

func (d *Disk) commitAll() {
	for _, c := range d.pending {
		for _, e := range c.edits {
			e.in.dir.pending = nil
		}
		c.commit()
	}

	d.pending = nil
	d.held = 0
}

// commit makes a change durable, together with those that it needs.
func (c *change) commit() {
	if c.durable {
		return
	}

	for _, earlier := range c.needs {
		earlier.commit()
	}
	for _, e := range c.edits {
		if e.in.dir.last[e.name] == c {
			delete(e.in.dir.last, e.name)
		}
	}

	if c.flushes != nil {
		c.flushes.syncData(Span{0, math.MaxInt64})
	}
	*c = change{durable: true} // This frees the files that it replaced.
}
