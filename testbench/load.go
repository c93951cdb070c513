package testbench

import (
	"bytes"
	"slices"
	"time"

	"eddy/internal/histogram"
	"eddy/workload"
	"eddy/workload/history"
)

// Load is what a run with [Options.OpenLoop] has measured. A latency counts from the time at which the operation was due,
// not from when a client was free to send it. Otherwise a node that stalls would hide the stall, because its clients
// would send nothing meanwhile (coordinated omission).
type Load struct {
	PerSecond        float64 // operations that were served, per second
	Median, P99, Max time.Duration
	// Unserved counts the operations that timed out, were rejected as temporarily unavailable, or were never started. Their
	// latency counts as the clients' timeout.
	Unserved int64
	// GeneratorBusy is the share of the time in which the test bench's event loop was working, from 0 to 1.
	GeneratorBusy float64
	// The shares of the machine's CPU time that the test bench, the nodes and other processes have used. They are measured
	// on Linux only.
	GeneratorCPU, NodesCPU, OtherCPU float64
}

// loadMeter measures a [Load].
type loadMeter struct {
	due       []time.Duration // by worker, when its open operation was due; negative if it has none of the main phase
	latencies histogram.Histogram
	unserved  int64
}

func (m *loadMeter) begun(worker int, due time.Duration) {
	for len(m.due) <= worker {
		m.due = append(m.due, -1)
	}
	m.due[worker] = due
}

func (m *loadMeter) ended(worker int, done workload.Completion, now, timeout time.Duration) {
	if worker >= len(m.due) || m.due[worker] < 0 {
		return
	}
	latency := now - m.due[worker]
	if m.due[worker] = -1; done.Type == history.Info || done.Type == history.Fail && bytes.Contains(done.Error, []byte("temporarily-unavailable")) {
		m.unserved++
		latency = max(latency, timeout)
	}
	m.latencies.Add(latency)
}

// reservedOpsMax bounds the entries of the history for which an open-loop run allocates memory in advance.
const reservedOpsMax = 1 << 20

// reserveHistory allocates the history of an open-loop run, and returns the time after that. Growing it under load would
// pause the generator for milliseconds, which would count as latency.
func (c *Conductor) reserveHistory() (now time.Duration) {
	expected := 2.1 * c.options.Rate * c.options.TimeLimit.Seconds() // An operation has two entries.
	c.entries.history = slices.Grow(c.entries.history, int(min(expected, reservedOpsMax)))
	return c.clock.Now()
}

// load returns the measurements of a run that is over, or nil if it was not open-loop.
func (c *Conductor) load() *Load {
	m := &c.loadMeter
	if !c.options.OpenLoop || c.rate.stopped <= c.rate.started {
		return nil
	}
	served := m.latencies.Count - m.unserved
	// The operations that were due before the cutoff and were never started have waited at least until then.
	if behind := c.main.cutoff - c.main.next; behind > 0 && c.main.next >= 0 {
		const parts = 16
		each := int(behind.Seconds() * c.options.Rate / parts)
		for part := range time.Duration(parts) {
			m.latencies.AddN(behind*(part+1)/parts, each)
		}
		m.unserved += int64(each * parts)
	}
	return &Load{
		PerSecond: float64(served) / (c.rate.stopped - c.rate.started).Seconds(), Unserved: m.unserved,
		Median: m.latencies.Quantile(0.5), P99: m.latencies.Quantile(0.99), Max: m.latencies.Max,
	}
}
