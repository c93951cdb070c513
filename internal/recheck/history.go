package recheck

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"eddy/internal/stored/jepsenstore"
	"eddy/trace"
	"eddy/workload/history"
)

// loadedHistory is the history of a run, as far as it can be read.
type loadedHistory struct {
	ops      history.History
	warnings []string // the assumptions that were needed to read it
	isCut    bool     // later operations may be missing
	err      error

	malformed []malformedReply // the replies that the errors of a test of Maelstrom quote
}

// Faults returns the operations of the nemesis.
func (r *Checker) Faults() (history.History, error) {
	if filepath.Base(r.HistoryFile) == trace.HistoryFile { // This is much faster than decoding the whole history.
		return (&trace.Run{History: r.HistoryFile}).Faults()
	}

	h := r.readHistory()
	isClients := func(op history.Op) bool { return op.Process != history.Nemesis }
	return slices.DeleteFunc(slices.Clone(h.ops), isClients), h.err
}

// readHistory returns the history of the run.
func (r *Checker) readHistory() *loadedHistory {
	if r.history != nil {
		return r.history
	}

	h := new(loadedHistory)
	switch {
	case r.HistoryFile == "" && r.test != nil && r.test.Stage() != jepsenstore.Checked:
		h.ops, h.err = r.test.LoggedHistory()
		h.isCut = true
		state := "Maelstrom did not finish"
		if r.isRunning() {
			state = "Maelstrom is still running"
		}
		h.warnings = []string{state + ", so the operations are from its log, with times in whole milliseconds, " +
			"and the messages are missing. " + pendingClause(h.ops) + ", so values may appear to be lost."}
	case r.HistoryFile == "":
		h.err = fmt.Errorf("%s has no history: expected history.jsonl, history.edn or history.txt", r.Dir)
	case r.wholeLists:
		h.ops, h.warnings, h.err = history.ReadFileAssuming(r.HistoryFile)
	default:
		h.ops, h.warnings, h.err = history.ReadFileSharing(r.HistoryFile)
	}

	if cut, ok := errors.AsType[*history.TruncatedError](h.err); ok && cut.Last && len(h.ops) > 0 {
		// A full disk or a kill truncated the file. The earlier lines are intact, but later operations may be missing.
		h.warnings = append(h.warnings,
			"The last line of the history is truncated, so the run is treated as interrupted at that point.")
		h.isCut = true
		h.err = nil
	}

	r.asEddyRecords(h)
	r.history = h
	return h
}

// pendingClause says what is missing from the history of an unfinished test.
func pendingClause(h history.History) string {
	open := 0
	for i := range h {
		switch {
		case h[i].Process == history.Nemesis:
		case h[i].Type == history.Invoke:
			open++
		default:
			open--
		}
	}

	if open > 0 {
		return "Some operations were still pending"
	}
	return "Later operations are missing"
}

// asEddyRecords gives the operations of a test of Maelstrom the errors and outcomes that Eddy's clients would record.
func (r *Checker) asEddyRecords(h *loadedHistory) {
	w, err := r.Options.Workloads.Named(r.Options.Workload)
	if err != nil || r.test == nil || r.Meta.Engine != Engine {
		return
	}
	h.malformed = rewordErrors(w, h.ops)
	h.ops = w.MarkAltered(h.ops)
}
