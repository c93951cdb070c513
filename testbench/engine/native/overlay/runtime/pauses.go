//go:build faketime

// This file lets the goroutines of a simulated program meet. Code takes no virtual time by itself, so a goroutine would
// always finish what it does before the next message arrives. Here it pauses at some of the points that it passes:
// statements of the program's own packages (see points.go of package native), locks, channels, writes to maps, output.

package runtime

import "unsafe"

// hostRecordPaused reports a pause: four bytes each for its place and visit, eight for its time.
const hostRecordPaused = 10

// hostPauses is what the simulator sends after the seed. The listed pauses follow it.
var hostPauses struct {
	gap    uint32 // average weight of the points between two pauses; 0: none but the listed
	low    uint32 // one new goroutine in so many has a low priority: it lets others run first; 0: none
	short  uint32 // most nanoseconds of one pause in two, twice as many of one in four, and so on
	long   uint32 // most nanoseconds of any pause
	clock  uint32 // nanoseconds that a look at the clock takes
	listed uint32
}

type hostPause struct {
	place, visit uint32
	time         int64
}

const (
	hostPlaces = 1 << 20

	// A goroutine that has passed so much without a wait of all goroutines spins. An empty loop takes 100 ms for it.
	hostSpinWeight = 50e6
	hostLockWeight = 8
	hostMapWeight  = 2
	hostSyncWeight = 256 // a disk takes time

	hostNewVisits = 4
	hostNewWeight = 8

	// After this many pauses at one place, further pauses there become ever less likely. Each pause costs a step of the
	// simulator, and a place in a loop would otherwise get thousands of them.
	hostUsualPauses = 32
)

// hostProcessors is what runtime.NumCPU returns, on every machine. GOMAXPROCS is 1.
const hostProcessors = 4

var (
	hostPassed int64                  // weight of all points so far
	hostNext   int64                  // when to look at the following
	hostPlan   int64                  // hostPassed of the next pause
	hostSpinAt int64                  // hostPassed at which a goroutine spins
	hostRandom uint64                 // of the pauses alone
	hostUntil  int64                  // end of the last pause
	hostStreak uint8                  // pauses drawn since the program was last idle; each doubles the gap to the next
	hostPaused [2 * hostPlaces]uint16 // number of pauses so far, by place
	hostVisits [2 * hostPlaces]uint32 // of statements, then of the syncs in them
	hostListed uintptr                // array of hostPause, by place and visit
)

// hostReceivePauses is called once, after the seed.
func hostReceivePauses(seed *[32]byte) {
	h := &hostPauses
	hostReceive(unsafe.Pointer(h), unsafe.Sizeof(*h))
	if size := uintptr(h.listed) * unsafe.Sizeof(hostPause{}); size > 0 {
		p, failed := mmap(nil, size, _PROT_READ|_PROT_WRITE, _MAP_ANON|_MAP_PRIVATE, -1, 0)
		if failed != 0 {
			throw("no memory for the pauses of the program")
		}
		hostListed = uintptr(p)
		hostReceive(p, size)
	}
	for i := range 8 {
		hostRandom = hostRandom<<8 | uint64(seed[i])
	}
	hostPlanPause()
	hostRested()
}

// hostDraw returns a number from 1 to most. The generator is SplitMix64 (Steele, Lea, Flood, 2014).
func hostDraw(most uint32) int64 {
	hostRandom += 0x9e3779b97f4a7c15
	z := hostRandom
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return 1 + int64((z^z>>31)>>32*uint64(most)>>32)
}

func hostPlanPause() {
	hostPlan = 1 << 62
	switch h := &hostPauses; {
	case h.listed > 0:
		hostPlan = 0 // each point is looked up
	case h.gap > 0:
		hostPlan = hostPassed + hostDraw(2*h.gap)<<(max(hostStreak, 1)-1)
	}
	hostNext = min(hostPlan, hostSpinAt)
}

// hostRested is called at the start of each step. All goroutines were waiting, so none of them spins.
func hostRested() {
	hostSpinAt, hostYields = hostPassed+hostSpinWeight, 0
	if hostStreak > 0 && faketime > hostUntil+2*hostAheadMax {
		hostStreak = 0
		hostPlanPause()
	}
	hostNext = min(hostPlan, hostSpinAt)
}

// hostBorn gives a new goroutine the place at which it was made, and a priority.
func hostBorn(parent, gp *g) {
	gp.hostPlace, gp.hostLow = parent.hostPlace, false
	if low := hostPauses.low; low > 0 && mainStarted && !isSystemGoroutine(gp, false) {
		gp.hostLow = hostDraw(low) == 1
	}
}

// HostPoint is called before each statement of the program's own packages.
//
//go:noinline
func HostPoint(place uint32, weight int64) {
	gp := getg()
	gp.hostPlace = place
	hostPass(gp, weight)
}

func hostPass(gp *g, weight int64) {
	visits := &hostVisits[gp.hostPlace%(2*hostPlaces)]
	if *visits++; *visits <= hostNewVisits {
		weight *= hostNewWeight // what is done once, such as the making of a map, has few chances
	}
	hostPassed += weight
	if hostPassed >= hostNext || gp.hostLow {
		hostConsider(gp)
	}
}

// hostMeets is a point in the standard library. Its place is the statement that led there.
func hostMeets(weight int64) {
	if gp := getg(); gp == gp.m.curg {
		hostPass(gp, weight)
	}
}

// hostSyncs is a point before the sync of a file. It has a place of its own, so that the visits of the statement that
// led there are the same as in versions in which a sync took no time.
func hostSyncs() {
	gp := getg()
	place := gp.hostPlace
	gp.hostPlace = place%hostPlaces + hostPlaces
	hostMeets(hostSyncWeight)
	gp.hostPlace = place
}

//go:linkname sync_hostMeets internal/sync.hostMeets
func sync_hostMeets() { hostMeets(hostLockWeight) }

//go:linkname maps_hostMeets internal/runtime/maps.hostMeets
func maps_hostMeets() { hostMeets(hostMapWeight) }

// hostMayWait reports whether a goroutine can give up its turn here. While a garbage collection begins, the first sleep
// of a goroutine would allocate its timer, and that would wait for this very beginning.
func hostMayWait(gp *g) bool { return hostMayYield(gp) && work.startSema != 0 }

// hostMayYield reports whether a goroutine can be rescheduled here.
func hostMayYield(gp *g) bool {
	return gp == gp.m.curg && gp.m.locks == 0 && gp.m.mallocing == 0 && gp.m.preemptoff == "" && mainStarted
}

// hostConsider has a goroutine pause, if it is time for it.
func hostConsider(gp *g) {
	if !hostMayWait(gp) {
		if hostPassed >= hostSpinAt && hostMayYield(gp) {
			mcall(gosched_m) // A spinning goroutine must let the garbage collection finish starting.
		}
		return
	}
	h, place := &hostPauses, gp.hostPlace
	if hostPassed >= hostSpinAt {
		hostSpinAt = hostPassed + hostSpinWeight/64 // others that spin follow soon
		hostNext = min(hostPlan, hostSpinAt)
		hostLoops = true
		timeSleep(hostSpinTime)
		return
	}
	pause := hostPause{place: place, visit: hostVisits[place%(2*hostPlaces)]}
	switch {
	case h.listed > 0:
		pause.time = hostFind(pause)
	case gp.hostLow:
		gp.hostLow = false
		pause.time = hostDraw(h.long)
	case hostPassed >= hostPlan:
		pause.time = hostDrawPause(place)
		hostStreak = min(hostStreak+1, 20)
		hostUntil = faketime + pause.time
		hostPlanPause()
	}
	if pause.time == 0 {
		return
	}
	hostSend(hostRecordPaused, unsafe.Pointer(&pause), int32(unsafe.Sizeof(pause)))
	timeSleep(pause.time)
	gp.hostPlace = place
}

// hostDrawPause returns the length of a random pause at a place, or 0 if the pause is skipped.
func hostDrawPause(place uint32) int64 {
	earlier := &hostPaused[place%(2*hostPlaces)]
	if hostDraw(uint32(*earlier)) > hostUsualPauses {
		return 0
	}
	*earlier = min(*earlier, 1<<15) + 1
	most := hostPauses.short
	if hostVisits[place%(2*hostPlaces)] == 1 {
		most *= 8 // The code may never run again, so the pause should last until the next message arrives.
	}
	for most < hostPauses.long/2 && hostDraw(2) == 1 {
		most *= 2
	}
	return hostDraw(most)
}

// A goroutine that polls with [Gosched] never blocks, so virtual time could never advance. After hostYieldsMax calls in
// one step, each caller sleeps for hostPollTime instead.
const (
	hostYieldsMax = 256
	hostPollTime  = 1e6
)

var hostYields int // calls of Gosched in this step

// hostPolls is called by Gosched with its return address, and reports whether the goroutine has slept. The runtime's own
// calls never sleep, so the restrictions on write barriers that some of them have do not apply.
//
//go:yeswritebarrierrec
func hostPolls(caller uintptr) bool {
	if hostYields++; hostYields <= hostYieldsMax || !hostMayWait(getg()) || funcpkgpath(findfunc(caller)) == "runtime" {
		return false
	}
	timeSleep(hostPollTime)
	return true
}

// hostFind returns the time of a listed pause, 0 if it is not in the list.
func hostFind(p hostPause) int64 {
	low, high := uint32(0), hostPauses.listed
	for low < high {
		middle := (low + high) / 2
		at := (*hostPause)(unsafe.Pointer(hostListed + uintptr(middle)*unsafe.Sizeof(p)))
		switch {
		case at.place == p.place && at.visit == p.visit:
			return at.time
		case at.place < p.place || at.place == p.place && at.visit < p.visit:
			low = middle + 1
		default:
			high = middle
		}
	}
	return 0
}

// A program that looks at its clock again and again sees time pass. When it is hostAheadMax ahead of the simulator, it
// waits for it, so that others can run.
const (
	hostAheadMax = 100e3
	hostLooksMax = 1000 // looks in one step that take no time, if hostPauses.clock is 0
	hostLookTime = 50
)

var hostLooks int

func hostLook() {
	hostLooks++
	took := int64(hostPauses.clock)
	if hostLooks > hostLooksMax {
		took = hostLookTime
	}
	if took == 0 {
		return
	}
	faketime += took
	if gp := getg(); faketime > hostGrant.now+hostAheadMax && hostMayWait(gp) {
		timeSleep(1)
	}
}

//go:linkname syscall_hostPause syscall.hostPause
func syscall_hostPause(time int64) { timeSleep(time) }
