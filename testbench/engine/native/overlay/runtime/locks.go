//go:build faketime

// This file records where each mutex was taken, so that the report of a deadlock can name the holder of a lock. The
// stacks show only the goroutines that wait for it, and the holder has often ended by then.

package runtime

import "unsafe"

// hostRecordLock reports a goroutine that waits for a mutex at the end of a run. It holds a hostLockWait.
const hostRecordLock = 13

type hostLockWait struct {
	waiter, holder uint64 // goroutine numbers; holder is 0 if that goroutine has ended
	mutex          uint64
	since          int64 // when the holder took the mutex
	place          uint64
}

// hostLock describes a mutex that is locked.
type hostLock struct {
	mutex  uintptr // 0 if the entry is free
	holder guintptr
	goid   uint64 // the holder's number; the runtime reuses the g of a goroutine that has ended
	since  int64
	place  uint32
}

const hostLockBits = 12

// hostLocks is a hash table of the locked mutexes. If two of them share an entry, it keeps the one that was locked
// first, because a deadlock involves the locks that are held longest.
var hostLocks [1 << hostLockBits]hostLock

func hostLockEntry(mutex uintptr) *hostLock {
	return &hostLocks[uint64(mutex)*0x9e3779b97f4a7c15>>(64-hostLockBits)]
}

//go:linkname sync_hostLocking internal/sync.hostLocking
func sync_hostLocking(mutex uintptr) { getg().hostMutex = mutex }

//go:linkname sync_hostLocked internal/sync.hostLocked
func sync_hostLocked(mutex uintptr) {
	gp := getg()
	gp.hostMutex = 0
	if entry := hostLockEntry(mutex); entry.mutex == 0 || entry.mutex == mutex {
		*entry = hostLock{mutex: mutex, goid: gp.goid, since: faketime, place: gp.hostPlace}
		entry.holder.set(gp)
	}
}

//go:linkname sync_hostUnlocking internal/sync.hostUnlocking
func sync_hostUnlocking(mutex uintptr) {
	if entry := hostLockEntry(mutex); entry.mutex == mutex {
		entry.mutex = 0
	}
}

// hostReportLocks sends a hostRecordLock for each goroutine that waits for a mutex whose holder is known.
func hostReportLocks() {
	forEachGRace(func(gp *g) {
		entry := hostLockEntry(gp.hostMutex)
		if gp.hostMutex == 0 || entry.mutex != gp.hostMutex {
			return
		}
		wait := hostLockWait{waiter: gp.goid, mutex: uint64(entry.mutex), since: entry.since, place: uint64(entry.place)}
		if holder := entry.holder.ptr(); holder.goid == entry.goid && readgstatus(holder) != _Gdead {
			wait.holder = entry.goid
		}
		hostSend(hostRecordLock, noescape(unsafe.Pointer(&wait)), int32(unsafe.Sizeof(wait)))
	})
}
