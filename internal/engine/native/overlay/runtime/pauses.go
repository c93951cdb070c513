//go:build faketime

// This file interleaves the goroutines of a simulated program. Running code takes no virtual time, so a goroutine
// would otherwise always finish its work before the next message arrives. To prevent that, a goroutine pauses at
// some of the pause points that it passes: statements in the program's own packages (see package
// points), lock and channel operations, map writes, and output.
//
// The file pauses.go in package wasi repeats these rules for WebAssembly, and lists the differences. Change both files
// together.

package runtime

import "unsafe"

// hostRecordPaused reports a pause. It holds the site and visit number (four bytes each) and the duration (eight
// bytes).
const hostRecordPaused = 10

// hostPauses holds the settings that the simulator sends after the seed. They are followed by the listed pauses.
var hostPauses struct {
	gap    uint32 // mean total weight of the points between two pauses; if 0, only listed pauses occur
	low    uint32 // one in this many new goroutines has low priority and lets others run first; 0 for none
	short  uint32 // maximum nanoseconds for half of the pauses; doubled for a quarter of them, and so on
	long   uint32 // maximum nanoseconds for any pause
	clock  uint32 // nanoseconds that reading the clock takes
	actors uint32 // 1 if the program is built on Eddy; see clock.go
	listed uint32
}

type hostPause struct {
	site, visit uint32
	time        int64
}

const (
	hostSites = 1 << 20

	// A goroutine is considered to be spinning if this much weight is passed without all goroutines blocking. A
	// loop of plain statements takes 100 ms or more to reach it.
	hostSpinWeight = 50e6
	hostLockWeight = 8
	hostMapWeight  = 2
	hostSyncWeight = 256 // high because a disk sync is slow

	hostNewVisits = 4
	hostNewWeight = 8

	// After this many pauses at one site, further pauses there become ever less likely. Each pause costs a step of the
	// simulator, and a site in a loop would otherwise get thousands of them.
	hostUsualPauses = 32
)

// hostProcessors is what runtime.NumCPU returns, on every machine. GOMAXPROCS is 1.
const hostProcessors = 4

var (
	hostPassed int64                 // total weight of all points passed so far
	hostNext   int64                 // the smaller of hostPlan and hostSpinAt
	hostPlan   int64                 // value of hostPassed at which the next pause is due
	hostSpinAt int64                 // value of hostPassed at which a goroutine counts as spinning
	hostRandom uint64                // state of the random generator that is used only for pauses
	hostUntil  int64                 // time at which the last pause ends
	hostStreak uint8                 // pauses drawn since the program was last idle; each doubles the gap to the next
	hostPaused [2 * hostSites]uint16 // number of pauses so far, by site
	hostVisits [2 * hostSites]uint32 // number of visits to each statement, followed by those to its sync
	hostListed uintptr               // address of an array of hostPause, sorted by site and visit
)

// hostReceivePauses reads the pause settings. It is called once, after the seed has been read.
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

// hostDraw returns a random number from 1 to most.
func hostDraw(most uint32) int64 { return 1 + int64(hostSplitMix(&hostRandom)>>32*uint64(most)>>32) }

// hostSplitMix advances a SplitMix64 generator (Steele, Lea, Flood, 2014).
func hostSplitMix(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	z := *state
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

func hostPlanPause() {
	hostPlan = 1 << 62
	switch h := &hostPauses; {
	case h.listed > 0:
		hostPlan = 0 // Look up every point in the list.
	case h.gap > 0:
		hostPlan = hostPassed + hostDraw(2*h.gap)<<(max(hostStreak, 1)-1)
	}
	hostNext = min(hostPlan, hostSpinAt)
}

// hostRested is called at the start of each step. All goroutines were blocked, so it resets the detection of spinning.
func hostRested() {
	hostSpinAt = hostPassed + hostSpinWeight
	hostAllocated = 0
	hostPolls = 0
	hostYields = 0

	if hostStreak > 0 && faketime > hostUntil+2*hostAheadMax {
		hostStreak = 0
		hostPlanPause()
	}
	hostNext = min(hostPlan, hostSpinAt)
}

// hostBorn initialises a new goroutine's site to where it was created, and chooses its priority.
func hostBorn(parent, gp *g) {
	gp.hostSite = parent.hostSite
	gp.hostLow = false
	gp.hostBusy = 0
	gp.hostQuiet = false

	if low := hostPauses.low; low > 0 && mainStarted && !isSystemGoroutine(gp, false) {
		gp.hostLow = hostDraw(low) == 1
	}
}

// HostPoint is called before each statement of the program's own packages. site numbers the statement's line.
//
//go:noinline
func HostPoint(site uint32, weight int64) {
	gp := getg()
	if gp.hostQuiet {
		return
	}

	gp.hostSite = site
	hostComputes(1)
	hostStatements++
	if hostStatements%hostAllocEvery == 0 {
		hostCountAllocations()
	}
	hostPass(gp, weight)
}

// A loop that spends its time in a library passes few pause points, so it would take many seconds to reach
// hostSpinWeight. Such a loop nearly always allocates. A goroutine therefore also counts as spinning once the program
// has allocated hostSpinBytes without waiting and without writing to its standard output. Allocating that much takes
// longer than hostSpinTime, so a finite loop is never slower than in a real process.
const (
	hostSpinBytes  = 128 << 20
	hostAllocEvery = 64      // number of statements between two looks at the heap
	hostAllocMax   = 1 << 20 // most bytes that count for one look, so that a few large buffers are not taken for a loop
)

var (
	hostStatements uint32 // number of statements so far; it may overflow
	hostAllocTotal uint64 // total bytes that the program had allocated at the last look
	hostAllocated  uint64 // bytes that count towards hostSpinBytes
)

// hostCountAllocations makes the next pause point suspend its goroutine as spinning, if the program has allocated
// too much.
func hostCountAllocations() {
	total := gcController.totalAlloc.Load()
	hostAllocated += min(total-hostAllocTotal, hostAllocMax)
	hostAllocTotal = total
	if hostAllocated >= hostSpinBytes {
		hostAllocated = hostSpinBytes - hostSpinBytes/64 // Detect any other spinning goroutines sooner.
		hostSpinAt = hostPassed
		hostNext = hostPassed
	}
}

// hostSampleEvery is the number of statements between two samples, by which the simulator bounds the program's work.
// It is prime, so that the samples of a loop do not all fall on one of its statements.
const hostSampleEvery = 1_000_003

var hostUnsampled = hostSampleEvery // number of statements until the next sample

// hostComputes counts statements, and attributes them to the program's current statement.
func hostComputes(statements int) {
	hostUnsampled -= statements
	if hostUnsampled <= 0 {
		hostSample()
	}
}

//go:linkname slices_hostComputes slices.hostComputes
func slices_hostComputes(statements int) { hostComputes(statements) }

func hostSample() {
	for ; hostUnsampled <= 0; hostUnsampled += hostSampleEvery {
		sample := [2]uint32{getg().hostSite, hostSampleEvery}
		hostSend(hostRecordComputed, noescape(unsafe.Pointer(&sample)), int32(unsafe.Sizeof(sample)))
	}
}

func hostPass(gp *g, weight int64) {
	visits := &hostVisits[gp.hostSite%(2*hostSites)]
	*visits++
	if *visits <= hostNewVisits {
		weight *= hostNewWeight // Code that runs only once, such as initialisation, has few chances to pause.
	}

	hostPassed += weight
	if hostPassed >= hostNext || gp.hostLow {
		hostConsider(gp)
	}
}

// hostMeets is a pause point in the standard library. It is attributed to the calling statement in the program.
func hostMeets(weight int64) {
	if gp := getg(); gp == gp.m.curg && !gp.hostQuiet {
		hostPass(gp, weight)
	}
}

// hostSyncs is the pause point before a file sync. It has its own site, so that it does not add to the visit count
// of the calling statement. Stored lists of pauses depend on those counts.
func hostSyncs() {
	gp := getg()
	site := gp.hostSite
	gp.hostSite = site%hostSites + hostSites
	hostMeets(hostSyncWeight)
	gp.hostSite = site
}

//go:linkname sync_hostMeets internal/sync.hostMeets
func sync_hostMeets() { hostMeets(hostLockWeight) }

//go:linkname maps_hostMeets internal/runtime/maps.hostMeets
func maps_hostMeets() { hostMeets(hostMapWeight) }

// hostMayWait reports whether a goroutine can sleep here. It cannot while a garbage collection is starting: its
// first sleep allocates a timer, and that allocation would wait for the collection to finish starting.
func hostMayWait(gp *g) bool { return hostMayYield(gp) && work.startSema != 0 }

// hostMayYield reports whether a goroutine can be rescheduled here.
func hostMayYield(gp *g) bool {
	return gp == gp.m.curg && gp.m.locks == 0 && gp.m.mallocing == 0 && gp.m.preemptoff == "" && mainStarted
}

// hostConsider pauses the goroutine if a pause is due.
func hostConsider(gp *g) {
	if !hostMayWait(gp) {
		if hostPassed >= hostSpinAt && hostMayYield(gp) {
			mcall(gosched_m) // A spinning goroutine must let the garbage collection finish starting.
		}
		return
	}

	h := &hostPauses
	site := gp.hostSite
	if hostPassed >= hostSpinAt {
		hostSpinAt = hostPassed + hostSpinWeight/64 // Detect any other spinning goroutines sooner.
		hostNext = min(hostPlan, hostSpinAt)
		hostLoops = true
		hostSpinner = site
		hostHold(hostSpinTime)
		return
	}

	pause := hostPause{site: site, visit: hostVisits[site%(2*hostSites)]}
	switch {
	case h.listed > 0:
		pause.time = hostFind(pause)
	case gp.hostLow:
		gp.hostLow = false
		pause.time = hostDraw(h.long)
	case hostPassed >= hostPlan:
		pause.time = hostDrawPause(site)
		hostStreak = min(hostStreak+1, 20)
		hostUntil = faketime + pause.time
		hostPlanPause()
	}
	if pause.time == 0 {
		return
	}

	hostSend(hostRecordPaused, unsafe.Pointer(&pause), int32(unsafe.Sizeof(pause)))
	hostNotePause(pause.time)
	hostHold(pause.time)
	gp.hostSite = site
}

// hostDrawPause returns the length of a random pause at a site, or 0 if the pause is skipped.
func hostDrawPause(site uint32) int64 {
	earlier := &hostPaused[site%(2*hostSites)]
	if hostDraw(uint32(*earlier)) > hostUsualPauses {
		return 0
	}
	*earlier = min(*earlier, 1<<15) + 1

	most := hostPauses.short
	if hostVisits[site%(2*hostSites)] == 1 {
		most *= 8 // The code may never run again, so the pause should last until the next message arrives.
	}
	for most < hostPauses.long/2 && hostDraw(2) == 1 {
		most *= 2
	}
	return hostDraw(most)
}

// hostFind returns the duration of a listed pause, or 0 if p is not in the list.
func hostFind(p hostPause) int64 {
	low := uint32(0)
	high := hostPauses.listed
	for low < high {
		middle := (low + high) / 2
		at := (*hostPause)(unsafe.Pointer(hostListed + uintptr(middle)*unsafe.Sizeof(p)))
		switch {
		case at.site == p.site && at.visit == p.visit:
			return at.time
		case at.site < p.site || (at.site == p.site && at.visit < p.visit):
			low = middle + 1
		default:
			high = middle
		}
	}
	return 0
}

// A program that reads its clock repeatedly sees time advance. Once the program's clock is hostAheadMax ahead of
// the simulator's, the goroutine sleeps until the simulator catches up, so that others can run.
const (
	hostAheadMax = 100e3
	hostLooksMax = 1000 // clock reads per step that take no time, if hostPauses.clock is 0
	hostLookTime = 50
)

var hostLooks int

func hostLook() {
	if getg().hostQuiet {
		return
	}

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
		hostHold(1)
	}
}

//go:linkname syscall_hostPause syscall.hostPause
func syscall_hostPause(time int64) { timeSleep(time) }
