package disk

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"runtime"
	"slices"

	"eddy/actor/node"
)

// Bundle stores several files on a disk that has only one, such as a [node.Disk] in an object store, and returns the
// first of them. The disk holds a line that lists the files, followed by their contents, which are also kept in memory.
// An append to the last file is passed on to the disk as an append. After any other change, the next sync replaces the
// disk's contents.
func Bundle(d node.Disk) (*File, error) {
	all, err := d.Read()
	if err != nil {
		return nil, err
	}

	b := &bundle{disk: d, files: map[string]*bundled{}}
	if err := b.parse(all); err != nil {
		return nil, fmt.Errorf("%s: %w", d.Name(), err)
	}
	return openFile(bundleDirectory{d.Name(), startOwner(b)}, "")
}

type bundle struct {
	disk  node.Disk
	files map[string]*bundled
	last  *bundled // the file whose contents come last on the disk
	begin int64    // offset of that file on the disk
	least int64    // the length of that file in the list on the disk
	stale bool     // some changes have not been written to the disk
}

type bundled struct{ bytes []byte }

// bundleMagic begins the line that lists the files. Versions without bundles treat it as a newer journal format.
const bundleMagic = "eddy journal 3 "

type bundleEntry struct {
	Name  string `json:"name"`
	Bytes int    `json:"bytes"` // the last file also includes any bytes beyond this length
}

// parse reads the contents of the disk. If they do not start with a list, they are the contents of the first file.
func (b *bundle) parse(all []byte) error {
	line, rest, found := bytes.Cut(all, []byte("\n"))
	list, isBundle := bytes.CutPrefix(line, []byte(bundleMagic))
	if !isBundle {
		b.last = &bundled{all}
		b.files[""] = b.last
		return nil
	}

	var entries []bundleEntry
	if err := json.Unmarshal(list, &entries); err != nil || !found || len(entries) == 0 {
		return errors.New("the list of files in the first line cannot be read: " +
			"restore the disk as it was when the node stopped")
	}

	for i, e := range entries {
		if i == len(entries)-1 {
			b.least = int64(e.Bytes)
			e.Bytes = max(e.Bytes, len(rest))
		}
		if e.Bytes < 0 || e.Bytes > len(rest) {
			return fmt.Errorf("file %q should have %d bytes, but only %d remain: "+
				"restore the disk as it was when the node stopped", e.Name, e.Bytes, len(rest))
		}

		b.last = &bundled{rest[:e.Bytes:e.Bytes]}
		b.begin = int64(len(all) - len(rest))
		b.files[e.Name] = b.last
		rest = rest[e.Bytes:]
	}
	return nil
}

// sync makes all files durable.
func (b *bundle) sync() error {
	if !b.stale {
		return b.disk.Sync()
	}

	names := slices.Sorted(maps.Keys(b.files))
	slices.SortStableFunc(names, func(x, y string) int { return cmp.Compare(b.sortKey(x), b.sortKey(y)) })
	var entries []bundleEntry
	var content []byte
	for _, name := range names {
		entries = append(entries, bundleEntry{name, len(b.files[name].bytes)})
		content = append(content, b.files[name].bytes...)
	}

	list, err := json.Marshal(entries)
	if err != nil {
		return err
	}
	all := slices.Concat([]byte(bundleMagic), list, []byte("\n"), content)
	if err := b.disk.Replace(all); err != nil {
		return err
	}

	b.last = b.files[names[len(names)-1]]
	b.begin = int64(len(all) - len(b.last.bytes))
	b.least = int64(len(b.last.bytes))
	b.stale = false
	return nil
}

// sortKey returns 1 for the last file, and 0 for the others.
func (b *bundle) sortKey(name string) int {
	if b.files[name] == b.last {
		return 1
	}
	return 0
}

// bundleOwner is the handle of the goroutine that owns a bundle, which the journal's actors use concurrently.
type bundleOwner struct{ jobs chan<- func(*bundle) }

// startOwner starts that goroutine. A directory is never closed, so the goroutine exits when its handle is unreachable.
func startOwner(b *bundle) *bundleOwner {
	jobs := make(chan func(*bundle))
	go func() {
		for job := range jobs {
			job(b)
		}
	}()
	owner := &bundleOwner{jobs}
	runtime.AddCleanup(owner, func(jobs chan func(*bundle)) { close(jobs) }, jobs)
	return owner
}

// bundleDirectory is the directory of a bundle.
type bundleDirectory struct {
	name  string
	owner *bundleOwner
}

// with runs do in the bundle's goroutine, and waits for it. If the disk panics, with panics in the calling actor.
func (d bundleDirectory) with(do func(b *bundle) error) (err error) {
	done := make(chan any, 1)
	d.owner.jobs <- func(b *bundle) {
		defer func() { done <- recover() }()
		err = do(b)
	}
	if panicked := <-done; panicked != nil {
		panic(panicked)
	}
	runtime.KeepAlive(d.owner)
	return err
}

func (d bundleDirectory) path(name string) string { return d.name + name }
func (d bundleDirectory) sync() error             { return d.with((*bundle).sync) }

func (d bundleDirectory) open(name string) (f file, err error) {
	err = d.with(func(b *bundle) error {
		if b.files[name] == nil {
			return fmt.Errorf("open %s: %w", d.path(name), fs.ErrNotExist)
		}
		f = bundleFile{d, b.files[name]}
		return nil
	})
	return f, err
}

func (d bundleDirectory) create(name string) (file, error) {
	f := &bundled{}
	return bundleFile{d, f}, d.change(func(files map[string]*bundled) { files[name] = f })
}

func (d bundleDirectory) link(from, to string) error {
	return d.change(func(files map[string]*bundled) { files[to] = files[from] })
}

func (d bundleDirectory) rename(from, to string) error {
	return d.change(func(files map[string]*bundled) {
		files[to] = files[from]
		delete(files, from)
	})
}

func (d bundleDirectory) remove(name string) error {
	return d.change(func(files map[string]*bundled) { delete(files, name) })
}

func (d bundleDirectory) change(do func(files map[string]*bundled)) error {
	return d.with(func(b *bundle) error {
		do(b.files)
		b.stale = true
		return nil
	})
}

func (d bundleDirectory) names() (names []string, err error) {
	err = d.with(func(b *bundle) error {
		names = slices.Sorted(maps.Keys(b.files))
		return nil
	})
	return names, err
}

type bundleFile struct {
	bundleDirectory
	file *bundled
}

func (f bundleFile) Sync() error  { return f.sync() }
func (f bundleFile) Close() error { return nil }

func (f bundleFile) Size() (size int64, err error) {
	err = f.with(func(*bundle) error {
		size = int64(len(f.file.bytes))
		return nil
	})
	return size, err
}

func (f bundleFile) ReadAt(p []byte, at int64) (n int, err error) {
	err = f.with(func(*bundle) error {
		start := min(at, int64(len(f.file.bytes)))
		n = copy(p, f.file.bytes[start:])
		if n < len(p) {
			return io.EOF
		}
		return nil
	})
	return n, err
}

func (f bundleFile) WriteAt(p []byte, at int64) (n int, err error) {
	err = f.with(func(b *bundle) error {
		if f.file == b.last && !b.stale && at == int64(len(f.file.bytes)) {
			if err := b.disk.Append(p); err != nil {
				return err // The caller truncates the partial write.
			}
		} else {
			b.last = f.file
			b.stale = true
		}

		over := copy(f.file.bytes[at:], p)
		f.file.bytes = append(f.file.bytes, p[over:]...)
		n = len(p)
		return nil
	})
	return n, err
}

func (f bundleFile) Truncate(size int64) error {
	return f.with(func(b *bundle) error {
		if size < 0 || size > int64(len(f.file.bytes)) {
			return io.ErrUnexpectedEOF
		}

		f.file.bytes = f.file.bytes[:size:size]
		if f.file == b.last && !b.stale && size >= b.least { // A file that is shorter needs a new list.
			return b.disk.Truncate(b.begin + size)
		}
		b.stale = true
		return nil
	})
}
