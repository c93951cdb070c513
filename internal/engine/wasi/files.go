package wasi

import (
	"encoding/binary"
	"io/fs"
	"math"

	"eddy/internal/engine/guest"
	"eddy/internal/nodekit/crashmodel"
)

func (c call) fdClose() {
	c.files.get(c.arg(0))
	c.files.open[c.arg(0)] = nil
}

func (c call) fdSync() {
	f := c.files.get(c.arg(0))
	if f.file == nil {
		panic(errInvalid)
	}
	c.sync(f.file, crashmodel.Span{To: math.MaxInt64})
}

// sync blocks the guest for the duration of a sync, and then makes a range of a file durable.
func (c call) sync(f *file, s crashmodel.Span) {
	disk := c.files.disk
	takes := disk.SyncTime()
	disk.Files().BeginSync(takes)
	c.sleepUntil(c.now() + takes)

	if !f.IsDir() && disk.SyncFails() {
		disk.FailSync(f, s)
		panic(errIO)
	}
	f.SyncRange(s)
}

func (c call) fdStat() {
	f := c.files.get(c.arg(0))
	var b [24]byte
	b[0] = f.kind()
	binary.LittleEndian.PutUint16(b[2:], f.flags)
	binary.LittleEndian.PutUint64(b[8:], math.MaxUint64>>35) // all rights
	binary.LittleEndian.PutUint64(b[16:], math.MaxUint64>>35)
	c.put(c.arg(1), b[:])
}

func (f *openFile) kind() byte {
	switch {
	case f.file == nil:
		return typeCharacter
	case f.file.IsDir():
		return typeDirectory
	}
	return typeRegular
}

func (c call) fdSetFlags() { c.files.get(c.arg(0)).flags = uint16(c.arg(1)) }

func (c call) fdFileStat() { c.putFileStat(c.arg(1), c.files.get(c.arg(0))) }

func (c call) putFileStat(at uint32, f *openFile) {
	var b [64]byte
	b[16] = f.kind()
	binary.LittleEndian.PutUint64(b[24:], 1)
	if f.file != nil {
		binary.LittleEndian.PutUint64(b[8:], f.file.ID())
		binary.LittleEndian.PutUint64(b[32:], uint64(f.file.Size()))
		// File times use the simulator's clock, because the node's clock may be skewed.
		modified := uint64(c.instance.node.Simulator.Now().Add(f.file.Modified - c.now()).UnixNano())
		for _, offset := range []int{40, 48, 56} {
			binary.LittleEndian.PutUint64(b[offset:], modified)
		}
	}
	c.put(at, b[:])
}

func (c call) fdSetSize() {
	c.files.disk.resize(c.files.data(c.arg(0)).file, int64(c.args[1]), c.now())
}

func (c call) fdRead() {
	f := c.files.get(c.arg(0))
	switch {
	case f == c.instance.inspector.file:
		c.readInspector()
		return
	case f.file == nil:
		c.readStandard(f)
		return
	case f.file.IsDir():
		panic(errIsDir)
	}

	n := c.readAt(f.file, f.at)
	f.at += int64(n)
	c.put32(c.arg(3), n)
}

// readStandard reads from standard input. It blocks until input is available, unless the descriptor is
// non-blocking, as it is for Go programs.
func (c call) readStandard(f *openFile) {
	if c.arg(0) != stdin {
		panic(errBadFile)
	}
	for !c.instance.node.Input.There() {
		if f.flags&flagNonblock != 0 {
			panic(errAgain)
		}
		c.instance.await(guest.Wait{Input: true})
	}

	n := 0
	for _, b := range c.buffers() {
		n += c.instance.node.Input.Read(b)
	}
	c.put32(c.arg(3), uint32(n))
}

func (c call) readAt(f *file, at int64) uint32 {
	n := 0
	for _, b := range c.buffers() {
		if at < 0 || at >= f.Size() {
			break
		}
		read, _ := f.ReadAt(b, at) // The only possible error is EOF.
		n += read
		at += int64(read)
	}
	return uint32(n)
}

func (c call) fdPread() {
	c.put32(c.arg(4), c.readAt(c.files.data(c.arg(0)).file, int64(c.args[3])))
}

func (c call) fdWrite() {
	f := c.files.get(c.arg(0))
	switch {
	case f.file == nil:
		c.writeStandard()
		return
	case f.file.IsDir():
		panic(errIsDir)
	case f.flags&flagAppend != 0:
		f.at = f.file.Size()
	}

	n := c.writeAt(f, f.at)
	f.at += int64(n)
	c.put32(c.arg(3), n)
}

func (c call) writeStandard() {
	write := c.instance.node.Print
	switch c.arg(0) {
	case stdin:
		panic(errBadFile)
	case stderr:
		write = c.instance.complain
	}

	n := 0
	for _, b := range c.buffers() {
		write(b)
		n += len(b)
	}
	c.put32(c.arg(3), uint32(n))
}

func (c call) writeAt(f *openFile, at int64) (n uint32) {
	for _, b := range c.buffers() {
		written := c.files.disk.write(f.file, at+int64(n), b, c.now())
		n += uint32(written)
		if written == len(b) {
			continue
		}
		if n == 0 {
			panic(errNoSpace)
		}
		break
	}

	if f.flags&(flagSync|flagDataSync) != 0 {
		c.sync(f.file, crashmodel.Span{From: at, To: at + int64(n)})
	}
	return n
}

func (c call) fdPwrite() { c.put32(c.arg(4), c.writeAt(c.files.data(c.arg(0)), int64(c.args[3]))) }

// These are the values of the whence argument of fd_seek.
const (
	fromStart   = 0
	fromCurrent = 1
	fromEnd     = 2
)

func (c call) fdSeek() {
	f := c.files.data(c.arg(0))
	at := int64(c.args[1])
	switch c.arg(2) {
	case fromStart:
	case fromCurrent:
		at += f.at
	case fromEnd:
		at += f.file.Size()
	default:
		panic(errInvalid)
	}

	if at < 0 || at > diskBytesMax {
		panic(errInvalid)
	}
	f.at = at
	c.put64(c.arg(3), uint64(at))
}

func (c call) fdTell() { c.put64(c.arg(1), uint64(c.files.data(c.arg(0)).at)) }

// fdReadDir lists a directory. The cookie is an index into the names. A record that does not fit is truncated, which
// tells the guest to call again.
func (c call) fdReadDir() {
	f := c.files.dir(c.arg(0))
	cookie := c.args[3]
	if cookie == 0 {
		f.listed = append([]string{".", ".."}, f.file.Names()...)
	}

	var out []byte
	for i := cookie; i < uint64(len(f.listed)) && uint64(len(out)) < uint64(c.arg(2)); i++ {
		name := f.listed[i]
		entry := f.file
		switch name {
		case ".":
		case "..":
			entry = f.file.Parent()
		default:
			entry = f.file.Lookup(name)
			if entry == nil {
				continue // The entry was removed after the listing began.
			}
		}

		var head [24]byte
		binary.LittleEndian.PutUint64(head[:], i+1)
		binary.LittleEndian.PutUint64(head[8:], entry.ID())
		binary.LittleEndian.PutUint32(head[16:], uint32(len(name)))
		head[20] = (&openFile{file: entry}).kind()
		out = append(out, head[:]...)
		out = append(out, name...)
	}

	out = out[:min(uint64(len(out)), uint64(c.arg(2)))]
	c.put(c.arg(1), out)
	c.put32(c.arg(4), uint32(len(out)))
}

// rootName is the path at which the guest sees the disk.
const rootName = "/"

// checkRoot checks that the call's first argument is the descriptor of the preopened root directory.
func (c call) checkRoot() {
	if !c.files.get(c.arg(0)).preopen {
		panic(errBadFile)
	}
}

func (c call) prestat() {
	c.checkRoot()
	c.put32(c.arg(1), 0)
	c.put32(c.arg(1)+4, uint32(len(rootName)))
}

func (c call) prestatName() {
	c.checkRoot()
	if c.arg(2) < uint32(len(rootName)) {
		panic(errNameTooLong)
	}
	c.put(c.arg(1), []byte(rootName))
}

// resolve resolves a path given in the call's arguments. dir is the index of the argument that holds the base
// directory, and text is the index of the two arguments that hold the path's address and length.
func (c call) resolve(dir, text int) resolvedPath {
	path := string(c.read(c.arg(text), c.arg(text+1)))
	return c.files.disk.find(c.files.dir(c.arg(dir)).file, path)
}

// existing is like resolve, but fails with errNoEntry if the path does not exist.
func (c call) existing(dir, text int) resolvedPath {
	p := c.resolve(dir, text)
	if p.file == nil {
		panic(errNoEntry)
	}
	return p
}

// These are the flags of path_open.
const (
	openCreate    = 1
	openDirectory = 2
	openExclusive = 4
	openTruncate  = 8
)

func (c call) pathOpen() {
	p := c.resolve(0, 2)
	how := c.arg(4)
	switch {
	case p.file == nil && how&openCreate == 0:
		panic(errNoEntry)
	case p.file == nil:
		p.file = c.files.disk.create(p, 0o600, c.now())
	case how&openExclusive != 0 && how&openCreate != 0:
		panic(errExists)
	case how&openDirectory != 0 && !p.file.IsDir():
		panic(errNotDir)
	case how&openTruncate != 0 && !p.file.IsDir():
		c.files.disk.resize(p.file, 0, c.now())
	}
	c.put32(c.arg(8), c.files.add(&openFile{file: p.file, flags: uint16(c.arg(7))}))
}

func (c call) pathFileStat() { c.putFileStat(c.arg(4), &openFile{file: c.existing(0, 2).file}) }

func (c call) pathCreateDirectory() {
	p := c.resolve(0, 1)
	if p.file != nil {
		panic(errExists)
	}
	c.files.disk.create(p, fs.ModeDir|0o700, c.now())
}

func (c call) pathRemoveDirectory() { c.remove(true) }

func (c call) pathUnlink() { c.remove(false) }

// remove removes an empty directory or a file.
func (c call) remove(directory bool) {
	p := c.existing(0, 1)
	switch {
	case p.file == c.files.disk.root || p.name == ".." || p.name == ".":
		panic(errNotPermit)
	case directory && !p.file.IsDir():
		panic(errNotDir)
	case !directory && p.file.IsDir():
		panic(errIsDir)
	case directory && p.file.Len() > 0:
		panic(errNotEmpty)
	default:
		c.files.disk.remove(p, c.now())
	}
}

func (c call) pathRename() {
	from := c.resolve(0, 1)
	to := c.resolve(3, 4)
	moved := from.file
	replaced := to.file

	switch {
	case moved == nil:
		panic(errNoEntry)
	case moved == c.files.disk.root || from.name == ".." || from.name == "." || to.name == ".." || to.name == ".":
		panic(errNotPermit)
	case replaced == moved:
		return
	case replaced != nil && replaced.IsDir() && !moved.IsDir():
		panic(errIsDir)
	case replaced != nil && !replaced.IsDir() && moved.IsDir():
		panic(errNotDir)
	case replaced != nil && replaced.IsDir() && replaced.Len() > 0:
		panic(errNotEmpty)
	case moved.IsDir() && isBelow(to.in, moved):
		panic(errInvalid)
	}
	c.files.disk.rename(from, to, c.now())
}
