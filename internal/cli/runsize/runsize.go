// Package runsize estimates the size of a run from its options, so that a run which cannot fit is rejected before it
// starts. It also stops a simulation that runs out of memory despite the estimate; see watch.go.
//
// The estimates are lower bounds: a run that is rejected would certainly fail, and one that is accepted may still need
// more. They assume 700 bytes per operation or fault, 300 bytes per client, and 20 KiB per node, or 256 KiB if the node
// is a program. The sizes of an operation and a node are the peak memory of eddy sim echo at GOGC=25, rounded down.
// [Cluster] adds what the caller knows about the nodes.
package runsize

import (
	"fmt"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
)

// The least memory that the parts of a run need, in bytes.
const (
	operationBytes = 700 // a client's or the nemesis's operation: two history entries and the checker's data
	clientBytes    = 300
	actorsBytes    = 20 << 10  // a simulated node of actors
	processBytes   = 256 << 10 // a node that is a program
)

// processRateMin is a number of operations per second that a cluster of processes is assumed to reach.
const processRateMin = 10_000

// ticksMax is the most timer events of a simulated run. They need no memory, but hours of CPU time.
const ticksMax = 10_000_000_000

// Engine says how the nodes of a run are executed.
type Engine int

// The engines.
const (
	Simulator Engine = iota
	Processes
)

// Cluster says what is known about the memory of a run's nodes, in bytes. A size of 0 is unknown.
type Cluster struct {
	Programs []int // the least memory of a node, for each of the run's programs
	Pair     int   // the least memory that each node needs for each other node
}

// part is a share of the memory of a run.
type part struct {
	bytes float64
	cause string // the flags that cause it, in the format of [setting.Errorf]
}

// Check returns an error if a run with valid options cannot fit into the memory of this process. If the run takes a
// large share of it, Check makes the garbage collector respect the limit, and returns a warning.
//
// After a check for the simulator, the process exits with an error shortly before it would run out of memory.
func Check(o *testbench.Options, engine Engine, nodes Cluster) (warnings []string, err error) {
	if engine == Simulator {
		startWatching()
	}
	return check(o, engine, available(), nodes)
}

func check(o *testbench.Options, engine Engine, limit memory, nodes Cluster) (warnings []string, err error) {
	var total float64
	var largest part
	for _, p := range parts(o, engine, nodes) {
		total += p.bytes
		if p.bytes > largest.bytes {
			largest = p
		}
	}

	needs := fmt.Sprintf("%s; the run needs at least %s of memory, and %s is %s",
		largest.cause, size(total), limit.name, size(limit.bytes))
	switch {
	case total > limit.bytes:
		return nil, setting.Errorf(needs + ": choose a smaller run")
	case total*float64(runtime.GOMAXPROCS(0)) > limit.bytes/8:
		// A sweep has a run on each core, and the heap of a simulation grows to five times its live data.
		if debug.SetMemoryLimit(-1) == math.MaxInt64 {
			debug.SetMemoryLimit(int64(collectorShare * limit.bytes))
		}
		if total > limit.bytes/2 {
			return []string{setting.Flags(setting.Errorf(needs + ".")).Error()}, nil
		}
	}

	// Whether clients wait for other nodes depends on the service, so this is no reason to reject the run.
	most := o.Rate * o.TimeLimit.Seconds()
	if engine == Simulator && most*operationBytes > limit.bytes {
		text := setting.Errorf("{rate} %.10g and {time-limit} %.10g allow %.3g operations; if the nodes keep up, "+
			"the run needs %s of memory, and %s is %s.",
			o.Rate, o.TimeLimit.Seconds(), most, size(most*operationBytes), limit.name, size(limit.bytes))
		return []string{setting.Flags(text).Error()}, nil
	}
	return nil, nil
}

// parts estimates the memory that the nodes, the clients, the operations and the faults of a run need.
func parts(o *testbench.Options, engine Engine, cluster Cluster) []part {
	nodes := float64(len(o.Nodes()))
	clients := float64(o.Workers())
	seconds := o.TimeLimit.Seconds()

	nodeBytes := float64(actorsBytes)
	if engine == Processes || o.Bin != "" {
		nodeBytes = processBytes
	}
	clusterBytes := nodes * (nodeBytes + (nodes-1)*float64(cluster.Pair))
	for i := 0; i < int(nodes) && len(cluster.Programs) > 0; i++ { // Programs are assigned round-robin.
		clusterBytes += max(0, float64(cluster.Programs[i%len(cluster.Programs)])-nodeBytes)
	}

	all := []part{
		{clusterBytes, fmt.Sprintf("{node-count} %.0f is a large cluster", nodes)},
		{clients * clientBytes, fmt.Sprintf("{concurrency} creates %.0f clients", clients)},
	}
	if o.Ordered() || len(o.Actions) > 0 { // these may end before the time limit
		return all
	}

	// A high rate is a usual way to saturate a cluster. Each client then waits for one reply at a time.
	rate := o.Rate
	if trip := 4*time.Duration(o.LatencyMs)*time.Millisecond + 4*o.Jitter + o.ServiceTime; trip > 0 {
		rate = min(rate, clients/trip.Seconds())
	}
	if engine == Processes {
		rate = min(rate, processRateMin)
	}
	all = append(all, part{
		rate * seconds * operationBytes,
		fmt.Sprintf("{rate} %.10g and {time-limit} %.10g produce %.3g operations", o.Rate, seconds, rate*seconds),
	})

	var faults float64
	for _, f := range o.Faults.All() {
		if slices.Contains(o.Nemesis, f.Name) {
			cycle := 2 * o.NemesisInterval.Seconds()
			if f.Duration != nil && *f.Duration > 0 {
				cycle = o.NemesisInterval.Seconds() + f.Duration.Seconds()
			}
			faults += 2 * seconds / cycle
		}
	}
	repeats := func(name string) bool { return name != nemesis.FaultRetire && slices.Contains(o.Nemesis, name) }
	if slices.ContainsFunc(nemesis.Maintenance(), repeats) { // The time limit does not count their duration.
		faults += seconds / o.NemesisInterval.Seconds()
	}
	if engine == Processes {
		faults = min(faults, processRateMin*seconds)
	}

	return append(all, part{
		faults * operationBytes,
		fmt.Sprintf("{nemesis-interval} %v and {time-limit} %.10g produce %.3g faults",
			o.NemesisInterval, seconds, faults),
	})
}

// CheckTimer returns an error if a periodic timer of each node, which the flag with this name sets, fires too often to
// be simulated.
func CheckTimer(o *testbench.Options, flag string, period time.Duration) error {
	if period <= 0 {
		return nil
	}

	ticks := float64(len(o.Nodes())) * (o.TimeLimit.Seconds() + o.Recovery.Seconds()) / period.Seconds()
	if ticks > ticksMax {
		return setting.Errorf("{"+flag+"} %v and {time-limit} %.10g produce %.3g timer events, but the limit is %.3g: "+
			"choose a longer interval or a shorter run", period, o.TimeLimit.Seconds(), ticks, float64(ticksMax))
	}
	return nil
}

func size(bytes float64) string { return fmt.Sprintf("%.1f GiB", bytes/(1<<30)) }

// memory is a limit of the memory of this process.
type memory struct {
	bytes float64
	name  string
	used  func() float64 // returns how much of the limit the process has used; nil if the system does not enforce it
	// countsReleased says that used includes the pages that Go has returned to the system, and can use again.
	countsReleased bool
}

// available returns the lowest limit that the system sets. A higher GOMEMLIMIT overrides it, and "off" lifts it.
func available() memory {
	lowest := memory{bytes: 64 << 30, name: "the assumed memory of this machine"}
	for i, m := range systemLimits() {
		if i == 0 || m.bytes < lowest.bytes {
			lowest = m
		}
	}

	if os.Getenv("GOMEMLIMIT") != "" {
		if chosen := float64(debug.SetMemoryLimit(-1)); chosen > lowest.bytes {
			return memory{bytes: chosen, name: "GOMEMLIMIT"}
		}
	}
	return lowest
}
