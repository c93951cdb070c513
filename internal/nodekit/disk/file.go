package disk

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"eddy/actor/node"
)

// directory holds the files of a disk. It is a directory of the operating system, a [Simulated] disk or a bundle.
type directory interface {
	// open opens a file for reads and writes.
	open(name string) (file, error)
	// create creates or truncates a file, and opens it.
	create(name string) (file, error)
	// link gives a file a second name. Where that is impossible, it makes a durable copy.
	link(from, to string) error
	rename(from, to string) error
	remove(name string) error
	names() ([]string, error)
	// sync makes the directory entries durable.
	sync() error
	// path returns a name for errors.
	path(name string) string
}

type file interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Size() (int64, error)
	Truncate(size int64) error
	Sync() error
}

// File is one file of a disk. It belongs to one actor.
type File struct {
	dir  directory
	name string
	file file
	size int64
	lock io.Closer // the disk's lock; set only in the first file
}

var _ node.Disk = (*File)(nil)

func openFile(dir directory, name string) (*File, error) {
	opened, err := dir.open(name)
	if err != nil {
		return nil, err
	}
	size, err := opened.Size()
	if err != nil {
		return nil, errors.Join(err, opened.Close())
	}
	return &File{dir: dir, name: name, file: opened, size: size}, nil
}

// Name returns the path of the file.
func (f *File) Name() string { return f.dir.path(f.name) }

// Size returns the length of the file.
func (f *File) Size() int64 { return f.size }

// Read reads the whole file.
func (f *File) Read() ([]byte, error) {
	all := make([]byte, f.size)
	if _, err := f.ReadAt(all, 0); err != nil {
		return nil, err
	}
	return all, nil
}

// ReadAt implements [io.ReaderAt].
func (f *File) ReadAt(p []byte, at int64) (int, error) {
	n, err := f.file.ReadAt(p, at)
	if n == len(p) {
		err = nil
	}
	return n, err
}

// Append writes at the end of the file.
func (f *File) Append(p []byte) error {
	n, err := f.file.WriteAt(p, f.size)
	f.size += int64(n)
	return f.unwritten(err)
}

// Sync makes the file durable.
func (f *File) Sync() error { return f.file.Sync() }

// Renew rewrites the bytes from an offset to the end, and syncs them. After a failed sync, the operating system may
// hold those bytes only in memory and yet consider them written, so that a later sync succeeds without writing them.
func (f *File) Renew(from int64) error {
	p := make([]byte, f.size-from)
	if _, err := f.ReadAt(p, from); err != nil {
		return err
	}
	if _, err := f.file.WriteAt(p, from); err != nil {
		return err
	}
	return f.Sync()
}

// Truncate shortens the file to size bytes and syncs it.
func (f *File) Truncate(size int64) error {
	if err := f.file.Truncate(size); err != nil {
		return err
	}
	f.size = size
	return f.Sync()
}

// temporary is the suffix of the temporary file that Replace writes.
const temporary = ".new"

// Replace replaces the contents atomically: it writes a temporary file, syncs it and renames it.
func (f *File) Replace(p []byte) error {
	next := f.name + temporary
	if err := f.write(next, p); err != nil {
		return f.discard(next, err)
	}
	// Windows cannot replace an open file, so the file is closed for the rename.
	renameErr := f.file.Close()
	if renameErr == nil {
		renameErr = f.dir.rename(next, f.name)
	}
	reopened, err := f.dir.open(f.name)
	if err != nil {
		return errors.Join(renameErr, err)
	}
	f.file = reopened
	if renameErr != nil {
		return f.discard(next, renameErr)
	}
	f.size = int64(len(p))
	return f.dir.sync()
}

// discard removes a new file after an error, and returns that error.
func (f *File) discard(name string, err error) error {
	return f.unwritten(errors.Join(err, f.dir.remove(name)))
}

// syncBytes is the number of bytes of a new file that are written between two syncs. It keeps the syncs of other files
// from being delayed for long.
const syncBytes = 4 << 20

// write creates a file with the given contents, syncs it and closes it.
func (f *File) write(name string, p []byte) error {
	next, err := f.dir.create(name)
	if err != nil {
		return err
	}
	for at := 0; err == nil && (at < len(p) || at == 0); at += syncBytes {
		if _, err = next.WriteAt(p[at:min(len(p), at+syncBytes)], int64(at)); err == nil {
			err = next.Sync()
		}
	}
	return errors.Join(err, next.Close())
}

// Create durably creates or replaces another file of the disk. The file's name is f's name followed by suffix.
func (f *File) Create(suffix string, p []byte) error {
	if err := f.write(f.name+suffix, p); err != nil {
		return f.discard(f.name+suffix, err)
	}
	return f.dir.sync()
}

// Link gives f a second name, durably.
func (f *File) Link(suffix string) error {
	if err := f.dir.link(f.name, f.name+suffix); err != nil {
		return f.unwritten(err)
	}
	return f.dir.sync()
}

// Beside opens a file that was created by Create or Link.
func (f *File) Beside(suffix string) (*File, error) { return openFile(f.dir, f.name+suffix) }

// Remove removes the file with the given suffix. The file may reappear after a power failure. On Windows, Remove fails
// while the file is open.
func (f *File) Remove(suffix string) error { return f.dir.remove(f.name + suffix) }

// Suffixes returns the suffixes of the disk's other files, sorted.
func (f *File) Suffixes() ([]string, error) {
	names, err := f.dir.names()
	var suffixes []string
	for _, name := range names {
		if suffix, found := strings.CutPrefix(name, f.name); found && suffix != "" {
			suffixes = append(suffixes, suffix)
		}
	}
	return suffixes, err
}

// unwritten converts a disk-full error to [node.ErrDiskFull]. It is only for operations whose failure leaves the old
// bytes intact. Other operations must not use it: after a failed sync, the state of the file is unknown.
func (f *File) unwritten(err error) error {
	if full(err) {
		return fmt.Errorf("%s: %w", f.Name(), node.ErrDiskFull)
	}
	return err
}

// Close closes the file, and unlocks the disk if this is its first file.
func (f *File) Close() error {
	err := f.file.Close()
	if f.lock != nil {
		err = errors.Join(err, f.lock.Close())
	}
	return err
}
