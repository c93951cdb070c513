package realtime

import (
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"eddy/testbench"
)

// loadMonitor measures how busy the load generator and the machine are during the main phase of an open-loop run.
type loadMonitor struct {
	running     bool
	first, last usage
	gcPercent   int // the garbage collector's setting outside the main phase
}

// usage holds cumulative times. The CPU times are in the kernel's ticks, and zero on systems without /proc.
type usage struct {
	elapsed, loopIdle time.Duration

	all, idle int64 // the total and idle CPU time of the machine
	bench     int64 // the CPU time of this process
	nodes     int64 // the CPU time of the nodes' processes
}

// gcPercentUnderLoad makes garbage collections rare in the main phase. Each scans the whole history, and the delay
// would count as the nodes' latency.
const gcPercentUnderLoad = 400

// monitorLoad is called when the load of an open-loop run begins, and when it is over. Further calls do nothing.
func (e *engine) monitorLoad(begins bool) {
	m := &e.load
	switch {
	case begins:
		m.gcPercent = debug.SetGCPercent(gcPercentUnderLoad)
		if m.gcPercent < 0 || m.gcPercent > gcPercentUnderLoad {
			debug.SetGCPercent(m.gcPercent)
		}
		runtime.GC()
		m.running = true
		m.first = e.usage()
	case m.running:
		m.running = false
		m.last = e.usage()
		debug.SetGCPercent(m.gcPercent)
	}
}

// report adds the utilisation of the load generator and of the machine to l.
func (m *loadMonitor) report(l *testbench.Load) {
	first, last := m.first, m.last
	l.GeneratorBusy = 1 - float64(last.loopIdle-first.loopIdle)/float64(max(1, last.elapsed-first.elapsed))

	all := last.all - first.all
	idle := last.idle - first.idle
	bench := last.bench - first.bench
	nodes := max(0, last.nodes-first.nodes)

	share := func(ticks int64) float64 { return float64(max(0, ticks)) / float64(max(1, all)) }
	l.GeneratorCPU = share(bench)
	l.NodesCPU = share(nodes)
	l.OtherCPU = share(all - idle - bench - nodes)
}

func (e *engine) usage() usage {
	s := usage{elapsed: e.loop.elapsed(), loopIdle: e.loop.idle, bench: ticksOf("self")}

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
	return s
}

// ticksOf returns the user and system CPU time of a process, in clock ticks.
func ticksOf(pid string) int64 {
	text, _ := os.ReadFile("/proc/" + pid + "/stat")
	afterName := strings.LastIndexByte(string(text), ')') + 1
	fields := strings.Fields(string(text[afterName:]))
	if len(fields) < 13 {
		return 0
	}

	user, _ := strconv.ParseInt(fields[11], 10, 64)
	system, _ := strconv.ParseInt(fields[12], 10, 64)
	return user + system
}
