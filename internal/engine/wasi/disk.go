package wasi

import (
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"eddy/internal/engine/guest"
	"eddy/internal/nodekit/crashmodel"
)

// disk is the in-memory file system of one node. It starts empty and persists across the node's incarnations.
type disk struct {
	*guest.Drive
	root  *file
	bytes int64 // total length of all files
}

type file = crashmodel.File

// These are the limits on the total size of a disk and on the number of entries in a directory.
const (
	diskBytesMax = 256 << 20
	diskNamesMax = 100_000
)

func newDisk() *disk {
	d := guest.NewDrive()
	return &disk{Drive: d, root: d.Files().Root()}
}

// isBelow reports whether the directory dir is the same as other or is a descendant of it.
func isBelow(dir, other *file) bool {
	if dir == other {
		return true
	}
	return dir != dir.Parent() && isBelow(dir.Parent(), other)
}

// create creates a file or directory at the given location, which must not already exist.
func (d *disk) create(at resolvedPath, mode fs.FileMode, now time.Duration) *file {
	if at.in.Len() >= diskNamesMax {
		panic(errDiskNames)
	}

	f := d.Files().NewFile(mode)
	at.in.Link(at.name, f)
	f.Modified = now
	at.in.Modified = now
	return f
}

// write writes data to f at the given offset. It returns the number of bytes written, which may be less than
// len(data) if the disk is full.
func (d *disk) write(f *file, at int64, data []byte, now time.Duration) int {
	if at < 0 || at > diskBytesMax {
		panic(errDiskBytes)
	}

	if d.Full() {
		data = data[:crashmodel.Accepted(at, len(data))]
	}
	if len(data) > 0 {
		d.reserve(f, max(f.Size(), at+int64(len(data))))
		f.Write(data, at)
		f.Modified = now
	}
	return len(data)
}

func (d *disk) resize(f *file, size int64, now time.Duration) {
	d.reserve(f, size)
	f.Truncate(size)
	f.Modified = now
}

// reserve updates the disk usage for a file that is about to be resized. It panics with errDiskBytes if the file will
// not fit.
func (d *disk) reserve(f *file, size int64) {
	if size < 0 || size > diskBytesMax || d.bytes+size-f.Size() > diskBytesMax {
		panic(errDiskBytes)
	}
	d.bytes += size - f.Size()
}

// Killed simulates a power cut on the disk.
func (d *disk) Killed(rng *rand.Rand) {
	d.Files().PowerCut(rng)
	d.countBytes()
}

// Replace replaces all files with copies of those on another disk.
func (d *disk) Replace(with *crashmodel.Disk) {
	d.Files().CopyFrom(with)
	d.countBytes()
}

func (d *disk) countBytes() {
	d.bytes = 0
	for _, f := range d.Files().All() {
		d.bytes += f.Size()
	}
}

// resolvedPath is the result of resolving a path: the file (nil if it does not exist), its parent directory, and its
// name.
type resolvedPath struct {
	file, in *file
	name     string
}

// find resolves a path relative to dir. The parent of the root is the root, as in a chroot.
func (d *disk) find(dir *file, path string) resolvedPath {
	at := dir
	if strings.HasPrefix(path, "/") {
		at = d.root
	}
	parts := slices.DeleteFunc(strings.Split(path, "/"), func(part string) bool { return part == "" || part == "." })
	if len(parts) == 0 {
		return resolvedPath{at, at, "."}
	}

	last := len(parts) - 1
	if at == d.root && last > 0 && parts[0] == "tmp" && at.Lookup("tmp") == nil {
		// Programs expect /tmp to exist. It appears at its first use, because the root is also their working directory.
		d.create(resolvedPath{in: at, name: "tmp"}, fs.ModeDir|0o700, at.Modified)
		at.Sync()
	}

	for _, part := range parts[:last] {
		at = lookup(at, part)
		if at == nil {
			panic(errNoEntry)
		}
	}
	if len(parts[last]) > 255 {
		panic(errNameTooLong)
	}
	return resolvedPath{lookup(at, parts[last]), at, parts[last]}
}

// lookup returns the entry with the given name in dir, or nil if there is none.
func lookup(dir *file, name string) *file {
	switch {
	case !dir.IsDir():
		panic(errNotDir)
	case name == "..":
		return dir.Parent()
	}
	return dir.Lookup(name)
}

func (d *disk) remove(at resolvedPath, now time.Duration) {
	d.bytes -= at.file.Size()
	at.in.Remove(at.name)
	at.in.Modified = now
}

// rename moves a file, replacing any existing file at the destination.
func (d *disk) rename(from, to resolvedPath, now time.Duration) {
	if to.file != nil {
		d.bytes -= to.file.Size()
	}
	from.in.Rename(from.name, to.in, to.name)
	from.in.Modified = now
	to.in.Modified = now
}
