package realtime

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// cpuSample holds CPU times in kernel clock ticks. They are zero on systems without /proc.
type cpuSample struct {
	all, idle int64 // the total and idle CPU time of the machine
	bench     int64 // the CPU time of this process
	nodes     int64 // the CPU time of the nodes' processes
}

// cpuSampleEvery is the interval between CPU samples in an open-loop run.
const cpuSampleEvery = 100 * time.Millisecond

func (e *engine) sampleCPU() {
	s := cpuSample{bench: ticksOf("self")}
	text, _ := os.ReadFile("/proc/stat")
	line, _, _ := strings.Cut(string(text), "\n")
	for i, field := range strings.Fields(line) {
		ticks, _ := strconv.ParseInt(field, 10, 64)
		if i >= 1 && i <= 8 { // The remaining fields are already included in these.
			s.all += ticks
		}
		if i == 4 || i == 5 {
			s.idle += ticks
		}
	}
	for _, p := range e.processes {
		if local, ok := p.program.(interface{ PID() int }); ok {
			s.nodes += ticksOf(strconv.Itoa(local.PID()))
		}
	}
	e.cpu = append(e.cpu, s)
}

// ticksOf returns the user and system CPU time of a process, in clock ticks.
func ticksOf(pid string) int64 {
	text, _ := os.ReadFile("/proc/" + pid + "/stat")
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	if len(fields) < 13 {
		return 0
	}
	user, _ := strconv.ParseInt(fields[11], 10, 64)
	system, _ := strconv.ParseInt(fields[12], 10, 64)
	return user + system
}

// cpuShares returns the fractions of the machine's CPU time used by the test bench, the nodes and other processes.
// They cover the main phase, which is approximated by the intervals in which the test bench and the nodes were
// busiest.
func (e *engine) cpuShares() (bench, nodes, others float64) {
	var intervals []cpuSample
	for i := 1; i < len(e.cpu); i++ {
		a, b := e.cpu[i-1], e.cpu[i]
		intervals = append(intervals, cpuSample{b.all - a.all, b.idle - a.idle, b.bench - a.bench, max(0, b.nodes-a.nodes)})
	}
	slices.SortFunc(intervals, func(a, b cpuSample) int { return cmp.Compare(b.bench+b.nodes, a.bench+a.nodes) })
	var sum cpuSample
	for _, s := range intervals[:min(len(intervals), max(1, int(e.options.TimeLimit/cpuSampleEvery)))] {
		sum = cpuSample{sum.all + s.all, sum.idle + s.idle, sum.bench + s.bench, sum.nodes + s.nodes}
	}
	share := func(ticks int64) float64 { return float64(max(0, ticks)) / float64(max(1, sum.all)) }
	return share(sum.bench), share(sum.nodes), share(sum.all - sum.idle - sum.bench - sum.nodes)
}
