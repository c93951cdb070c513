package top

import (
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/logformat/overload"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// The queue in which a node's input waits for admission is shown as the actor stdin, if anything has waited there.

// withInput returns a metrics line in which the input is one of the actors.
func withInput(line *trace.MetricsLine) *trace.MetricsLine {
	if in := line.Input; in != (trace.InputMetrics{}) {
		line.Actors = append(line.Actors, actor.Metrics{
			Path:     trace.Stdin,
			Busy:     line.ReaderBusy,
			Rejected: in.Rejected,
			Depth:    in.Waiting,
			Deepest:  in.Waiting,
			WaitP99:  in.WaitMax,
			WaitMax:  in.WaitMax,
		})
	}
	return line
}

// waitSecondsMax limits the seconds over which the wait of one record is spread, in case the record is corrupt.
const waitSecondsMax = 600

// addInput counts a record of stdin, which a node writes when a message leaves the queue.
func (n *nodeHistory) addInput(e *trace.Record, second int) {
	if e.Kind != trace.Receive || e.Waited <= 0 {
		return
	}
	c := n.counting(second, trace.Stdin)
	c.waits.Add(e.Waited)

	last := int(e.At / time.Second)
	first := max(int((e.At-e.Waited)/time.Second), last-waitSecondsMax, 0)
	for end := first + 1; end <= last; end++ {
		n.waiting[end]++
	}
}

// addRejection counts a record of stdout if it is the rejection of a request.
func (n *nodeHistory) addRejection(e *trace.Record, second int) {
	if e.Type != "error" || !wire.IsClient(e.Dest) {
		return
	}
	if cause, rejected := overload.FindRejection(e.BodyText()); rejected {
		c := n.counting(second, trace.Stdin)
		c.Rejected++
		c.reason = cause.String()
	}
}

// fillDepth sets the depth of stdin at the given time, or over the whole run, if the metrics come from records. Those
// reveal that a message was waiting only after the line of that second has been made.
func (n *nodeHistory) fillDepth(a *trace.ActorMetrics, at time.Duration, load *model.Period) {
	switch {
	case n.logged || a.Path != trace.Stdin:
	case at == WholeRun:
		for second, waiting := range n.waiting {
			if load == nil || load.Holds(time.Duration(second)*time.Second) {
				a.Deepest = max(a.Deepest, waiting)
			}
		}
	default:
		a.Depth = n.waiting[int(at/time.Second)]
		a.Deepest = a.Depth
	}
}
