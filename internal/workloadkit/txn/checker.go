package txn

import (
	"encoding/json"
	"slices"
	"strings"

	"eddy/internal/workloadkit/txn/analysis"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Results holds the anomalies in a history that the requested consistency models forbid. Package analysis defines them.
type Results struct {
	Valid        checker.Verdict `json:"valid?"`
	AnomalyTypes []string        `json:"anomaly-types,omitzero"` // sorted names of the anomalies
	Anomalies    json.RawMessage `json:"anomalies,omitzero"`     // up to checker.WitnessesMax findings per type

	// Not lists the weakest consistency models that the anomalies violate, and AlsoNot lists the stronger ones.
	Not       []string `json:"not,omitempty"`
	AlsoNot   []string `json:"also-not,omitempty"`
	requested []string // the requested models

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

	// Overlooked lists the forbidden anomalies that Elle does not find, if they fail the run although Valid does not.
	Overlooked []string `json:"overlooked,omitempty"`

	// unwritten describes a read of a value that no transaction wrote. It is set only if the models allow such reads.
	unwritten string
	// strictFindings are findings that Maelstrom does not check.
	strictFindings []string

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`
}

// Verdict returns Invalid if there is a forbidden anomaly or, in a strict check, a problem with the final reads.
func (t *Results) Verdict() checker.Verdict {
	if len(t.Overlooked) > 0 {
		return checker.Invalid
	}
	return t.Valid
}

// MaelstromsVerdict returns the verdict without what Maelstrom overlooks, unless the check was strict.
func (t *Results) MaelstromsVerdict() checker.Verdict { return t.Valid }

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
	recovered := checker.Beside(func() []checker.Witness {
		return slices.Concat(t.converge(finals), t.lost(h, finals))
	})
	found, err := analysis.Check(h, pairs, data, models, options.Strict)
	witnesses := recovered()
	if err != nil {
		return nil, nil, err
	}

	t.NoReads = !slices.ContainsFunc(h, hasRead)
	if err := t.setAnomalies(found, models); err != nil {
		return nil, nil, err
	}
	t.setFindings(found, options)

	// List first the witnesses that determine the verdict.
	anomalies := anomalyWitnesses(found, slices.Concat(found.Forbidden, t.Overlooked))
	if options.Strict {
		return t, append(witnesses, anomalies...), nil
	}
	return t, append(anomalies, witnesses...), nil
}

// setAnomalies records the anomalies that the models forbid, and the verdict that follows from them and from t.NoReads.
func (t *Results) setAnomalies(found *analysis.Analysis, models []string) (err error) {
	types := slices.Clone(found.Forbidden)
	if len(found.Undecided) > 0 {
		types = append(types, undecidedAnomaly)
	}
	if found.Unrelated {
		types = append(types, unrelatedAnomaly)
	}

	t.Valid = checker.VerdictOf(len(found.Forbidden) == 0)
	if t.Valid == checker.Valid && (len(types) > 0 || t.NoReads) {
		t.Valid = checker.Unknown
	}
	if len(types) == 0 {
		return nil
	}

	slices.Sort(types)
	t.AnomalyTypes = types
	t.Not = found.Not
	t.AlsoNot = found.AlsoNot
	t.requested = models
	t.Anomalies, err = json.Marshal(byType(found))
	return err
}

// setFindings records what Maelstrom does not check. It lists as findings whatever does not determine the verdict.
func (t *Results) setFindings(found *analysis.Analysis, options checker.Options) {
	if !slices.Contains(slices.Concat(found.Forbidden, found.StrictOnly), "unwritten-read") {
		t.unwritten = reasonOf(found, "unwritten-read")
	}

	afterRecovery := t.afterRecovery()
	if options.Strict {
		if len(afterRecovery) > 0 {
			t.Valid = checker.Invalid
		}
		return
	}

	if options.Lenient || t.Valid == checker.Invalid {
		for _, kind := range found.StrictOnly {
			t.strictFindings = append(t.strictFindings, kind+": "+reasonOf(found, kind))
		}
	} else {
		t.Overlooked = found.StrictOnly
	}
	t.strictFindings = append(t.strictFindings, afterRecovery...)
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

// anomalyWitnesses returns the first finding of each of the given kinds.
func anomalyWitnesses(found *analysis.Analysis, kinds []string) []checker.Witness {
	var all []checker.Witness
	listed := map[string]bool{}
	for _, f := range found.Findings {
		if !listed[f.Kind] && slices.Contains(kinds, f.Kind) {
			listed[f.Kind] = true
			all = append(all, witnessOf(f))
		}
	}
	return all
}

// witnessOf converts a finding to a witness.
func witnessOf(f analysis.Finding) checker.Witness {
	w := checker.Witness{Kind: f.Kind, Because: f.Because, Keys: f.Keys, Elements: f.Elements}
	for _, t := range f.Transactions {
		w.Events = append(w.Events, checker.Event{
			Index:    t.Index,
			Process:  t.Process,
			Time:     t.Began,
			F:        "txn",
			Did:      string(t.Value),
			Answered: t.Ended,
		})
	}

	if m := f.Missed; m != nil {
		missed := checker.Missed{Key: m.Key, Value: m.Value, Writer: &w.Events[m.Writer], Reader: &w.Events[m.Reader]}
		w.Missed = []checker.Missed{missed}
	}
	return w
}
