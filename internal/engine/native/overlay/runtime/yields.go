//go:build faketime

// This file lets virtual time pass while goroutines call [Gosched] in a loop. They never block, so a step would
// otherwise never end. Each step allows a number of calls, and further callers sleep for hostPollTime.
//
// A loop that computes between its yields must not be slower than in a real process, or its clients would time out. A
// loop that only polls should cost little CPU time. A yield counts as a poll if the program has passed no statement's
// pause point since the previous yield; package points leaves them out of loops that merely wait. A
// loop that lies wholly in a dependency has none either, unless --pause-modules names that dependency.

package runtime

const (
	hostPollTime  = 1e6
	hostPollsMax  = 256  // polls in a row
	hostYieldsMax = 8192 // other yields; a real process needs about hostPollTime for these

	// A goroutine that has yielded for this many periods of hostPollTime without blocking has outlasted a client's
	// timeout. It probably polls too, so hostPollsMax applies to it.
	hostBusyMax = 5000
)

var (
	hostPolls     int    // number of polls in a row in this step
	hostYields    int    // number of other yields in this step
	hostYieldedAt uint32 // value of hostStatements at the last yield
)

// hostYielding is called by Gosched with its return address, and reports whether it put the goroutine to sleep. Calls
// from the runtime itself never sleep, so the write barrier restrictions of some of those callers do not apply.
//
//go:yeswritebarrierrec
func hostYielding(caller uintptr) bool {
	gp := getg()
	if !hostCountYield(gp) || !hostMayWait(gp) || funcpkgpath(findfunc(caller)) == "runtime" {
		return false
	}

	gp.hostBusy++
	if gp.hostBusy == hostBusyMax {
		hostWarn("polled")
	}
	hostHold(hostPollTime)
	return true
}

// hostCountYield counts a yield, and reports whether it exceeds what a step allows.
func hostCountYield(gp *g) bool {
	if hostStatements == hostYieldedAt {
		gp.hostBusy = 0
		hostPolls++
		return hostPolls > hostPollsMax
	}

	hostPolls = 0
	hostYieldedAt = hostStatements
	hostYields++
	return hostYields > hostYieldsMax || (gp.hostBusy >= hostBusyMax && hostYields > hostPollsMax)
}

// hostParks is called when a goroutine blocks. Waiting for a mutex or for the garbage collector does not show that a
// polling loop has ended.
func hostParks(reason waitReason) {
	switch reason {
	case waitReasonChanReceive, waitReasonChanSend, waitReasonSelect, waitReasonSleep, waitReasonIOWait,
		waitReasonSyncCondWait:
		getg().hostBusy = 0
	}
}

// hostHold suspends a goroutine that has not asked to wait.
func hostHold(time int64) {
	gp := getg()
	busy := gp.hostBusy
	slept := gp.hostSlept

	timeSleep(time)
	gp.hostBusy = busy
	gp.hostSlept = slept
}
