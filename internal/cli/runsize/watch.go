package runsize

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/mattn/go-isatty"

	"eddy/testbench"
)

// An estimate cannot know what a service keeps for its peers and its operations. Go cannot recover from a failed
// allocation, and the kernel kills a process without a message, so a goroutine watches the memory that is left.
const (
	watchInterval = 20 * time.Millisecond
	// collectorShare is the share of the limit from which the garbage collector runs as often as it must.
	collectorShare = 0.8
	// targetStepBytes is the least change of the collector's limit, because each change stops all goroutines.
	targetStepBytes = 16 << 20
	// The process exits if less than the larger of these is left. Go reserves address space in steps of 64 MiB.
	reserveShare = 0.03
	reserveBytes = 96 << 20
	// Below this limit, the reserve would stop runs that fit.
	watchedBytesMin = 512 << 20
)

// watchers holds an element from the first call of [startWatching] on.
var watchers = make(chan struct{}, 1)

// startWatching starts the goroutine at its first call, if the system enforces a limit.
func startWatching() {
	select {
	case watchers <- struct{}{}:
	default:
		return
	}

	limit := available()
	if limit.used == nil || limit.bytes < watchedBytesMin {
		return
	}

	go limit.watch()
}

// watch makes the garbage collector respect the limit, and exits the process if that is no longer enough.
func (m memory) watch() {
	reserve := max(reserveShare*m.bytes, reserveBytes)
	for range time.Tick(watchInterval) {
		h := readHeap()
		if h.inUse < m.bytes/4 { // This saves reading the status of the process.
			continue
		}

		left := m.left(h)
		if left < reserve {
			m.exit()
		}

		// Threads and C libraries count against the limit too, so the share of the heap shrinks as they grow.
		target := int64(min(collectorShare*m.bytes, h.inUse+left-2*reserve))
		if target < debug.SetMemoryLimit(-1)-targetStepBytes {
			debug.SetMemoryLimit(target)
		}
	}
}

// heap describes the memory that Go's runtime has mapped, in bytes.
type heap struct{ inUse, idle, released float64 }

func readHeap() heap {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)

	h := heap{idle: float64(samples[1].Value.Uint64()), released: float64(samples[2].Value.Uint64())}
	h.inUse = float64(samples[0].Value.Uint64()) - h.idle - h.released
	return h
}

// left returns how much more memory the heap can use.
func (m memory) left(h heap) float64 {
	left := m.bytes - m.used() + h.idle
	if m.countsReleased {
		left += h.released
	}
	return left
}

// exit reports that the memory is exhausted, and exits. There is no memory left to check or store the run.
func (m memory) exit() {
	if isatty.IsTerminal(os.Stderr.Fd()) {
		fmt.Fprint(os.Stderr, "\r\x1b[K") // This clears the progress line.
	}
	fmt.Fprintf(os.Stderr, "%s: the simulation needs more memory, but %s is %s: choose a smaller run, "+
		"with a lower --node-count, --rate or --time-limit; for a sweep, also a lower GOMAXPROCS\n",
		filepath.Base(os.Args[0]), m.name, size(m.bytes))
	os.Exit(testbench.ExitCouldNot)
}
