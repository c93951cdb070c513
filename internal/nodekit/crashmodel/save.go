package crashmodel

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Save copies the files of the disk into a real directory, which it creates.
func (d *Disk) Save(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for at, f := range d.All() {
		if !filepath.IsLocal(at) { // A simulated name may mean something else on this system.
			continue
		}
		if err := f.Save(filepath.Join(dir, at)); err != nil {
			return err
		}
	}
	return nil
}

// Save creates a real file that is a copy of f. The copy of a directory is empty.
func (f *File) Save(path string) error {
	switch {
	case f.IsDir():
		return os.Mkdir(path, f.Mode.Perm()|0o700)
	case f.Mode&fs.ModeSymlink != 0:
		target := make([]byte, f.size)
		_, _ = f.ReadAt(target, 0) // The range is within the file.
		return os.Symlink(string(target), path)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, f.Mode.Perm())
	if err != nil {
		return err
	}
	return errors.Join(f.CopyTo(file, f.Written()), file.Close())
}

// Written returns the ranges of the file that are not holes.
func (f *File) Written() (all []Span) {
	for _, i := range f.indexes(0, f.size) {
		if len(all) == 0 || all[len(all)-1].To != i*SectorBytes {
			all = append(all, Span{From: i * SectorBytes})
		}
		all[len(all)-1].To = min(f.size, (i+1)*SectorBytes)
	}
	return all
}

// copyBytes is the size of the largest write that CopyTo makes.
const copyBytes = 1 << 20

// CopyTo copies the given ranges of f to a real file, and sets that file's length to the length of f.
func (f *File) CopyTo(file *os.File, spans []Span) error {
	for _, s := range spans {
		buffer := make([]byte, min(copyBytes, s.To-s.From))
		for at := s.From; at < s.To; at += copyBytes {
			n, _ := f.ReadAt(buffer[:min(copyBytes, s.To-at)], at)
			if _, err := file.WriteAt(buffer[:n], at); err != nil {
				return err
			}
		}
	}
	return file.Truncate(f.size)
}
