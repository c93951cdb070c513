package testbench

import (
	"encoding/json"

	"eddy/internal/cluster"
	"eddy/workload/history"
)

// entries accumulates the history of a run and counts its operations by outcome.
type entries struct {
	clock    Clock
	recorder Recorder
	silence  *cluster.SilenceDetector // is notified of faults
	traffic  *traffic                 // counts the operations in each second
	work     *workBound               // allows more work for each operation
	history  history.History
	counts   opCounts
}

// record stamps op with its index and the current time, and appends it to the history.
func (e *entries) record(op history.Op) {
	op.Index = len(e.history)
	op.Time = e.clock.Now()
	e.history = append(e.history, op)

	e.counts.add(op)
	if op.Type == history.Invoke {
		e.traffic.at(op.Time).operations++
		e.work.current().Operation()
	}
	e.recorder.Op(op)
}

// recordNemesis records the invocation or completion of a nemesis operation.
func (e *entries) recordNemesis(f string, value json.RawMessage) {
	e.silence.FaultChanged(f, e.clock.Now())
	e.record(history.Op{Type: history.Info, Process: history.Nemesis, F: f, Value: value})
}

type opCounts struct {
	invoked, ok, failed, unknown int
}

func (n *opCounts) add(op history.Op) {
	if op.Process == history.Nemesis {
		return
	}
	switch op.Type {
	case history.Invoke:
		n.invoked++
	case history.OK:
		n.ok++
	case history.Fail:
		n.failed++
	case history.Info:
		n.unknown++
	}
}
