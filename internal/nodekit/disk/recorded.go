package disk

import (
	"eddy/actor"
)

// OpenFor is [Open] for the actors of a system. Every operation on the directory passes through [actor.External], so a
// recording has its result, and a replay does not touch the disk.
func OpenFor(s actor.Scope, dir, id string) (*File, error) {
	var f *File
	size, err := actor.External(s, func() (size int64, err error) {
		f, err = Open(dir, id)
		if err != nil {
			return 0, err
		}
		return f.size, nil
	})
	if err != nil {
		return nil, err
	}

	if f == nil { // This is a replay.
		f = &File{dir: realDirectory(dir), name: id + Suffix, size: size}
	}
	f.dir = externalDirectory{s, f.dir}
	f.file = externalFile{s, f.file}
	return f, nil
}

func external(s actor.Scope, f func() error) error {
	_, err := actor.External(s, func() (struct{}, error) { return struct{}{}, f() })
	return err
}

type externalDirectory struct {
	scope actor.Scope
	real  directory
}

func (d externalDirectory) path(name string) string          { return d.real.path(name) }
func (d externalDirectory) open(name string) (file, error)   { return d.file(d.real.open, name) }
func (d externalDirectory) create(name string) (file, error) { return d.file(d.real.create, name) }
func (d externalDirectory) names() ([]string, error)         { return actor.External(d.scope, d.real.names) }
func (d externalDirectory) sync() error                      { return external(d.scope, d.real.sync) }

func (d externalDirectory) file(open func(string) (file, error), name string) (file, error) {
	f := externalFile{scope: d.scope}
	err := external(d.scope, func() (err error) {
		f.real, err = open(name)
		return err
	})
	if err != nil {
		return nil, err
	}
	return f, nil
}

func (d externalDirectory) link(from, to string) error {
	return external(d.scope, func() error { return d.real.link(from, to) })
}

func (d externalDirectory) rename(from, to string) error {
	return external(d.scope, func() error { return d.real.rename(from, to) })
}

func (d externalDirectory) remove(name string) error {
	return external(d.scope, func() error { return d.real.remove(name) })
}

type externalFile struct {
	scope actor.Scope
	real  file // nil in a replay
}

func (f externalFile) ReadAt(p []byte, at int64) (int, error) {
	read, err := actor.External(f.scope, func() ([]byte, error) {
		n, err := f.real.ReadAt(p, at)
		return p[:n], err
	})
	if len(read) > 0 && len(p) > 0 && &read[0] == &p[0] {
		return len(read), err
	}
	return copy(p, read), err
}

func (f externalFile) WriteAt(p []byte, at int64) (int, error) {
	return actor.External(f.scope, func() (int, error) { return f.real.WriteAt(p, at) })
}

func (f externalFile) Size() (int64, error) {
	return actor.External(f.scope, func() (int64, error) { return f.real.Size() })
}

func (f externalFile) Truncate(size int64) error {
	return external(f.scope, func() error { return f.real.Truncate(size) })
}

func (f externalFile) Sync() error { return external(f.scope, func() error { return f.real.Sync() }) }

// Close is not recorded. The last of several actors closes a disk, and a replay may run their last steps in another
// order.
func (f externalFile) Close() error {
	if f.real != nil {
		return f.real.Close()
	}
	return nil
}
