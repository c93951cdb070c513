//go:build faketime

// This file takes the place of vgetrandom_linux.go: what the operating system would draw comes from the program's seed.
// So does the choice of threads: how fast they start must not matter.

package runtime

import _ "unsafe" // for go:linkname

//go:linkname vgetrandom
func vgetrandom(p []byte, _ uint32) (ret int, supported bool) {
	for i := 0; i < len(p); i += 8 {
		for j, x := i, rand(); j < min(i+8, len(p)); j, x = j+1, x>>8 {
			p[j] = byte(x)
		}
	}
	return len(p), true
}

// hostDraws has the states of all random numbers that are drawn with the processor. The runtime has one for each
// thread, but which thread runs a goroutine may depend on the machine.
//
// cheaprandu64 (Go 1.27) keeps its state in each thread. It only selects profile samples, and it is called when threads
// contend for a lock, which depends on the machine and must not change the shared state.
var hostDraws m

// hostDrawsReady reports whether hostDraws is seeded.
var hostDrawsReady bool

// hostDrawer returns the thread with the states for this thread.
//
//go:nosplit
func hostDrawer() *m {
	mp := getg().m
	if mp.p == 0 || !hostDrawsReady {
		return mp
	}
	return &hostDraws
}

// hostThreadDraw returns a number below n for a thread that waits for the lock of another. How often threads wait depends
// on the machine, so this must not change the numbers that follow.
//
//go:nosplit
func hostThreadDraw(n uint32) uint32 { return uint32(cputicks()) % n }

// hostBeginDraws is called when a thread has its states. It takes those of the first for all.
func hostBeginDraws(mp *m) {
	if mp == &m0 {
		hostDraws.chacha8, hostDraws.cheaprand = mp.chacha8, mp.cheaprand|1
		hostDrawsReady = true
	}
}

// hostHandOff gives the processor to the thread that a goroutine is locked to. The present thread is among those that
// wait before the other runs, which may need it.
func hostHandOff(to *m) {
	mp := getg().m
	lock(&sched.lock)
	mput(mp)
	unlock(&sched.lock)
	notewakeup(&to.park)
	mPark()
	acquirep(mp.nextp.ptr())
	mp.nextp = 0
}

func vgetrandomDestroy(*m) {}

func vgetrandomInit() {}
