package history

import "eddy/internal/workloadkit/faults"

// Faults returns the faults that the nemesis's entries describe, each with its times, its nodes and a description.
func (h History) Faults() faults.List {
	var entries []faults.Entry
	for i := range h {
		if op := &h[i]; op.Process == Nemesis {
			entries = append(entries, faults.Entry{At: op.Time, F: op.F, Value: op.Value})
		}
	}
	return faults.Read(entries)
}
