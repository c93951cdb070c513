package testbench

import (
	"bytes"
	"slices"
	"time"

	"eddy/internal/histogram"
	"eddy/workload"
	"eddy/workload/history"
)

// Load holds the measurements of a run with [Options.OpenLoop]. Latency is measured from the time at which the
// operation was due, not from when a client was free to send it. Otherwise a node that stalls would hide the stall,
// because its clients would send nothing meanwhile (coordinated omission). The latencies exclude the operations that
// were served in the warm-up, which is the first fifth of the time limit, and at most 200 ms. Nodes may still be
// finding their peers then.
type Load struct {
	PerSecond        float64 // operations that were served, per second
	Median, P99, Max time.Duration
	// Unserved counts the operations that timed out, were rejected as temporarily unavailable, or were never started.
	// Each is recorded with a latency equal to the client timeout.
	Unserved int64
	// GeneratorBusy is the utilisation of the load generator (the test bench's event loop), from 0 to 1.
	GeneratorBusy float64
	// These are the shares of the machine's CPU time that the test bench, the nodes and other processes have used. They
	// are measured on Linux only.
	GeneratorCPU, NodesCPU, OtherCPU float64
}

// loadMeter measures a [Load].
type loadMeter struct {
	due       []time.Duration // by worker, when its open operation was due; negative if it has none of the main phase
	latencies histogram.Histogram
	unserved  int64
	warm      time.Duration     // the end of the warm-up; 0 before the first operation
	early     int64             // the number of served operations that were due in the warm-up
	notify    func(begins bool) // see [Environment.OnLoad]
}

const warmUpMax = 200 * time.Millisecond

func (m *loadMeter) begun(worker int, due, timeLimit time.Duration) {
	if m.warm == 0 {
		m.warm = due + min(timeLimit/5, warmUpMax)
	}
	for len(m.due) <= worker {
		m.due = append(m.due, -1)
	}
	m.due[worker] = due
}

func (m *loadMeter) ended(worker int, done workload.Completion, now, timeout time.Duration) {
	if worker >= len(m.due) || m.due[worker] < 0 {
		return
	}
	due := m.due[worker]
	m.due[worker] = -1
	switch { // An unknown outcome without an error is a client that crashes on purpose, as kafka's do.
	case done.Type == history.Info && done.Error != nil || done.Type == history.Fail && bytes.Contains(done.Error, []byte("temporarily-unavailable")):
		m.unserved++
		m.latencies.Add(max(now-due, timeout))
	case due < m.warm:
		m.early++
	default:
		m.latencies.Add(now - due)
	}
}

// reservedOpsMax bounds the entries of the history for which an open-loop run allocates memory in advance.
const reservedOpsMax = 1 << 20

// prepareLoad allocates the history of an open-loop run, and writes to it so that the kernel maps its pages. Doing
// either under load would pause the generator, which would count as latency.
func (c *Conductor) prepareLoad() {
	expected := 2.1 * c.options.Rate * c.options.TimeLimit.Seconds() // An operation has two entries.
	h := slices.Grow(c.entries.history, int(min(expected, reservedOpsMax)))
	for i, free := 0, h[len(h):cap(h)]; i < len(free); i++ {
		free[i].Index = 0
	}
	if c.entries.history = h; c.loadMeter.notify != nil {
		c.loadMeter.notify(true)
	}
}

// stopMeters ends the measurements of the main phase.
func (c *Conductor) stopMeters(now time.Duration) {
	if c.rate.stop(now); c.options.OpenLoop && c.loadMeter.notify != nil {
		c.loadMeter.notify(false)
	}
}

// finalWorkers returns how many workers take part in the final phase. In an open-loop run that is two per node: its
// hundreds of clients would each read everything that was written, which takes longer than the load.
func (c *Conductor) finalWorkers() int {
	if c.options.OpenLoop {
		return min(c.threads.workers, 2*len(c.cluster.Nodes))
	}
	return c.threads.workers
}

// load returns the measurements of a run that is over, or nil if it was not open-loop.
func (c *Conductor) load() *Load {
	m := &c.loadMeter
	if !c.options.OpenLoop || c.rate.stopped <= c.rate.started {
		return nil
	}
	served := m.latencies.Count - m.unserved + m.early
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
