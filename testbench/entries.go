package testbench

import (
	"encoding/json"

	"eddy/testbench/cluster"
	"eddy/workload/history"
)

// entries is the history of a run while it grows, and its counts.
type entries struct {
	clock    Clock
	recorder Recorder
	silence  *cluster.SilenceDetector // hears of the faults
	traffic  *traffic                 // counts the operations of each second
	work     *workBound               // grants an allowance for each operation
	history  history.History
	counts   opCounts
}

// record appends an entry to the history, with the current time.
func (e *entries) record(op history.Op) {
	op.Index, op.Time = len(e.history), e.clock.Now()
	e.history = append(e.history, op)
	e.counts.add(op)
	if op.Type == history.Invoke {
		e.traffic.at(op.Time).operations++
		e.work.current().Operation()
	}
	e.recorder.Op(op)
}

// recordNemesis records the invocation or the completion of an operation of the nemesis.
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
