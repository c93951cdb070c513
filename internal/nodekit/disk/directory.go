package disk

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"time"
)

// Suffix follows the node's ID in the name of the node's first file.
const Suffix = ".journal"

// Open opens a node's disk in a directory, and returns its first file. It creates the directory and the file if
// necessary. Open fails if another process has the disk open.
func Open(dir, id string) (*File, error) {
	f, err := open(dir, id)
	switch {
	case errors.Is(err, ErrLocked):
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, id+Suffix), err)
	case err != nil:
		return nil, fmt.Errorf("the data directory %s cannot be used: %w. Use a writable directory", dir, err)
	}
	return f, nil
}

// OpenReadOnly opens the first file of a disk only for reads. It takes no lock, so a node may be using the disk.
func OpenReadOnly(path string) (*File, error) {
	return openFile(readOnlyDirectory{realDirectory(filepath.Dir(path))}, filepath.Base(path))
}

// readOnlyDirectory opens files only for reads, and leaves their permissions as they are.
type readOnlyDirectory struct{ realDirectory }

func (d readOnlyDirectory) open(name string) (file, error) {
	f, err := os.Open(d.path(name))
	if err != nil {
		return nil, err
	}
	return realFile{f}, nil
}

// ErrLocked reports that another process holds a lock.
var ErrLocked = errors.New("another process has it open: stop that process first")

// busyTimeout is how long to wait for another process to release a file. For example, a process that was just killed
// may still hold the lock.
const busyTimeout = time.Second

// retryWhileBusy retries an operation that fails because another process uses a file, for up to busyTimeout.
func retryWhileBusy(operation func() error) error {
	deadline := time.Now().Add(busyTimeout)
	for {
		err := operation()
		busy := errors.Is(err, ErrLocked) || inUse(err)
		if !busy || time.Now().After(deadline) {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Lock creates a directory if necessary, and locks the file NAME.lock in it until the result is closed. It returns
// [ErrLocked] if another process holds that lock.
func Lock(dir, name string) (lock *os.File, err error) {
	if err := MakeDirectory(dir); err != nil {
		return nil, err
	}

	err = retryWhileBusy(func() (err error) {
		lock, err = lockFile(filepath.Join(dir, name+".lock"))
		return err
	})
	return lock, err
}

func open(dir, id string) (*File, error) {
	lock, err := Lock(dir, id)
	if err != nil {
		return nil, err
	}

	files := realDirectory(dir)
	f, err := openFile(files, id+Suffix)
	if errors.Is(err, os.ErrNotExist) {
		var created file
		created, err = files.create(id + Suffix)
		if err == nil {
			f = &File{dir: files, name: id + Suffix, file: created}
		}
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	f.lock = lock

	// The previous process may have been killed between a rename and the sync of the directory. This one will rely on
	// the names that it finds, so a power cut must not undo them.
	if err := files.sync(); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// MakeDirectory creates a directory and its parents, so that they survive a power cut and only this user can read them.
// It does not change a directory that exists.
func MakeDirectory(dir string) error { return makeDirectory(dir, syncDir) }

// makeDirectory creates a directory and its parents. A directory's name is stored in its parent, so makeDirectory calls
// sync for the parent of each directory that it creates.
func makeDirectory(dir string, sync func(dir string) error) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}

	var parents []string // the parent of each directory that does not exist yet
	// On Windows, even the root may not exist.
	for d := dir; d != filepath.Dir(d); d = filepath.Dir(d) {
		if _, err := os.Stat(d); !errors.Is(err, os.ErrNotExist) {
			break
		}
		parents = append(parents, filepath.Dir(d))
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, parent := range parents {
		if err := sync(parent); err != nil {
			return err
		}
	}
	return nil
}

// realDirectory is a directory of the operating system. Only the owner may read its files.
type realDirectory string

func (d realDirectory) path(name string) string        { return filepath.Join(string(d), name) }
func (d realDirectory) open(name string) (file, error) { return d.openAs(name, 0) }
func (d realDirectory) create(name string) (file, error) {
	return d.openAs(name, os.O_CREATE|os.O_TRUNC)
}
func (d realDirectory) remove(name string) error { return os.Remove(d.path(name)) }
func (d realDirectory) sync() error              { return syncDir(string(d)) }

func (d realDirectory) rename(from, to string) error {
	return retryWhileBusy(func() error { return os.Rename(d.path(from), d.path(to)) })
}

func (d realDirectory) openAs(name string, flag int) (file, error) {
	f, err := os.OpenFile(d.path(name), os.O_RDWR|flag, 0o600)
	if err != nil {
		return nil, err
	}
	if info, err := f.Stat(); err == nil && info.Mode().Perm()&0o077 != 0 {
		_ = f.Chmod(0o600) // This fails for another user's file, which is still usable.
	}
	return realFile{f}, nil
}

func (d realDirectory) link(from, to string) error {
	if err := os.Remove(d.path(to)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	// Windows may reject the removal of a hard link while the file is open under its other name, and the
	// simulator has no hard links for WebAssembly.
	canLink := runtime.GOOS != "windows" && runtime.GOOS != "wasip1"
	if canLink && os.Link(d.path(from), d.path(to)) == nil {
		return nil
	}

	source, err := os.Open(d.path(from)) // Without a hard link, copy the file.
	if err != nil {
		return err
	}
	defer source.Close()

	target, err := os.OpenFile(d.path(to), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Sync(), target.Close())
}

func (d realDirectory) names() (names []string, err error) {
	entries, err := os.ReadDir(string(d))
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

type realFile struct{ *os.File }

func (f realFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}
