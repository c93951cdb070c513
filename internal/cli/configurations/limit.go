package configurations

import (
	"fmt"
	"time"

	"eddy/testbench"
)

// Thresholds for naming the limit of a run. A goroutine that is the limit may still be idle at times, because a limited
// number of clients sends requests in bursts.
const (
	loaded     = 0.5  // utilisation above which the busiest goroutine is the limit
	overloaded = 0.9  // utilisation above which a goroutine is the limit, even if the machine has no CPU time left
	saturated  = 0.7  // utilisation above which the machine's CPU time, or else the load generator, is the limit
	disturbed  = 0.25 // share of the machine's CPU time above which other processes are the limit
)

// nodePart is a goroutine of a node: an actor of the service, the stdin reader or the stdout writer.
type nodePart struct {
	name string
	busy float64 // its utilisation, from 0 to 1
}

const writerName = "stdout writer"

// busiestPart returns the part of the nodes that was busy for the largest share of the time.
func busiestPart(a *testbench.Actors) nodePart {
	switch {
	case a.ReaderBusy > a.BusyShare:
		return nodePart{"stdin reader", a.ReaderBusy}
	case a.Hottest == "stdout":
		return nodePart{writerName, a.BusyShare}
	}
	return nodePart{"actor " + a.Hottest, a.BusyShare}
}

// String says that the share was measured in overload, because the table above the note has the share at the capacity.
// It is brief, because a note that does not fit on a line loses its last clause.
func (p nodePart) String() string {
	return fmt.Sprintf("the node's %s, which was busy %.0f %% in overload", p.name, 100*p.busy)
}

// limitOf describes what has limited a run that broke the latency bound. generator reports whether that was the load
// generator or the machine, and not the nodes.
func limitOf(run *testbench.Run, bound time.Duration) (limit string, generator bool) {
	a := &run.Actors
	l := run.Load
	if l == nil {
		return "the load generator, which cannot generate a higher rate", true
	}

	part := busiestPart(a)
	busiest := part.busy >= loaded && part.busy > l.GeneratorBusy
	used := l.GeneratorCPU + l.NodesCPU
	late := max(run.Late.P99, run.Delivery.P99)
	generatorLeads := l.GeneratorBusy >= loaded && l.GeneratorCPU >= l.NodesCPU

	generatorBusy := fmt.Sprintf("the load generator, which was busy %.0f %% of the time", 100*l.GeneratorBusy)
	generatorLate := fmt.Sprintf("the load generator, which was up to %v late because the machine was busy",
		late.Round(time.Millisecond))
	generatorCPU := fmt.Sprintf("used %.0f %% of the machine's CPU time, while the nodes used %.0f %%",
		100*l.GeneratorCPU, 100*l.NodesCPU)

	switch {
	case a.Refused > 0 && l.Unserved > l.NotStarted: // Rejections that fail no request are an effect of the overload.
		return fmt.Sprintf("full mailboxes, which rejected %d messages, most often at %s",
			a.Refused, a.Rejecting), false
	case busiest && part.busy >= overloaded && part.name != writerName:
		return part.String(), false
	case l.OtherCPU > disturbed: // They also make every goroutine look busier than it is.
		return fmt.Sprintf("other processes, which used %.0f %% of the CPU time", 100*l.OtherCPU), true
	case late >= bound: // That alone breaks the bound.
		return generatorLate, true
	case busiest && part.name == writerName && l.GeneratorCPU > l.NodesCPU:
		// The writer's busy time includes waiting for the pipe. Of its two ends, the slower one does more work.
		return "the load generator, which read the replies too slowly; it " + generatorCPU, true
	case busiest:
		return part.String(), false
	case l.GeneratorBusy >= overloaded:
		return generatorBusy, true
	case used >= saturated && l.GeneratorCPU > l.NodesCPU:
		return "the load generator, which " + generatorCPU, true
	case used >= saturated:
		limit = "the nodes' CPU time"
		if a.Hottest != "" {
			limit += " (busiest: " + part.name + ")"
		}
		return fmt.Sprintf("%s, which was %.0f %% of the machine's; the load generator used %.0f %%",
			limit, 100*l.NodesCPU, 100*l.GeneratorCPU), false
	case l.GeneratorBusy >= saturated || generatorLeads:
		return generatorBusy, true
	case late > bound/2:
		return generatorLate, true
	case a.Hottest == "":
		return "unknown, because the nodes log no metrics", false
	}
	return "no single part; the busiest was " + part.String(), false
}
