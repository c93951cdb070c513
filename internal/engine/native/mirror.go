//go:build linux

package native

import (
	"encoding/binary"
	"io/fs"
	"math"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"eddy/internal/engine/guest"
	"eddy/internal/nodekit/crashmodel"
)

// mirror replays the changes that a program makes to its real files on an in-memory disk, which tracks what is
// durable. It ignores sockets, pipes, files outside the node's directory, and files that C code creates, so power
// cuts do not affect them.
//
// The program is still running while its reports arrive, so the mirror accesses real files only between steps.
type mirror struct {
	drive *guest.Drive
	dir   string
	files map[fileID]*crashmodel.File
	next  change // the change whose data arrives next
	err   error  // the first error in accessing a real file

	mappings []mapping          // shared mappings of the current process, oldest first
	stale    []*crashmodel.File // files that must be read from the real disk at the end of the step
	failing  []fileRange        // ranges whose sync has failed in this step
	syncing  int                // number of successful syncs in progress
	// incomplete is set if the process has died in the middle of a step, so that some reports may be missing.
	incomplete bool
}

// fileID identifies a real file.
type fileID struct{ device, inode uint64 }

// change corresponds to the overlay's hostChange. See overlay/syscall/disk.go for the meaning of the fields for
// each kind.
type change struct {
	kind, mode        uint64
	at, size, address int64
	file, dir, toDir  fileID
}

// These are the kinds of changes.
const (
	fileWritten = 1 + iota
	fileResized
	fileAltered
	fileCreated
	fileLinked
	fileRemoved
	fileRenamed
	fileMapped
	fileRemapped
	syncBegan
	syncEnded
)

func parseChange(b []byte) change {
	word := func(i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }
	return change{
		kind:    word(0),
		mode:    word(1),
		at:      int64(word(2)),
		size:    int64(word(3)),
		address: int64(word(4)),
		file:    fileID{word(5), word(6)},
		dir:     fileID{word(7), word(8)},
		toDir:   fileID{word(9), word(10)},
	}
}

// mapping is a shared mapping of a file. The program's writes to it are not reported.
type mapping struct {
	file              *crashmodel.File
	address, size, at int64
	writable          bool
}

type fileRange struct {
	file *crashmodel.File
	crashmodel.Span
}

func newMirror(d *guest.Drive, dir string) *mirror {
	m := &mirror{drive: d, dir: dir}
	m.load()
	return m
}

// apply replays the change m.next with the given data.
func (m *mirror) apply(data []byte) {
	c := m.next
	f := m.files[c.file]

	switch c.kind {
	case fileCreated, fileLinked, fileRemoved, fileRenamed:
		name, rest, _ := strings.Cut(string(data), "\x00")
		m.changeName(c, name, strings.TrimSuffix(rest, "\x00"))
	case fileMapped:
		m.addMapping(mapping{f, c.address, c.size, c.at, c.mode&syscall.PROT_WRITE != 0})
	case fileRemapped:
		if i := slices.IndexFunc(m.mappings, func(old mapping) bool { return old.address == c.at }); i >= 0 {
			moved := m.mappings[i]
			moved.address = c.address
			moved.size = c.size
			m.addMapping(moved)
		}
	case syncBegan:
		m.beginSync(c)
	case syncEnded:
		m.endSync(c)
	}

	if f == nil {
		return
	}
	switch c.kind {
	case fileWritten:
		f.Write(data, c.at)
	case fileResized:
		f.Truncate(c.size)
	case fileAltered:
		m.markStale(f)
	}
}

// changeName replays a change to a directory. other is the new name in a rename, or the target of a symbolic link.
func (m *mirror) changeName(c change, name, other string) {
	dir := m.directory(c.dir)
	toDir := m.directory(c.toDir)

	if c.kind == fileCreated {
		delete(m.files, c.file) // The kernel reuses the inodes of removed files.
		if dir != nil || c.dir == (fileID{}) {
			f := m.drive.Files().NewFile(fileMode(uint32(c.mode)))
			f.Write([]byte(other), 0)
			if other != "" { // A symbolic link's target becomes durable together with the link.
				f.Sync()
			}
			m.files[c.file] = f
		}
	}

	switch {
	case c.kind == fileRenamed && (dir == nil || dir.Lookup(name) == nil):
		if toDir != nil && toDir.Lookup(other) != nil { // An ignored file has replaced a known one.
			toDir.Remove(other)
			toDir.Sync()
		}
	case dir == nil:
	case c.kind == fileRemoved, c.kind == fileRenamed && toDir == nil:
		dir.Remove(name)
	case c.kind == fileRenamed && c.mode&unix.RENAME_EXCHANGE != 0:
		dir.Exchange(name, toDir, other)
	case c.kind == fileRenamed:
		dir.Rename(name, toDir, other)
	case m.files[c.file] != nil:
		dir.Link(name, m.files[c.file])
	}
}

// directory returns the directory with the given ID, or nil if it is not one of the node's directories.
func (m *mirror) directory(id fileID) *crashmodel.File {
	if f := m.files[id]; f != nil && f.IsDir() {
		return f
	}
	return nil
}

// fileMode converts the mode of a directory, a symbolic link or a regular file.
func fileMode(mode uint32) fs.FileMode {
	types := map[uint32]fs.FileMode{syscall.S_IFDIR: fs.ModeDir, syscall.S_IFLNK: fs.ModeSymlink}
	return types[mode&syscall.S_IFMT] | fs.FileMode(mode).Perm()
}

// addMapping records a mapping and removes those that it replaces. The files of replaced writable mappings are read
// once more.
func (m *mirror) addMapping(added mapping) {
	m.mappings = slices.DeleteFunc(m.mappings, func(old mapping) bool {
		replaced := old.address < added.address+added.size && added.address < old.address+old.size
		if replaced && old.writable {
			m.markStale(old.file)
		}
		return replaced
	})
	if added.file != nil {
		m.mappings = append(m.mappings, added)
	}
}

func (m *mirror) markStale(f *crashmodel.File) {
	if !slices.Contains(m.stale, f) {
		m.stale = append(m.stale, f)
	}
}

// pageBytes is the unit in which msync writes.
const pageBytes = 4096

// synced returns the ranges that a sync covers.
func (m *mirror) synced(c change) (all []fileRange) {
	switch {
	case c.address != 0:
		end := (c.address + c.size + pageBytes - 1) &^ (pageBytes - 1)
		for _, each := range m.mappings {
			from := max(c.address, each.address)
			to := min(end, each.address+each.size)
			if from < to {
				shift := each.at - each.address
				all = append(all, fileRange{each.file, crashmodel.Span{From: from + shift, To: to + shift}})
			}
		}
	case c.file == fileID{}:
		whole := crashmodel.Span{To: math.MaxInt64}
		all = append(all, fileRange{m.drive.Files().Root(), whole})
		for _, f := range m.drive.Files().All() {
			all = append(all, fileRange{f, whole})
		}
	case m.files[c.file] != nil:
		all = append(all, fileRange{m.files[c.file], crashmodel.Span{From: c.at, To: c.at + c.size}})
	}
	return all
}

func (m *mirror) beginSync(c change) {
	ranges := m.synced(c)
	for _, each := range m.mappings {
		if each.writable && slices.ContainsFunc(ranges, func(r fileRange) bool { return r.file == each.file }) {
			m.markStale(each.file)
		}
	}

	if c.mode != 0 {
		m.failing = append(m.failing, ranges...)
	} else {
		m.syncing++
	}
	m.drive.Files().BeginSync(m.drive.SyncTime())
}

func (m *mirror) endSync(c change) {
	if c.mode != 0 {
		return
	}
	m.syncing--
	for _, r := range m.synced(c) {
		r.file.SyncRange(r.Span)
	}
}

// endStep performs the work that needs access to the real files. The process must be waiting or have exited.
func (m *mirror) endStep() {
	for _, f := range m.stale {
		m.read(f)
	}
	for _, r := range m.failing {
		if lost := m.drive.FailSync(r.file, r.Span); len(lost) > 0 {
			m.write(r.file, lost)
		}
	}

	m.stale = nil
	m.failing = nil
}

// endProcess brings the in-memory disk up to date after the process has exited.
func (m *mirror) endProcess() {
	for _, each := range m.mappings {
		if each.writable {
			m.markStale(each.file)
		}
	}
	if m.incomplete {
		m.stale = nil
		m.failing = nil
		m.load()
	}

	m.endStep()
	m.mappings = nil
	m.syncing = 0
	m.incomplete = false
}
