//go:build linux

package native

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"eddy/internal/nodekit/crashmodel"
)

// This file copies data between a node's real directory and its in-memory mirror, while the program is not running.

func (m *mirror) fail(err error) { m.err = cmp.Or(m.err, err) }

// load replaces the contents of the in-memory disk with the real files, and treats all of them as durable.
func (m *mirror) load() {
	disk := m.drive.Files()
	for _, name := range disk.Root().Names() {
		disk.Root().Remove(name)
	}

	m.files = make(map[fileID]*crashmodel.File)
	m.loadDirectory(disk.Root(), m.dir)
	disk.Sync()
	m.identify()
}

func (m *mirror) loadDirectory(dir *crashmodel.File, path string) {
	entries, _ := os.ReadDir(path) // Files that cannot be read are left alone.
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil || info.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
			continue
		}
		if linked := m.files[idOf(info)]; linked != nil {
			dir.Link(entry.Name(), linked)
			continue
		}

		f := m.drive.Files().NewFile(info.Mode())
		at := filepath.Join(path, entry.Name())
		dir.Link(entry.Name(), f)
		m.files[idOf(info)] = f
		if target, err := os.Readlink(at); err == nil {
			f.Write([]byte(target), 0)
		} else if f.IsDir() {
			m.loadDirectory(f, at)
		} else {
			m.read(f)
		}
	}
}

func idOf(info fs.FileInfo) fileID {
	s := info.Sys().(*syscall.Stat_t)
	return fileID{uint64(s.Dev), s.Ino}
}

// identify rebuilds the map from real files to in-memory files.
func (m *mirror) identify() {
	clear(m.files)
	bind := func(path string, f *crashmodel.File) {
		if info, err := os.Lstat(filepath.Join(m.dir, path)); err == nil {
			m.files[idOf(info)] = f
		}
	}
	bind("", m.drive.Files().Root())
	for path, f := range m.drive.Files().All() {
		bind(path, f)
	}
}

// open opens the real file that corresponds to f, regardless of its permissions. It returns nil if f has been unlinked.
func (m *mirror) open(f *crashmodel.File) *os.File {
	path, named := f.Path()
	if !named {
		return nil
	}

	path = filepath.Join(m.dir, path)
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() { // The program changed the name without reporting it.
		return nil
	}

	if mode := info.Mode(); mode&0o600 != 0o600 && os.Chmod(path, mode|0o600) == nil {
		defer func() { m.fail(os.Chmod(path, mode)) }()
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	m.fail(err)
	return file
}

// readBytes is the size of each read from a real file.
const readBytes = 64 << 10

// read updates an in-memory file from the real file. It skips ranges that are holes in both.
func (m *mirror) read(f *crashmodel.File) {
	file := m.open(f)
	if file == nil {
		return
	}
	defer file.Close()

	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		m.fail(err)
		return
	}
	f.Truncate(size)

	spans := slices.Concat(f.Written(), dataSpans(file, size))
	slices.SortFunc(spans, func(a, b crashmodel.Span) int { return cmp.Compare(a.From, b.From) })

	buffer := make([]byte, min(size, readBytes))
	at := int64(0)
	for _, s := range spans {
		for at = max(at, s.From&^(crashmodel.SectorBytes-1)); at < s.To; at += readBytes {
			n, err := file.ReadAt(buffer, at)
			if !errors.Is(err, io.EOF) {
				m.fail(err)
			}
			f.Update(buffer[:n], at)
		}
	}
}

// dataSpans returns the ranges of a real file that are not holes.
func dataSpans(file *os.File, size int64) (all []crashmodel.Span) {
	for at := int64(0); at < size; {
		from, err := file.Seek(at, unix.SEEK_DATA)
		if errors.Is(err, syscall.ENXIO) {
			break
		}

		to, holeErr := file.Seek(from, unix.SEEK_HOLE)
		if err != nil || holeErr != nil { // The file system does not report holes.
			from = at
			to = size
		}
		all = append(all, crashmodel.Span{From: from, To: to})
		at = to
	}
	return all
}

// write copies the length of f, and its contents in the given spans, to the real file.
func (m *mirror) write(f *crashmodel.File, spans []crashmodel.Span) {
	if file := m.open(f); file != nil {
		m.fail(errors.Join(f.CopyTo(file, spans), file.Close()))
	}
}

// powerCut simulates a power cut on the in-memory disk, and then updates the real files to match what survived.
func (m *mirror) powerCut(rng *rand.Rand) {
	m.endProcess()
	disk := m.drive.Files()
	before := maps.Collect(disk.All())
	disk.PowerCut(rng)

	if slices.ContainsFunc(disk.Lost, func(l crashmodel.Loss) bool { return l.Undone != "" }) {
		m.restoreNames(before)
	}
	for _, loss := range disk.Lost {
		if loss.File != nil {
			m.write(loss.File, loss.Reverted)
		}
	}
	m.identify()
}

// restoreNames changes the real directory tree, whose current files are listed in before, to match the in-memory tree.
func (m *mirror) restoreNames(before map[string]*crashmodel.File) {
	after := maps.Collect(m.drive.Files().All())
	paths := slices.Sorted(maps.Keys(before))
	for _, path := range paths {
		if info, err := os.Lstat(filepath.Join(m.dir, path)); err == nil {
			before[path].Mode = info.Mode() // Changes of permissions are not reported.
		}
	}

	intact := make(map[string]bool)               // paths that already lead to the right file
	existing := make(map[*crashmodel.File]string) // a real path for each file that has one
	for _, path := range paths {
		switch parent := filepath.Dir(path); {
		case parent != "." && !intact[parent]: // The file was removed along with its directory.
		case after[path] == before[path]:
			intact[path] = true
			existing[after[path]] = filepath.Join(m.dir, path)
		default:
			m.fail(os.RemoveAll(filepath.Join(m.dir, path)))
		}
	}

	for path, f := range m.drive.Files().All() {
		if intact[path] {
			continue
		}
		path = filepath.Join(m.dir, path)
		m.fail(os.RemoveAll(path)) // An ignored file may have taken the name.
		if other, linked := existing[f]; linked {
			m.fail(os.Link(other, path))
		} else {
			m.fail(f.Save(path))
			existing[f] = path
		}
	}
}
