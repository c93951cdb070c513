package wasi

import "slices"

// errno is an error code of WASI. A function of the host panics with it, and the guest's call returns it.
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
	errTooManyOpen errno = 33
)

// File types of WASI.
const (
	typeCharacter = 2
	typeDirectory = 3
	typeRegular   = 4
)

// Flags of file descriptors.
const (
	flagAppend   = 1
	flagDataSync = 2
	flagNonblock = 4
	flagSync     = 16
)

// The file descriptors that are open when a guest starts.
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
	listed  []string // names in a directory when the guest began to list it
	preopen bool
}

// fileTable holds the file descriptors of a guest.
type fileTable struct {
	disk *disk
	open []*openFile // by number; nil if closed
}

// filesOpenMax is the limit of open files in a guest.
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

// data returns an open regular file.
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

// dir returns an open directory.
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
			panic(errTooManyOpen)
		}
		at, t.open = len(t.open), append(t.open, nil)
	}
	t.open[at] = f
	return uint32(at)
}
