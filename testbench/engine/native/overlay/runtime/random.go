//go:build faketime

// This file replaces vgetrandom_linux.go, so that random numbers that would come from the operating system are
// derived from the program's seed. It also makes the choice of threads independent of how quickly they start.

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

// hostDraws holds the state of all random number generators that are used while holding the P. The runtime normally
// keeps this state per thread, but which thread runs a goroutine may depend on the machine.
//
// cheaprandu64 (Go 1.27) still keeps its state per thread. It only selects profile samples, and it is called when
// threads contend for a lock, which depends on the machine and must not change the shared state.
var hostDraws m

// hostDrawsReady reports whether hostDraws is seeded.
var hostDrawsReady bool

// hostDrawer returns the m whose random state the current thread should use.
//
//go:nosplit
func hostDrawer() *m {
	mp := getg().m
	if mp.p == 0 || !hostDrawsReady {
		return mp
	}
	return &hostDraws
}

// hostThreadDraw returns a number less than n without affecting later random numbers. It is for choices that the program
// cannot observe and whose number depends on the machine, such as those of a thread that waits for another one's lock.
//
//go:nosplit
func hostThreadDraw(n uint32) uint32 { return uint32(cputicks()) % n }

// hostBeginDraws is called when a thread's random state has been initialised. It copies the first thread's state
// into hostDraws, which all threads share.
func hostBeginDraws(mp *m) {
	if mp == &m0 {
		hostDraws.chacha8, hostDraws.cheaprand = mp.chacha8, mp.cheaprand|1
		hostDrawsReady = true
	}
}

// hostHandOff passes the P to the thread that a goroutine is locked to. It puts the current thread on the idle list
// before waking the other thread, which may need it.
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
