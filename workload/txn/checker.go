package txn

import (
	"encoding/json"
	"slices"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/txn/analysis"
)

// Results holds the anomalies in a history that the requested consistency models forbid. Package analysis defines them.
type Results struct {
	Valid        checker.Verdict `json:"valid?"`
	AnomalyTypes []string        `json:"anomaly-types,omitzero"` // sorted names of the anomalies
	Anomalies    json.RawMessage `json:"anomalies,omitzero"`     // up to checker.WitnessesMax findings per type

	// Not lists the weakest consistency models that the anomalies violate, and AlsoNot lists the stronger ones.
	Not     []string `json:"not,omitempty"`
	AlsoNot []string `json:"also-not,omitempty"`
	asked   []string // the requested models

	// Diverged lists, in sorted order, the keys for which the final reads returned different values on different
	// nodes. Maelstrom does not check this.
	Diverged      []Divergence `json:"diverged,omitempty"` // at most checker.WitnessesMax keys
	DivergedCount int          `json:"diverged-count,omitempty"`
	// ConvergedKeys counts the keys on which all final reads agree. It is nil if there were no final reads.
	ConvergedKeys *int `json:"converged-keys,omitempty"`

	// Unreadable counts the final reads that failed.
	Unreadable int `json:"unreadable,omitempty"`

	// LostWrites counts the keys whose final value is one that an acknowledged transaction had overwritten. Maelstrom
	// does not check this.
	LostWrites int `json:"lost-writes,omitempty"`

	// NoReads is set if no transaction with a read succeeded before the final reads. Maelstrom accepts such a run.
	NoReads bool `json:"no-reads,omitempty"`

	// unwritten describes a read of a value that no transaction wrote. It is set only if the models allow such reads.
	unwritten string
	// strictFindings are findings that Maelstrom does not check.
	strictFindings []string

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`
}

// Verdict returns Invalid if there is a forbidden anomaly or, in a strict check, a problem with the final reads.
func (t *Results) Verdict() checker.Verdict { return t.Valid }

// These are the names that Maelstrom reports as anomalies when a check is inconclusive.
const (
	unrelatedAnomaly = "empty-transaction-graph"
	undecidedAnomaly = "cycle-search-timeout"
)

// Check checks a history of transactions on the given kind of data against the consistency models in options. It also
// compares the final reads, if there are any.
func Check(h history.History, data analysis.Data, options checker.Options) (*Results, []checker.Witness, error) {
	models, err := analysis.ParseModels(options.ConsistencyModels)
	if err != nil {
		return nil, nil, err
	}
	h, finals := checker.SplitFinals(h)
	finals = withoutRedundantRejections(finals, options.NodeOf)
	if options.Unfinished { // The final reads can be checked only if all of them were performed.
		finals = nil
	}
	pairs, err := h.Pair()
	if err != nil {
		return nil, nil, err
	}
	t := &Results{}
	recovered := checker.Beside(func() []checker.Witness { return slices.Concat(t.converge(finals), t.lost(h, finals)) })
	found, err := analysis.Check(h, pairs, data, models, options.Strict)
	witnesses := recovered()
	if err != nil {
		return nil, nil, err
	}
	t.Valid = checker.VerdictOf(len(found.Forbidden) == 0)
	t.AnomalyTypes = slices.Clone(found.Forbidden)
	if len(found.Undecided) > 0 {
		t.AnomalyTypes = append(t.AnomalyTypes, undecidedAnomaly)
	}
	if found.Unrelated {
		t.AnomalyTypes = append(t.AnomalyTypes, unrelatedAnomaly)
	}
	t.NoReads = !slices.ContainsFunc(h, hasRead)
	if t.Valid == checker.Valid && (len(t.AnomalyTypes) > 0 || t.NoReads) {
		t.Valid = checker.Unknown
	}
	if len(t.AnomalyTypes) == 0 {
		t.AnomalyTypes = nil
	} else {
		slices.Sort(t.AnomalyTypes)
		t.Not, t.AlsoNot, t.asked = found.Not, found.AlsoNot, models
		if t.Anomalies, err = json.Marshal(byType(found)); err != nil {
			return nil, nil, err
		}
	}
	if !slices.Contains(slices.Concat(found.Forbidden, found.StrictOnly), "unwritten-read") {
		t.unwritten = reasonOf(found, "unwritten-read")
	}
	for _, kind := range found.StrictOnly {
		t.strictFindings = append(t.strictFindings, kind+": "+reasonOf(found, kind))
	}
	if options.Strict {
		witnesses = append(witnesses, anomalyWitnesses(found)...)
	} else {
		witnesses = append(anomalyWitnesses(found), witnesses...) // list first the witnesses that determine the verdict
	}
	if after := t.afterRecovery(); len(after) > 0 {
		t.strictFindings = append(t.strictFindings, after...)
		if options.Strict {
			t.Valid = checker.Invalid
		}
	}
	if options.Strict {
		t.strictFindings = nil
	}
	return t, witnesses, nil
}

// hasRead reports whether op is the successful completion of a transaction with a read.
func hasRead(op history.Op) (found bool) {
	if op.Type == history.OK && op.Process != history.Nemesis {
		eachMop(op.Value, func(f, _, _ json.RawMessage) { found = found || isRead(f) })
	}
	return found
}

// reasonOf returns the explanation of the first finding of a kind, or "" if there is none.
func reasonOf(found *analysis.Analysis, kind string) string {
	for _, f := range found.Findings {
		if f.Kind == kind {
			return strings.Join(f.Because, "; ")
		}
	}
	return ""
}

// byType groups the forbidden findings by anomaly type, in the layout of Maelstrom's results.
func byType(found *analysis.Analysis) map[string]any {
	all := map[string]any{}
	if len(found.Undecided) > 0 {
		all[undecidedAnomaly] = found.Undecided
	}
	if found.Unrelated {
		all[unrelatedAnomaly] = true
	}
	for _, kind := range found.Forbidden {
		var some []analysis.Finding
		for _, f := range found.Findings {
			if f.Kind == kind && len(some) < checker.WitnessesMax {
				some = append(some, f)
			}
		}
		all[kind] = some
	}
	return all
}

// anomalyWitnesses returns the first finding of each forbidden type.
func anomalyWitnesses(found *analysis.Analysis) []checker.Witness {
	var all []checker.Witness
	told := map[string]bool{}
	for _, f := range found.Findings {
		if told[f.Kind] || !slices.Contains(found.Forbidden, f.Kind) {
			continue
		}
		told[f.Kind] = true
		w := checker.Witness{Kind: f.Kind, Because: f.Because, Keys: f.Keys, Elements: f.Elements}
		for _, t := range f.Transactions {
			w.Events = append(w.Events, checker.Event{
				Index: t.Index, Process: t.Process, Time: t.Began, F: "txn", Did: string(t.Value), Answered: t.Ended,
			})
		}
		if m := f.Missed; m != nil {
			w.Missed = []checker.Missed{{Key: m.Key, Value: m.Value, Writer: &w.Events[m.Writer], Reader: &w.Events[m.Reader]}}
		}
		all = append(all, w)
	}
	return all
}
