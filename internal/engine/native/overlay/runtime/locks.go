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
	site           uint64
	reads          uint64 // 1 if the holder took a read lock
}

// hostLock describes a mutex that is locked, or the read locks of one goroutine on a [sync.RWMutex]. Such a mutex has
// the same address as the plain mutex inside it, which its writers take first.
type hostLock struct {
	mutex  uintptr // 0 if the entry is free
	holder guintptr
	goid   uint64 // the holder's number; the runtime reuses the g of a goroutine that has ended
	since  int64
	site   uint32
	reads  uint32 // number of read locks; 0 for a plain mutex
}

// hostAwaitsReaders is added to the hostMutex of a writer that has the inner mutex, and waits for the readers.
const hostAwaitsReaders = 1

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
	if entry := hostLockEntry(mutex); entry.mutex == 0 || (entry.mutex == mutex && entry.reads == 0) {
		*entry = hostLock{mutex: mutex, goid: gp.goid, since: faketime, site: gp.hostSite}
		entry.holder.set(gp)
	}
}

//go:linkname sync_hostUnlocking internal/sync.hostUnlocking
func sync_hostUnlocking(mutex uintptr) {
	if entry := hostLockEntry(mutex); entry.mutex == mutex && entry.reads == 0 {
		entry.mutex = 0
	}
}

//go:linkname sync_hostAwaiting sync.hostAwaiting
func sync_hostAwaiting(mutex uintptr) { getg().hostMutex = mutex + hostAwaitsReaders }

//go:linkname sync_hostAwaited sync.hostAwaited
func sync_hostAwaited(mutex uintptr) { sync_hostLocked(mutex) }

func hostReaderEntry(mutex uintptr, gp *g) *hostLock {
	return hostLockEntry(mutex + uintptr(gp.goid)<<20)
}

//go:linkname sync_hostReadLocked sync.hostReadLocked
func sync_hostReadLocked(mutex uintptr) {
	gp := getg()
	switch entry := hostReaderEntry(mutex, gp); {
	case entry.mutex == 0:
		*entry = hostLock{mutex: mutex, goid: gp.goid, since: faketime, site: gp.hostSite, reads: 1}
		entry.holder.set(gp)
	case entry.mutex == mutex && entry.goid == gp.goid && entry.reads > 0:
		entry.reads++
	}
}

//go:linkname sync_hostReadUnlocking sync.hostReadUnlocking
func sync_hostReadUnlocking(mutex uintptr) {
	gp := getg()
	if entry := hostReaderEntry(mutex, gp); entry.mutex == mutex && entry.goid == gp.goid && entry.reads > 0 {
		entry.reads--
		if entry.reads == 0 {
			entry.mutex = 0
		}
		return
	}

	for i := range hostLocks { // The goroutine may be releasing the lock of any other reader.
		if entry := &hostLocks[i]; entry.mutex == mutex && entry.reads > 0 {
			entry.mutex = 0
		}
	}
}

// hostBlocker returns the entry of the goroutine that keeps others from taking a mutex, or nil if that is not known. If
// a writer is waiting for readers, that is the reader which came first.
func hostBlocker(mutex uintptr) *hostLock {
	entry := hostLockEntry(mutex)
	if entry.mutex != mutex || entry.reads > 0 {
		return nil
	}
	if holder := entry.holder.ptr(); holder.goid != entry.goid || holder.hostMutex != mutex+hostAwaitsReaders {
		return entry
	}

	var first *hostLock
	for i := range hostLocks {
		if e := &hostLocks[i]; e.mutex == mutex && e.reads > 0 && (first == nil || e.since < first.since) {
			first = e
		}
	}
	return first
}

// hostReportLocks sends a hostRecordLock for each goroutine that waits for a mutex whose holder is known.
func hostReportLocks() {
	forEachGRace(func(gp *g) {
		if gp.hostMutex == 0 {
			return
		}
		entry := hostBlocker(gp.hostMutex &^ hostAwaitsReaders)
		if entry == nil {
			return
		}

		wait := hostLockWait{
			waiter: gp.goid,
			mutex:  uint64(entry.mutex),
			since:  entry.since,
			site:   uint64(entry.site),
			reads:  uint64(min(entry.reads, 1)),
		}
		if holder := entry.holder.ptr(); holder.goid == entry.goid && readgstatus(holder) != _Gdead {
			wait.holder = entry.goid
		}
		hostSend(hostRecordLock, noescape(unsafe.Pointer(&wait)), int32(unsafe.Sizeof(wait)))
	})
}
