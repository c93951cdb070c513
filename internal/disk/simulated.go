package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"
)

// Simulated is the disk of a simulated node. It persists across the node's incarnations. Its faults may be changed at
// any time.
type Simulated struct {
	Faults Faults

	files       map[string]*inode
	durable     map[string]*inode // the directory entries as of the last sync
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

// inode holds the contents of a file.
type inode struct {
	bytes  []byte
	synced int
	lost   []span // ranges that a failed sync did not write, and that later syncs consider written
	again  []span // ranges that were overwritten since the last sync
}

type span struct{ from, to int }

// sector is the number of bytes that a disk writes atomically.
const sector = 512

// Opened is the first file of a disk, as seen by one incarnation of a node. Once that incarnation has terminated, its
// writes have no effect.
type Opened struct {
	*File
	disk *Simulated
}

// Open begins an incarnation. A disk whose sync failed works again, as if it had been repaired.
func (s *Simulated) Open() *Opened {
	s.incarnation++
	s.Faults.SyncFails, s.Faults.Late, s.failed = false, false, false
	if s.files == nil {
		s.files = map[string]*inode{"": {}}
		s.durable = maps.Clone(s.files)
	}
	dir, first := simulatedDirectory{s, s.incarnation}, s.files[""]
	return &Opened{&File{dir: dir, file: simulatedFile{dir, "", first}, size: int64(len(first.bytes))}, s}
}

// Latency returns a random time for a sync, with a given mean.
func (o *Opened) Latency(mean time.Duration, rng *rand.Rand) time.Duration {
	if mean <= 0 {
		return 0
	}
	return time.Duration(rng.Int64N(int64(2*mean))) * time.Duration(max(o.disk.Faults.Slow, 1))
}

// Used reports whether a node has read the disk.
func (s *Simulated) Used() bool { return s.opened }

// Failed reports whether a sync has failed since the disk was opened. If so, the node must restart to use the disk.
func (s *Simulated) Failed() bool { return s.failed }

// Unsynced reports whether there are bytes that are not synced.
func (s *Simulated) Unsynced() bool {
	for _, f := range s.files {
		if len(f.bytes) > f.synced {
			return true
		}
	}
	return false
}

// Size returns the total length of all files.
func (s *Simulated) Size() (bytes int) {
	for _, f := range s.files {
		bytes += len(f.bytes)
	}
	return bytes
}

// DiskBytes returns the length of all files of the disk.
func (o *Opened) DiskBytes() int { return o.disk.Size() }

// Kill terminates the current incarnation. A random part of the unsynced bytes survives.
func (s *Simulated) Kill(rng *rand.Rand) {
	s.incarnation++
	if s.failed && rng.IntN(2) == 0 {
		// Only the process dies. The operating system still caches the bytes that the sync failed to write.
		return
	}
	if !maps.Equal(s.files, s.durable) && rng.IntN(2) == 0 {
		s.files = maps.Clone(s.durable)
	}
	s.durable = maps.Clone(s.files)
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		s.files[name].lose(rng) // A second call for a linked file has no effect.
	}
}

// lose simulates a power failure.
func (f *inode) lose(rng *rand.Rand) {
	if unsynced := len(f.bytes) - f.synced; unsynced > 0 {
		keep := f.synced + rng.IntN(unsynced+1)
		if rng.IntN(4) == 0 {
			// The length reached the disk before the sectors did.
			clear(f.bytes[max(f.synced, keep-keep%sector):])
		} else {
			f.bytes = f.bytes[:keep]
		}
	}
	for _, l := range f.lost {
		clear(f.bytes[min(l.from, len(f.bytes)):min(l.to, len(f.bytes))])
	}
	f.lost, f.synced = nil, len(f.bytes)
}

// Flip flips a random bit of the synced bytes. It reports false if there are none.
func (s *Simulated) Flip(rng *rand.Rand) bool {
	synced := 0
	for _, f := range s.files {
		synced += f.synced
	}
	if synced == 0 {
		return false
	}
	at := rng.IntN(synced)
	for _, name := range slices.Sorted(maps.Keys(s.files)) {
		f := s.files[name]
		if at < f.synced {
			f.bytes[at] ^= 1 << rng.IntN(8)
			break
		}
		at -= f.synced
	}
	return true
}

// step counts an operation for Faults.Step, and returns the error if this operation is to fail.
func (s *Simulated) step() error {
	if s.Faults.Step == 0 {
		return nil
	}
	if s.Faults.Step--; s.Faults.Step > 0 {
		return nil
	}
	return s.Faults.Err
}

type simulatedDirectory struct {
	disk        *Simulated
	incarnation int
}

func (d simulatedDirectory) ended() bool { return d.incarnation != d.disk.incarnation }

func (d simulatedDirectory) path(name string) string { return "the simulated disk" + name }

func (d simulatedDirectory) open(name string) (file, error) {
	f := d.disk.files[name]
	if f == nil {
		return nil, d.fault("open", name, fs.ErrNotExist)
	}
	return simulatedFile{d, name, f}, nil
}

// change applies a change to the directory entries.
func (d simulatedDirectory) change(what, name string, do func(files map[string]*inode)) error {
	if d.ended() {
		return nil
	}
	if err := d.disk.step(); err != nil {
		return d.fault(what, name, err)
	}
	do(d.disk.files)
	return nil
}

func (d simulatedDirectory) link(from, to string) error {
	return d.change("link", from, func(files map[string]*inode) { files[to] = files[from] })
}

func (d simulatedDirectory) rename(from, to string) error {
	return d.change("rename", from, func(files map[string]*inode) {
		files[to] = files[from]
		delete(files, from)
	})
}

func (d simulatedDirectory) remove(name string) error {
	return d.change("remove", name, func(files map[string]*inode) { delete(files, name) })
}

func (d simulatedDirectory) create(name string) (file, error) {
	f := &inode{}
	if !d.ended() {
		d.disk.files[name] = f
	}
	return simulatedFile{d, name, f}, nil
}

func (d simulatedDirectory) names() ([]string, error) {
	return slices.Sorted(maps.Keys(d.disk.files)), nil
}

func (d simulatedDirectory) sync() error {
	if d.ended() {
		return nil
	}
	if err := d.disk.step(); err != nil {
		d.disk.failed = true
		return d.fault("sync", "", err)
	}
	d.disk.durable = maps.Clone(d.disk.files)
	return nil
}

func (d simulatedDirectory) fault(what, name string, err error) error {
	return fmt.Errorf("%s %s: %w", what, d.path(name), err)
}

type simulatedFile struct {
	simulatedDirectory
	name  string
	inode *inode
}

func (f simulatedFile) Size() (int64, error) { return int64(len(f.inode.bytes)), nil }

func (f simulatedFile) ReadAt(p []byte, at int64) (int, error) {
	f.disk.opened = true
	n := copy(p, f.inode.bytes[min(at, int64(len(f.inode.bytes))):])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// WriteAt implements [io.WriterAt]. A write that fails, for example by growing a file on a full disk, writes half of p.
func (f simulatedFile) WriteAt(p []byte, at int64) (int, error) {
	if f.ended() {
		return len(p), nil
	}
	c := f.inode
	err := f.disk.step()
	grows := int(at)+len(p) > len(c.bytes)
	if err == nil && f.disk.Faults.Full && !f.disk.Faults.Late && grows {
		err = syscall.ENOSPC
	}
	if err != nil {
		p = p[:len(p)/2]
		err = f.fault("write", f.name, err)
	}
	over := copy(c.bytes[at:], p)
	c.again = append(c.again, span{int(at), int(at) + over})
	c.bytes = append(c.bytes, p[over:]...)
	return len(p), err
}

// Sync makes all bytes durable. If it fails, a later Sync does not write those bytes either, as on Linux.
func (f simulatedFile) Sync() error {
	if f.ended() {
		return nil
	}
	c, err := f.inode, f.disk.step()
	switch {
	case err != nil:
	case f.disk.Faults.SyncFails:
		err = errIO
	case f.disk.Faults.Full && f.disk.Faults.Late && len(c.bytes) > c.synced:
		err = syscall.ENOSPC
	}
	if err != nil {
		c.lost, c.again = append(c.lost, span{c.synced, len(c.bytes)}), nil
		f.disk.failed = true
		return f.fault("sync", f.name, err)
	}
	c.lost = slices.DeleteFunc(c.lost, func(l span) bool {
		return slices.ContainsFunc(c.again, func(a span) bool { return a.from <= l.from && l.to <= a.to })
	})
	c.synced, c.again = len(c.bytes), nil
	return nil
}

// errIO has the text of Linux's EIO.
var errIO = errors.New("input/output error")

func (f simulatedFile) Truncate(size int64) error {
	c := f.inode
	if f.ended() {
		return nil
	}
	err := f.disk.step()
	if err == nil && (size < 0 || size > int64(len(c.bytes))) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return f.fault("truncate", f.name, err)
	}
	c.bytes = c.bytes[:size]
	c.synced = min(c.synced, len(c.bytes))
	return nil
}

func (f simulatedFile) Close() error { return nil }
