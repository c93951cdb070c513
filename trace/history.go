package trace

import (
	"bytes"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/history"
)

// Ops returns the run's history, or nil if it has none.
func (r *Run) Ops() (history.History, error) {
	if r.History == "" {
		return nil, nil
	}
	return history.ReadFile(r.History)
}

// OpsSharing is like [Run.Ops], but stores large read results in [history.Op.List], where they share common prefixes.
// This takes much less memory for a long run.
func (r *Run) OpsSharing() (history.History, error) {
	if r.History == "" {
		return nil, nil
	}
	h, _, err := history.ReadFileSharing(r.History)
	return h, err
}

// Faults returns the history entries of the nemesis, which injects faults.
func (r *Run) Faults() (history.History, error) {
	if r.History == "" {
		return nil, nil
	}

	var some []byte // the lines that mention the nemesis, which are a small part of the history
	err := r.eachLine(r.History, func(line []byte, _ bool) error {
		if bytes.Contains(line, []byte(`"nemesis"`)) {
			some = append(some, line...)
			some = append(some, '\n')
		}
		return nil
	})
	if err != nil || len(some) == 0 {
		return nil, err
	}

	h, err := history.Read(bytes.NewReader(some), r.History)
	return slices.DeleteFunc(h, func(op history.Op) bool { return op.Process != history.Nemesis }), err
}

// faultsNode is the name under which the exports show faults, in the place of a node's name.
const faultsNode = "faults"

// exportedFaults returns the faults in a filter's interval. One that never ended lasts until the given end. A damaged
// history has no faults, so that the records can still be exported.
func (r *Run) exportedFaults(f Filter, end time.Duration) faults.List {
	ops, _ := r.Faults()
	all := ops.Faults()
	if f.Between {
		all = all.During(f.From, f.To)
	}

	for i := range all {
		if all[i].Until == faults.Forever {
			all[i].Until = max(all[i].From, end)
		}
	}
	return all
}

// CountOps counts the operations that clients invoked.
func (r *Run) CountOps() (n int64, known bool, err error) {
	if r.History == "" {
		return 0, false, nil
	}

	err = r.eachLine(r.History, func(line []byte, _ bool) error {
		if string(jsontext.Field(line, "type")) == `"invoke"` {
			n++
		}
		return nil
	})
	return n, true, err
}
