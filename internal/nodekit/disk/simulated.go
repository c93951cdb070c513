package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"math/rand/v2"
	"strings"
	"syscall"
	"time"

	"eddy/internal/base/saturate"
	"eddy/internal/nodekit/crashmodel"
)

// Simulated is the disk of a simulated node. It persists across the node's incarnations. Its faults may be changed at
// any time.
type Simulated struct {
	Faults Faults
	Node   string // the ID of the node, with which the names of the files begin
	// LikeWindows makes the disk reject the renaming, replacement and removal of a file that is open.
	LikeWindows bool

	files       *crashmodel.Disk
	incarnation int
	opened      bool
	failed      bool // a sync has failed in this incarnation
}

// Faults holds the faults that a disk currently has.
type Faults struct {
	Full bool // files cannot grow
	// Late makes a full disk accept writes and fail the sync instead, like a file system with delayed allocation.
	Late      bool
	SyncFails bool
	Slow      int // multiplier for the sync latency; 0 means 1
	// Step, if positive, makes one operation fail with Err. 1 selects the next write, sync, truncation, link, rename or
	// removal, 2 the one after it, and so on.
	Step int
	Err  error
}

// Opened is the first file of a disk, as seen by one incarnation of a node. Once that incarnation has terminated, its
// writes have no effect.
type Opened struct {
	*File
	disk *Simulated
}

// Open begins an incarnation. A disk whose sync failed works again, as if it had been repaired.
func (s *Simulated) Open() *Opened {
	s.incarnation++
	s.Faults.SyncFails = false
	s.Faults.Late = false
	s.failed = false

	dir := simulatedDirectory{s, s.incarnation, map[string]int{}}
	dir.root().Sync() // as the function Open does
	first := dir.lookup("")
	return &Opened{&File{dir: dir, file: dir.newHandle("", first), size: first.Size()}, s}
}

// Files returns the files of the disk. A new disk has an empty first file.
func (s *Simulated) Files() *crashmodel.Disk {
	if s.files == nil {
		s.files = crashmodel.New()
		s.createFirst()
	}
	return s.files
}

func (s *Simulated) createFirst() {
	s.files.Root().Link(s.fileName(""), s.files.NewFile(0o600))
	s.files.Root().Sync()
}

// Replace terminates the current incarnation, and replaces all files with copies of those on another disk, which may be
// empty.
func (s *Simulated) Replace(with *crashmodel.Disk) {
	s.incarnation++
	s.Files().CopyFrom(with)
	if s.files.Root().Lookup(s.fileName("")) == nil {
		s.createFirst()
	}
}

// fileName returns the name that a file would have in a real directory.
func (s *Simulated) fileName(suffix string) string { return s.Node + Suffix + suffix }

// Latency announces a sync, and returns a random time for it with a given mean.
func (o *Opened) Latency(mean time.Duration, rng *rand.Rand) time.Duration {
	if mean <= 0 {
		return 0
	}
	usual := rng.N(saturate.Times(mean, 2))
	takes := saturate.Times(usual, int64(max(o.disk.Faults.Slow, 1)))
	o.disk.files.BeginSync(takes)
	return takes
}

// Used reports whether a node has read the disk.
func (s *Simulated) Used() bool { return s.opened }

// Failed reports whether a sync has failed since the disk was opened. If so, the node must restart to use the disk.
func (s *Simulated) Failed() bool { return s.failed }

// Unsynced reports whether there are bytes that are not synced.
func (s *Simulated) Unsynced() bool {
	for _, f := range s.Files().All() {
		if f.Size() > f.SyncedSize() {
			return true
		}
	}
	return false
}

// Size returns the total length of all files.
func (s *Simulated) Size() (bytes int) {
	for _, f := range s.Files().All() {
		bytes += int(f.Size())
	}
	return bytes
}

// DiskBytes returns the length of all files of the disk.
func (o *Opened) DiskBytes() int { return o.disk.Size() }

// Kill terminates the current incarnation. A random part of the unsynced changes survives.
func (s *Simulated) Kill(rng *rand.Rand) {
	s.incarnation++
	if s.failed && rng.IntN(2) == 0 {
		// Only the process dies. The operating system still caches the bytes that the sync failed to write.
		s.files.Lost = nil
		return
	}
	s.Files().PowerCut(rng)
}

// Flip flips a random bit of the synced bytes. It reports false if there are none.
func (s *Simulated) Flip(rng *rand.Rand) bool {
	var synced int64
	for _, f := range s.Files().All() {
		synced += f.SyncedSize()
	}
	if synced == 0 {
		return false
	}

	at := rng.Int64N(synced)
	for _, f := range s.files.All() {
		if at < f.SyncedSize() {
			f.Flip(at, rng.IntN(8))
			break
		}
		at -= f.SyncedSize()
	}
	return true
}

// step counts an operation for Faults.Step, and returns the error if this operation is to fail.
func (s *Simulated) step() error {
	if s.Faults.Step == 0 {
		return nil
	}
	s.Faults.Step--
	if s.Faults.Step > 0 {
		return nil
	}
	return s.Faults.Err
}

type simulatedDirectory struct {
	disk        *Simulated
	incarnation int
	handles     map[string]int // number of open handles of this incarnation, by file name
}

func (d simulatedDirectory) ended() bool { return d.incarnation != d.disk.incarnation }

func (d simulatedDirectory) path(name string) string { return "the simulated disk" + name }

func (d simulatedDirectory) root() *crashmodel.File { return d.disk.Files().Root() }

func (d simulatedDirectory) lookup(name string) *crashmodel.File {
	return d.root().Lookup(d.disk.fileName(name))
}

func (d simulatedDirectory) open(name string) (file, error) {
	f := d.lookup(name)
	if f == nil {
		return nil, d.fault("open", name, fs.ErrNotExist)
	}
	return d.newHandle(name, f), nil
}

func (d simulatedDirectory) newHandle(name string, inode *crashmodel.File) file {
	d.handles[name]++
	return &simulatedFile{simulatedDirectory: d, name: name, inode: inode}
}

// isPinned reports whether an open handle prevents changes to a file's name.
func (d simulatedDirectory) isPinned(name string) bool {
	return d.disk.LikeWindows && d.handles[name] > 0
}

var errPinned = errors.New("sharing violation: the file is open")

// change applies a change to the directory entries.
func (d simulatedDirectory) change(what, name string, do func()) error {
	if d.ended() {
		return nil
	}
	if err := d.disk.step(); err != nil {
		return d.fault(what, name, err)
	}
	do()
	return nil
}

func (d simulatedDirectory) link(from, to string) error {
	return d.change("link", from, func() { d.root().Link(d.disk.fileName(to), d.lookup(from)) })
}

func (d simulatedDirectory) rename(from, to string) error {
	if d.isPinned(from) || d.isPinned(to) {
		return d.fault("rename", from, errPinned)
	}
	return d.change("rename", from, func() { d.root().Rename(d.disk.fileName(from), d.root(), d.disk.fileName(to)) })
}

func (d simulatedDirectory) remove(name string) error {
	if d.isPinned(name) {
		return d.fault("remove", name, errPinned)
	}
	return d.change("remove", name, func() { d.root().Remove(d.disk.fileName(name)) })
}

func (d simulatedDirectory) create(name string) (file, error) {
	f := d.disk.files.NewFile(0o600)
	if !d.ended() {
		d.root().Link(d.disk.fileName(name), f)
	}
	return d.newHandle(name, f), nil
}

func (d simulatedDirectory) names() ([]string, error) {
	names := d.root().Names()
	for i := range names {
		names[i] = strings.TrimPrefix(names[i], d.disk.fileName(""))
	}
	return names, nil
}

func (d simulatedDirectory) sync() error {
	if d.ended() {
		return nil
	}
	if err := d.disk.step(); err != nil {
		d.disk.failed = true
		return d.fault("sync", "", err)
	}
	d.root().Sync()
	return nil
}

func (d simulatedDirectory) fault(what, name string, err error) error {
	return fmt.Errorf("%s %s: %w", what, d.path(name), err)
}

type simulatedFile struct {
	simulatedDirectory
	name   string
	inode  *crashmodel.File
	closed bool
}

func (f *simulatedFile) Size() (int64, error) { return f.inode.Size(), nil }

func (f *simulatedFile) ReadAt(p []byte, at int64) (int, error) {
	f.disk.opened = true
	return f.inode.ReadAt(p, at)
}

// WriteAt implements [io.WriterAt]. A write that fails, for example by growing a file on a full disk, writes half of p.
func (f *simulatedFile) WriteAt(p []byte, at int64) (int, error) {
	if f.ended() {
		return len(p), nil
	}

	c := f.inode
	err := f.disk.step()
	grows := at+int64(len(p)) > c.Size()
	if err == nil && f.disk.Faults.Full && !f.disk.Faults.Late && grows {
		err = syscall.ENOSPC
	}
	if err != nil {
		p = p[:len(p)/2]
		err = f.fault("write", f.name, err)
	}

	c.Write(p, at)
	return len(p), err
}

// Sync makes all bytes durable. If it fails, a later Sync does not write those bytes either, as on Linux.
func (f *simulatedFile) Sync() error {
	if f.ended() {
		return nil
	}

	c := f.inode
	err := f.disk.step()
	switch {
	case err != nil:
	case f.disk.Faults.SyncFails:
		err = errIO
	case f.disk.Faults.Full && f.disk.Faults.Late && c.Size() > c.SyncedSize():
		err = syscall.ENOSPC
	}

	if err != nil {
		c.FailSync(crashmodel.Span{To: math.MaxInt64})
		f.disk.failed = true
		return f.fault("sync", f.name, err)
	}
	c.Sync()
	return nil
}

// errIO has the text of Linux's EIO.
var errIO = errors.New("input/output error")

func (f *simulatedFile) Truncate(size int64) error {
	c := f.inode
	if f.ended() {
		return nil
	}

	err := f.disk.step()
	if err == nil && (size < 0 || size > c.Size()) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return f.fault("truncate", f.name, err)
	}
	c.Truncate(size)
	return nil
}

func (f *simulatedFile) Close() error {
	if f.closed {
		return nil
	}

	f.closed = true
	f.handles[f.name]--
	if f.handles[f.name] == 0 {
		delete(f.handles, f.name)
	}
	return nil
}
