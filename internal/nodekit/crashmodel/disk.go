package crashmodel

import (
	"io/fs"
	"iter"
	"path"
	"time"
)

// Model is a set of rules for what survives a power cut. The empty model is [Strict].
type Model string

// The supported models; see the package comment for their definitions.
const (
	Strict Model = "strict"
	Ext4   Model = "ext4"
)

// SectorBytes is the number of bytes that a disk writes atomically.
const SectorBytes = 512

// Disk is a tree of files and directories.
type Disk struct {
	Model Model
	// OnSync, if not nil, is called by [Disk.BeginSync].
	OnSync func(takes time.Duration)
	// Lost holds the losses of the last power cut.
	Lost []Loss

	root    *File
	files   uint64    // number of files created so far
	syncs   bool      // BeginSync has been called at least once
	pending []*change // changes of names, oldest first; may include some that have since become durable
	held    int64     // bytes of removed files that pending keeps in memory
}

// New returns an empty disk.
func New() *Disk {
	d := &Disk{}
	d.root = d.NewFile(fs.ModeDir | 0o700)
	d.root.parent = d.root
	return d
}

// Root returns the top directory.
func (d *Disk) Root() *File { return d.root }

// NewFile returns an empty file or directory without a name. The contents of a symbolic link are its target.
func (d *Disk) NewFile(mode fs.FileMode) *File {
	d.files++
	f := &File{Mode: mode, disk: d, id: d.files}
	if mode.IsDir() {
		f.dir = &directory{entries: make(map[string]*File), last: make(map[string]*change)}
	}
	return f
}

// BeginSync announces a sync that takes some virtual time. A power cut does the most harm during that time, so the
// simulator aims kills at it.
func (d *Disk) BeginSync(takes time.Duration) {
	d.syncs = true
	if d.OnSync != nil {
		d.OnSync(takes)
	}
}

// Syncs reports whether [Disk.BeginSync] has ever been called.
func (d *Disk) Syncs() bool { return d.syncs }

// Used reports whether the disk holds a regular file with data, or its owner has ever begun a sync.
func (d *Disk) Used() bool {
	if d.syncs {
		return true
	}
	for _, f := range d.All() {
		if f.size > 0 {
			return true
		}
	}
	return false
}

// Sync makes everything durable, as syncfs(2) does.
func (d *Disk) Sync() {
	d.commitAll()
	for _, f := range d.All() {
		f.Sync()
	}
}

// All returns the files and directories below the root with their paths. It returns a directory before its entries,
// which are sorted by name. A file with several names appears once for each.
func (d *Disk) All() iter.Seq2[string, *File] {
	return func(yield func(string, *File) bool) { d.root.walk("", yield) }
}

func (f *File) walk(prefix string, yield func(string, *File) bool) bool {
	for _, name := range f.Names() {
		entry := f.dir.entries[name]
		entry.parent = f
		entry.name = name

		at := path.Join(prefix, name)
		if !yield(at, entry) {
			return false
		}
		if entry.IsDir() && !entry.walk(at, yield) {
			return false
		}
	}
	return true
}

// Accepted returns the number of bytes that a full disk accepts from a write of n bytes at the given offset. It accepts
// all bytes except those in the last sector of the write.
func Accepted(at int64, n int) int {
	return int(max(0, (at+int64(n)-1)&^(SectorBytes-1)-at))
}
