package wasi

import "slices"

// errno is a WASI error code. A host function fails by panicking with an errno, which the guest receives as the
// result of its call.
type errno uint32

const (
	errAgain       errno = 6
	errBadFile     errno = 8
	errExists      errno = 20
	errFault       errno = 21
	errInvalid     errno = 28
	errIO          errno = 29
	errIsDir       errno = 31
	errNameTooLong errno = 37
	errNoEntry     errno = 44
	errNoSpace     errno = 51
	errNoSystem    errno = 52
	errNotDir      errno = 54
	errNotEmpty    errno = 55
	errNotPermit   errno = 63
	errSeekPipe    errno = 70
)

// These are the WASI file types.
const (
	typeCharacter = 2
	typeDirectory = 3
	typeRegular   = 4
)

// These are the file descriptor flags.
const (
	flagAppend   = 1
	flagDataSync = 2
	flagNonblock = 4
	flagSync     = 16
)

// These file descriptors are open when a guest starts.
const (
	stdin  = 0
	stdout = 1
	stderr = 2
	rootFD = 3
)

type openFile struct {
	file    *file // nil for the standard streams
	at      int64
	flags   uint16
	listed  []string // snapshot of a directory's names, taken when the guest began to list it
	preopen bool
}

// fileTable holds the file descriptors of a guest.
type fileTable struct {
	disk *disk
	open []*openFile // indexed by file descriptor; nil if closed
}

// filesOpenMax is the maximum number of files that a guest can have open.
const filesOpenMax = 1024

func newFileTable(d *disk, nonblock bool) *fileTable {
	in := &openFile{}
	if nonblock {
		in.flags = flagNonblock
	}
	return &fileTable{disk: d, open: []*openFile{
		stdin: in, stdout: {}, stderr: {}, rootFD: {file: d.root, preopen: true},
	}}
}

func (t *fileTable) get(fd uint32) *openFile {
	if int64(fd) >= int64(len(t.open)) || t.open[fd] == nil {
		panic(errBadFile)
	}
	return t.open[fd]
}

// data returns the open file for fd, which must be a regular file.
func (t *fileTable) data(fd uint32) *openFile {
	f := t.get(fd)
	switch f.kind() {
	case typeCharacter:
		panic(errSeekPipe)
	case typeDirectory:
		panic(errIsDir)
	}
	return f
}

// dir returns the open file for fd, which must be a directory.
func (t *fileTable) dir(fd uint32) *openFile {
	f := t.get(fd)
	if f.kind() != typeDirectory {
		panic(errNotDir)
	}
	return f
}

func (t *fileTable) add(f *openFile) (fd uint32) {
	at := slices.Index(t.open, nil)
	if at < 0 {
		if len(t.open) == filesOpenMax {
			panic(errOpenFiles)
		}
		at = len(t.open)
		t.open = append(t.open, nil)
	}
	t.open[at] = f
	return uint32(at)
}
