//go:build faketime

// This file gives the syscall package's disk.go access to the state of the simulated disk.

package runtime

import _ "unsafe" // for go:linkname

// syscall_hostDiskFull reports whether the disk is full.
//
//go:linkname syscall_hostDiskFull syscall.hostDiskFull
func syscall_hostDiskFull() bool { return hostGrant.full != 0 }

// syscall_hostBeginSync may pause the goroutine. It then reports whether a sync that begins now fails.
//
//go:linkname syscall_hostBeginSync syscall.hostBeginSync
func syscall_hostBeginSync() (fails bool) {
	hostSyncs()
	return hostGrant.sync < 0
}

// syscall_hostAwaitSync sleeps for the duration of a sync. It returns in a later step, so the simulator can read and
// write the program's files in between.
//
//go:linkname syscall_hostAwaitSync syscall.hostAwaitSync
func syscall_hostAwaitSync() {
	takes := max(hostGrant.sync, -hostGrant.sync)
	for began := hostGrant.now; hostGrant.now == began; {
		timeSleep(takes)
	}
}
