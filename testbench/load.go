package testbench

import (
	"slices"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/workload"
	"eddy/workload/history"
)

// Load holds the measurements of a run with [Options.OpenLoop]. Latency is measured from the time at which the
// operation was due, not from when a client was free to send it. Otherwise a node that stalls would hide the stall,
// because its clients would send nothing in the meantime (coordinated omission). The latencies exclude operations
// that were served during the warm-up, when nodes may still be discovering their peers. The warm-up lasts for a
// fifth of the time limit or 200 ms, whichever is shorter.
type Load struct {
	PerSecond        float64 // number of operations served per second
	Median, P99, Max time.Duration
	// Unserved counts the operations that were not served (see [history.Op.Served]), or were never started.
	// Each is recorded with a latency equal to the client timeout.
	Unserved int64
	// NotStarted counts the unserved operations that were never started, because the load had fallen behind.
	NotStarted int64
	// GeneratorBusy is the utilisation of the load generator (the test bench's event loop), from 0 to 1.
	GeneratorBusy float64
	// These fields are the fractions of the machine's CPU time used by the test bench, the nodes and other
	// processes. They are measured only on Linux.
	GeneratorCPU, NodesCPU, OtherCPU float64
	// Start is the time in the history at which the load began.
	Start time.Duration
}

// loadMeter measures a [Load].
type loadMeter struct {
	// due holds, for each worker, the time at which its current operation was due. The entry is negative if the
	// worker has no main-phase operation in flight.
	due       []time.Duration
	latencies histogram.Histogram
	unserved  int64
	warm      time.Duration     // time at which the warm-up ends; 0 before the first operation
	early     int64             // number of served operations that were due during the warm-up
	notify    func(begins bool) // see [Environment.OnLoad]
	behind    func() bool       // see [Environment.Behind]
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
	switch op := (history.Op{Type: done.Type, Error: done.Error}); {
	case !op.Requested():
	case !op.Served():
		m.unserved++
		m.latencies.Add(max(now-due, timeout))
	case due < m.warm:
		m.early++
	default:
		m.latencies.Add(now - due)
	}
}

// reservedOpsMax limits the number of history entries that an open-loop run preallocates.
const reservedOpsMax = 1 << 20

// prepareLoad allocates the history of an open-loop run, and writes to it so that the kernel maps its pages. Doing
// either under load would pause the generator, which would count as latency.
func (c *Runner) prepareLoad() {
	expected := 2.1 * c.options.Rate * c.options.TimeLimit.Seconds() // An operation has two entries.
	h := slices.Grow(c.entries.history, int(min(expected, reservedOpsMax)))
	free := h[len(h):cap(h)]
	for i := range free {
		free[i].Index = 0
	}
	c.entries.history = h

	if c.loadMeter.notify != nil {
		c.loadMeter.notify(true)
	}
}

// stopMeters ends the measurements of the main phase.
func (c *Runner) stopMeters(now time.Duration) {
	c.rate.stop(now)
	if c.options.OpenLoop && c.loadMeter.notify != nil {
		c.loadMeter.notify(false)
	}
}

// finalWorkers returns how many workers take part in the final phase. In an open-loop run that is two per node: its
// hundreds of clients would each read everything that was written, which takes longer than the load.
func (c *Runner) finalWorkers() int {
	if c.options.OpenLoop {
		return min(c.threads.workers, 2*len(c.cluster.Nodes))
	}
	return c.threads.workers
}

// load returns the measurements of a finished run, or nil if the run was not open-loop.
func (c *Runner) load() *Load {
	m := &c.loadMeter
	if !c.options.OpenLoop || c.rate.stopped <= c.rate.started {
		return nil
	}

	served := m.latencies.Count - m.unserved + m.early
	failed := m.unserved

	// Operations that were due before the cutoff but never started have waited at least until the cutoff.
	if behind := c.main.cutoff - c.main.next; behind > 0 && c.main.next >= 0 {
		const parts = 16
		each := int(behind.Seconds() * c.options.Rate / parts)
		for part := range time.Duration(parts) {
			m.latencies.AddN(behind*(part+1)/parts, each)
		}
		m.unserved += int64(each * parts)
	}

	return &Load{
		PerSecond:  float64(served) / (c.rate.stopped - c.rate.started).Seconds(),
		Unserved:   m.unserved,
		NotStarted: m.unserved - failed,
		Median:     m.latencies.Quantile(0.5),
		P99:        m.latencies.Quantile(0.99),
		Max:        m.latencies.Max,
		Start:      c.rate.started,
	}
}
