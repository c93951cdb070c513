//go:build faketime

// This file reports to the simulator how a program changes its files, so that the simulator can undo the changes that
// a power cut loses. The changes themselves are made to real files. Syncs are only simulated. mirror.go of package
// native receives the reports.
//
// The arguments of a system call may point into the caller's stack. hostFileCall therefore converts them to pointers
// before it calls a function that can move the stack.

package syscall

import "unsafe"

// These are the kinds of records. Each hostRecordFile is followed by one hostRecordFileData.
const (
	hostRecordFile     = 5 // a hostChange
	hostRecordFileData = 7 // the data of a write, or a list of NUL-terminated names
)

// These are the kinds of changes. The comments name the fields of hostChange that are set in addition to file.
const (
	hostWrote    = 1 + iota // at, and the data
	hostResized             // size
	hostAltered             // size; the file has changed in an unknown way
	hostCreated             // mode, dir and a name; dir is zero for O_TMPFILE
	hostLinked              // dir and a name
	hostRemoved             // dir and a name
	hostRenamed             // dir, toDir and two names; mode holds the flags of renameat2
	hostMapped              // address, size, at; mode is the protection
	hostRemapped            // address and size; at is the previous address
	// hostSyncBegan has at and size, or address and size. If neither file nor address is set, the sync covers all
	// files. mode is 1 if the sync fails.
	hostSyncBegan
	hostSyncEnded // same fields as hostSyncBegan
)

type hostFileID struct{ device, inode uint64 }

type hostChange struct {
	kind, mode        uint64
	at, size, address uint64
	file, dir, toDir  hostFileID
}

func (c *hostChange) send(data []byte) {
	hostSend(hostRecordFile, unsafe.Pointer(c), int(unsafe.Sizeof(*c)))
	hostSend(hostRecordFileData, unsafe.Pointer(unsafe.SliceData(data)), len(data))
}

func hostID(s *Stat_t) hostFileID { return hostFileID{uint64(s.Dev), s.Ino} }

func hostDiskFull() bool

func hostBeginSync() (fails bool)

func hostAwaitSync()

// These are the system call numbers that this package does not define on both amd64 and arm64.
const (
	hostStatCall      = 262 - 183*hostArm
	hostSyncfs        = 306 - 39*hostArm
	hostRenameat2     = 316 - 40*hostArm
	hostCopyFileRange = 326 - 41*hostArm
	hostPwritev2      = 328 - 41*hostArm
	hostOpenat2       = 437

	// These calls exist only on amd64, where C libraries translated to Go use them. On arm64 the numbers match no call.
	hostOldOpen    = 2 + 1000*hostArm
	hostOldRename  = 82 + 1000*hostArm
	hostOldMkdir   = 83 + 1000*hostArm
	hostOldRmdir   = 84 + 1000*hostArm
	hostOldCreat   = 85 + 1000*hostArm
	hostOldLink    = 86 + 1000*hostArm
	hostOldUnlink  = 87 + 1000*hostArm
	hostOldSymlink = 88 + 1000*hostArm
)

const (
	hostHere       = ^uintptr(99) // AT_FDCWD
	hostNoFollow   = 0x100        // AT_SYMLINK_NOFOLLOW
	hostRemoveDir  = 0x200        // AT_REMOVEDIR
	hostTmpfile    = 0x400000     // __O_TMPFILE
	hostOwnOffset  = ^uintptr(0)  // a write at the descriptor's offset
	hostSyncFlags  = 2 | 4        // RWF_DSYNC and RWF_SYNC
	hostAppendFlag = 0x10         // RWF_APPEND
	hostOFDLock    = 37           // F_OFD_SETLK
	hostOFDWait    = 38           // F_OFD_SETLKW
	hostClone      = 0x40049409   // FICLONE
	hostSector     = 512
	hostWholeFile  = 1 << 62
)

// hostFileCall is called at the start of [Syscall] and [Syscall6], which other packages also use. It handles the
// calls that change files or could block, and reports whether it has handled this one.
//
//go:nosplit
//go:norace
func hostFileCall(trap, a1, a2, a3, a4, a5, a6 uintptr) (done bool, r uintptr, err Errno) {
	type p = unsafe.Pointer
	switch trap {
	case SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV, hostPwritev2:
		r, err = hostWriteCall(trap, a1, p(a2), a3, a4, a6)
	case SYS_FTRUNCATE, SYS_FALLOCATE:
		r, err = hostResize(trap, a1, a2, a3, a4)
	case SYS_TRUNCATE:
		r, err = hostTruncate(p(a1), a2)
	case hostCopyFileRange, SYS_SPLICE:
		r, err = hostCopy(trap, a1, p(a2), a3, p(a4), a5, a6)
	case SYS_SENDFILE:
		r, err = hostSendfile(a1, a2, p(a3), a4)
	case SYS_IOCTL:
		if a2 != hostClone {
			return false, 0, 0
		}
		err = EOPNOTSUPP // as on ext4
	case SYS_FSYNC, SYS_FDATASYNC, SYS_MSYNC, SYS_SYNC, hostSyncfs:
		r, err = hostSyncCall(trap, a1, a2, a3)
	case SYS_MMAP, SYS_MREMAP:
		r, err = hostMap(trap, a1, a2, a3, a4, a5, a6)
	case SYS_OPENAT:
		r, err = hostOpenat(a1, p(a2), a3, a4)
	case hostOldOpen:
		r, err = hostOpenat(hostHere, p(a1), a2, a3)
	case hostOldCreat:
		r, err = hostOpenat(hostHere, p(a1), O_CREAT|O_WRONLY|O_TRUNC, a2)
	case hostOpenat2:
		err = ENOSYS // as before Linux 5.6; callers fall back to openat
	case SYS_MKDIRAT:
		err = hostNameCall(SYS_MKDIRAT, a1, p(a2), a3)
	case hostOldMkdir:
		err = hostNameCall(SYS_MKDIRAT, hostHere, p(a1), a2)
	case SYS_UNLINKAT:
		err = hostNameCall(SYS_UNLINKAT, a1, p(a2), a3)
	case hostOldUnlink:
		err = hostNameCall(SYS_UNLINKAT, hostHere, p(a1), 0)
	case hostOldRmdir:
		err = hostNameCall(SYS_UNLINKAT, hostHere, p(a1), hostRemoveDir)
	case SYS_SYMLINKAT:
		err = hostSymlink(p(a1), a2, p(a3))
	case hostOldSymlink:
		err = hostSymlink(p(a1), hostHere, p(a2))
	case SYS_LINKAT, SYS_RENAMEAT, hostRenameat2:
		err = hostTwoNames(trap, a1, p(a2), a3, p(a4), a5)
	case hostOldLink:
		err = hostTwoNames(SYS_LINKAT, hostHere, p(a1), hostHere, p(a2), 0)
	case hostOldRename:
		err = hostTwoNames(SYS_RENAMEAT, hostHere, p(a1), hostHere, p(a2), 0)
	case SYS_FLOCK:
		err = hostFlock(a1, a2)
	case SYS_FCNTL:
		if a2 != F_SETLKW && a2 != hostOFDWait {
			return false, 0, 0
		}
		err = hostRecordLock(a1, a2, p(a3))
	default:
		return false, 0, 0
	}

	if err != 0 {
		r = ^uintptr(0)
	}
	return true, r, err
}

// hostFstat returns the type of an open file, or 0 if the descriptor is invalid.
func hostFstat(fd uintptr, s *Stat_t) uint32 {
	if _, _, err := RawSyscall(SYS_FSTAT, fd, uintptr(unsafe.Pointer(s)), 0); err != 0 {
		return 0
	}
	return s.Mode & S_IFMT
}

func hostStat(dir uintptr, path unsafe.Pointer, s *Stat_t, flags uintptr) bool {
	_, _, err := RawSyscall6(hostStatCall, dir, uintptr(path), uintptr(unsafe.Pointer(s)), flags, 0, 0)
	return err == 0
}

// hostWriteCall performs write or one of its variants. p and n describe the buffer, or the vector of buffers.
func hostWriteCall(trap, fd uintptr, p unsafe.Pointer, n, at, flags uintptr) (r uintptr, err Errno) {
	var s Stat_t
	if n == 0 || hostFstat(fd, &s) != S_IFREG {
		r, _, err = RawSyscall6(trap, fd, uintptr(p), n, at, 0, flags)
		return r, err
	}

	var data []byte
	if trap == SYS_WRITE || trap == SYS_PWRITE64 {
		data = unsafe.Slice((*byte)(p), n)
	} else {
		for _, v := range unsafe.Slice((*Iovec)(p), n) {
			data = append(data, unsafe.Slice(v.Base, v.Len)...)
		}
		hostFstat(fd, &s) // Other goroutines may have run during the allocation.
	}

	if trap == SYS_WRITE || trap == SYS_WRITEV {
		at = hostOwnOffset
	} else if trap != hostPwritev2 && int(at) < 0 {
		return 0, EINVAL
	}
	if trap != hostPwritev2 {
		flags = 0
	}
	return hostWriteFile(fd, &s, data, at, flags)
}

// hostWriteFile writes to a regular file whose status is s. The arguments at and flags are as for pwritev2.
func hostWriteFile(fd uintptr, s *Stat_t, data []byte, at, flags uintptr) (n uintptr, err Errno) {
	mode, _, _ := RawSyscall(SYS_FCNTL, fd, F_GETFL, 0)
	offset := at
	if mode&O_APPEND != 0 || flags&hostAppendFlag != 0 {
		offset = uintptr(s.Size)
	} else if at == hostOwnOffset {
		offset, _, _ = RawSyscall(SYS_LSEEK, fd, 0, 1)
	}

	if hostDiskFull() && len(data) > 0 { // This must match crashmodel.Accepted.
		end := (offset + uintptr(len(data)) - 1) &^ (hostSector - 1)
		if end <= offset {
			return 0, ENOSPC
		}
		data = data[:end-offset]
	}

	v := Iovec{Base: unsafe.SliceData(data), Len: uint64(len(data))}
	n, _, err = RawSyscall6(hostPwritev2, fd, uintptr(unsafe.Pointer(&v)), 1, at, 0, flags&^hostSyncFlags)
	if err != 0 {
		return 0, err
	}

	c := hostChange{kind: hostWrote, file: hostID(s), at: uint64(offset), size: uint64(n)}
	c.send(data[:n])
	if mode&O_DSYNC != 0 || flags&hostSyncFlags != 0 {
		err = hostSync(&c, true)
	}
	return n, err
}

// hostReportSize reports a change to an open file, together with the file's new size.
func hostReportSize(kind uint64, fd uintptr) {
	var s Stat_t
	if hostFstat(fd, &s) == S_IFREG {
		(&hostChange{kind: kind, file: hostID(&s), size: uint64(s.Size)}).send(nil)
	}
}

// hostResize calls ftruncate or fallocate.
func hostResize(trap, fd, a2, a3, a4 uintptr) (r uintptr, err Errno) {
	const keepSize = 1 // Other modes of fallocate change the contents.
	r, _, err = RawSyscall6(trap, fd, a2, a3, a4, 0, 0)
	if err != 0 {
		return r, err
	}

	if trap == SYS_FALLOCATE && a2&^keepSize != 0 {
		hostReportSize(hostAltered, fd)
	} else {
		hostReportSize(hostResized, fd)
	}
	return r, 0
}

func hostTruncate(path unsafe.Pointer, size uintptr) (r uintptr, err Errno) {
	var s Stat_t
	r, _, err = RawSyscall(SYS_TRUNCATE, uintptr(path), size, 0)
	if err == 0 && hostStat(hostHere, path, &s, 0) {
		(&hostChange{kind: hostResized, file: hostID(&s), size: uint64(size)}).send(nil)
	}
	return r, err
}

// hostCopy calls copy_file_range or splice.
func hostCopy(
	trap, from uintptr, fromAt unsafe.Pointer, to uintptr, toAt unsafe.Pointer, n, flags uintptr,
) (r uintptr, err Errno) {
	var s Stat_t
	if hostDiskFull() && hostFstat(to, &s) == S_IFREG {
		return 0, ENOSPC
	}

	r, _, err = RawSyscall6(trap, from, uintptr(fromAt), to, uintptr(toAt), n, flags)
	if err == 0 && r > 0 {
		err = hostCopied(to)
	}
	return r, err
}

func hostSendfile(to, from uintptr, fromAt unsafe.Pointer, n uintptr) (r uintptr, err Errno) {
	var s Stat_t
	if hostDiskFull() && hostFstat(to, &s) == S_IFREG {
		return 0, ENOSPC
	}

	r, _, err = RawSyscall6(SYS_SENDFILE, to, from, uintptr(fromAt), n, 0, 0)
	if err == 0 && r > 0 {
		err = hostCopied(to)
	}
	return r, err
}

// hostCopied reports that the kernel has copied data to a descriptor.
func hostCopied(fd uintptr) (err Errno) {
	hostReportSize(hostAltered, fd)
	if mode, _, _ := RawSyscall(SYS_FCNTL, fd, F_GETFL, 0); mode&O_DSYNC != 0 {
		_, err = hostSyncCall(SYS_FSYNC, fd, 0, 0)
	}
	return err
}

// hostSyncCall simulates sync, fsync and the related system calls.
func hostSyncCall(trap, a1, a2, a3 uintptr) (r uintptr, err Errno) {
	var s Stat_t
	c := hostChange{size: hostWholeFile}
	canFail := trap != SYS_SYNC

	switch trap {
	case SYS_FSYNC, SYS_FDATASYNC:
		kind := hostFstat(a1, &s)
		if kind != S_IFREG && kind != S_IFDIR {
			r, _, err = RawSyscall(trap, a1, 0, 0)
			return r, err
		}
		c.file = hostID(&s)
		canFail = kind == S_IFREG
	case SYS_MSYNC: // Without MS_SYNC, the call only checks its arguments.
		r, _, err = RawSyscall(trap, a1, a2, a3&^MS_SYNC)
		if err != 0 || a3&MS_SYNC == 0 || a2 == 0 {
			return r, err
		}
		c.address = uint64(a1)
		c.size = uint64(a2)
	case hostSyncfs:
		if hostFstat(a1, &s) == 0 {
			return 0, EBADF
		}
	}
	return 0, hostSync(&c, canFail)
}

// hostSync blocks for the duration of a sync. The sync takes effect at the end of that time.
func hostSync(c *hostChange, canFail bool) (err Errno) {
	c.mode = 0
	if hostBeginSync() && canFail {
		c.mode = 1
		err = EIO
	}

	c.kind = hostSyncBegan
	c.send(nil)
	hostAwaitSync()
	c.kind = hostSyncEnded
	c.send(nil)
	return err
}

// hostMap calls mmap or mremap.
func hostMap(trap, a1, a2, a3, a4, a5, a6 uintptr) (address uintptr, err Errno) {
	var s Stat_t
	address, _, err = RawSyscall6(trap, a1, a2, a3, a4, a5, a6)
	switch {
	case err != 0:
	case trap == SYS_MREMAP:
		(&hostChange{kind: hostRemapped, address: uint64(address), size: uint64(a3), at: uint64(a1)}).send(nil)
	case a4&MAP_SHARED != 0 && a4&MAP_ANON == 0 && hostFstat(a5, &s) == S_IFREG:
		c := hostChange{kind: hostMapped, file: hostID(&s), mode: uint64(a3)}
		c.address = uint64(address)
		c.size = uint64(a2)
		c.at = uint64(a6)
		c.send(nil)
	}
	return address, err
}

// hostPathMax is PATH_MAX. A longer path makes a system call fail.
const hostPathMax = 4096

// hostText returns the bytes of a path, including its terminating NUL.
func hostText(path unsafe.Pointer) []byte {
	n := 0
	for *(*byte)(unsafe.Add(path, n)) != 0 {
		n++
	}
	return unsafe.Slice((*byte)(path), n+1)
}

// hostSplit returns the ID of a path's parent directory, and appends the path's last element and a NUL to names. It
// does not allocate, because that could let another goroutine change the same name before this change is reported.
func hostSplit(dir uintptr, path unsafe.Pointer, names []byte) (hostFileID, []byte) {
	if path == nil {
		return hostFileID{}, append(names, 0)
	}

	text := hostText(path)
	end := min(len(text)-1, hostPathMax-2)
	for end > 1 && text[end-1] == '/' {
		end--
	}
	begin := end
	for begin > 0 && text[begin-1] != '/' {
		begin--
	}

	var parent [hostPathMax]byte
	parent[copy(parent[:], text[:begin])] = '.'
	var s Stat_t
	hostStat(dir, unsafe.Pointer(&parent), &s, 0)
	return hostID(&s), append(append(names, text[begin:end]...), 0)
}

// hostNamesBytes is enough for two names of NAME_MAX bytes.
const hostNamesBytes = 2 * 256

// hostReportName reports that a path has been created or linked. extra follows the name in the report.
func hostReportName(kind uint64, dir uintptr, path unsafe.Pointer, extra []byte) {
	var s Stat_t
	var buffer [hostNamesBytes]byte
	if hostStat(dir, path, &s, hostNoFollow) {
		parent, names := hostSplit(dir, path, buffer[:0])
		(&hostChange{kind: kind, file: hostID(&s), mode: uint64(s.Mode), dir: parent}).send(append(names, extra...))
	}
}

func hostOpenat(dir uintptr, path unsafe.Pointer, flags, mode uintptr) (fd uintptr, err Errno) {
	var s Stat_t
	creates := flags&O_CREAT != 0 && !hostStat(dir, path, &s, hostNoFollow)
	fd, _, err = RawSyscall6(SYS_OPENAT, dir, uintptr(path), flags, mode, 0, 0)
	switch {
	case err != 0:
	case creates:
		hostReportName(hostCreated, dir, path, nil)
	case flags&hostTmpfile != 0 && hostFstat(fd, &s) == S_IFREG:
		(&hostChange{kind: hostCreated, file: hostID(&s), mode: uint64(s.Mode)}).send(nil)
	case flags&O_TRUNC != 0:
		hostReportSize(hostResized, fd)
	}
	return fd, err
}

// hostNameCall calls mkdirat or unlinkat.
func hostNameCall(trap, dir uintptr, path unsafe.Pointer, arg uintptr) Errno {
	if _, _, err := RawSyscall(trap, dir, uintptr(path), arg); err != 0 {
		return err
	}
	if trap == SYS_MKDIRAT {
		hostReportName(hostCreated, dir, path, nil)
		return 0
	}

	var buffer [hostNamesBytes]byte
	parent, names := hostSplit(dir, path, buffer[:0])
	(&hostChange{kind: hostRemoved, dir: parent}).send(names)
	return 0
}

func hostSymlink(target unsafe.Pointer, dir uintptr, path unsafe.Pointer) Errno {
	_, _, err := RawSyscall(SYS_SYMLINKAT, uintptr(target), dir, uintptr(path))
	if err == 0 {
		hostReportName(hostCreated, dir, path, hostText(target))
	}
	return err
}

// hostTwoNames calls linkat, renameat or renameat2.
func hostTwoNames(trap, dir uintptr, path unsafe.Pointer, toDir uintptr, toPath unsafe.Pointer, flags uintptr) Errno {
	var buffer [hostNamesBytes]byte
	c := hostChange{kind: hostRenamed}
	names := buffer[:0]
	c.dir, names = hostSplit(dir, path, names) // Resolve the paths first, because a rename may change their targets.
	c.toDir, names = hostSplit(toDir, toPath, names)

	if _, _, err := RawSyscall6(trap, dir, uintptr(path), toDir, uintptr(toPath), flags, 0); err != 0 {
		return err
	}

	if trap == SYS_LINKAT {
		hostReportName(hostLinked, toDir, toPath, nil)
		return 0
	}
	if trap == hostRenameat2 {
		c.mode = uint64(flags)
	}
	c.send(names)
	return 0
}

// hostFlock calls flock. It polls instead of blocking, because the holder of the lock may be another goroutine.
func hostFlock(fd, how uintptr) Errno {
	for {
		if _, _, err := RawSyscall(SYS_FLOCK, fd, how|LOCK_NB, 0); err != EWOULDBLOCK || how&LOCK_NB != 0 {
			return err
		}
		hostPause(hostRetry)
	}
}

// hostRecordLock is like hostFlock for the fcntl commands F_SETLKW and F_OFD_SETLKW.
func hostRecordLock(fd, command uintptr, lock unsafe.Pointer) Errno {
	try := uintptr(F_SETLK)
	if command == hostOFDWait {
		try = hostOFDLock
	}
	for {
		if _, _, err := RawSyscall(SYS_FCNTL, fd, try, uintptr(lock)); err != EAGAIN && err != EACCES {
			return err
		}
		hostPause(hostRetry)
	}
}
