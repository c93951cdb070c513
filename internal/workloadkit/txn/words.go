package txn

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/workloadkit/conclusion"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Summary lists the checks that passed.
func (t *Results) Summary() string {
	text := "no anomaly that the consistency models forbid"
	if t.ConvergedKeys != nil && t.DivergedCount+t.Unreadable == 0 {
		text += fmt.Sprintf("; all nodes agree on %s after recovery", report.Plural(*t.ConvergedKeys, "key", "keys"))
	}
	return text
}

// TooFew reports whether there is no verdict because no transaction depends on another, or none has read anything.
func (t *Results) TooFew() bool {
	if len(t.AnomalyTypes) == 0 {
		return t.NoReads
	}
	return slices.Equal(t.AnomalyTypes, []string{unrelatedAnomaly})
}

// Reason names the anomalies and the models that they violate, and counts the keys that did not converge.
func (t *Results) Reason() string {
	if len(t.Overlooked) > 0 {
		return strings.Join(t.Overlooked, ", ") + ", which the consistency models forbid"
	}

	var all []string
	switch {
	case t.NoReads && len(t.AnomalyTypes) == 0:
		all = append(all, conclusion.Draw("no transaction with a read succeeded", conclusion.ProvesNothing))
	case t.TooFew():
		all = append(all, conclusion.Draw("no transaction depends on another", conclusion.ProvesNothing))
	case len(t.AnomalyTypes) > 0:
		all = append(all, t.describeAnomalies())
	}
	if len(t.strictFindings) == 0 {
		all = append(all, t.afterRecovery()...)
	}

	if len(all) == 0 {
		return checker.DefaultReason(t.Valid)
	}
	return strings.Join(all, "; ")
}

// describeAnomalies names the anomalies, the weakest models that they violate, and the requested models that are
// stronger than those.
func (t *Results) describeAnomalies() string {
	text := strings.Join(t.AnomalyTypes, ", ")
	if len(t.Not) == 0 {
		return text
	}
	text += ": violates " + strings.Join(t.Not, ", ")

	stronger := slices.DeleteFunc(slices.Clone(t.requested), func(model string) bool {
		return !slices.Contains(t.AlsoNot, model)
	})
	if len(stronger) > 0 {
		text += ", and so " + strings.Join(stronger, " and ")
	}
	return text
}

// afterRecovery describes any problems with the final reads.
func (t *Results) afterRecovery() (all []string) {
	switch {
	case t.DivergedCount > 0:
		keys := report.Plural(t.DivergedCount, "key", "keys")
		all = append(all, fmt.Sprintf("nodes disagree on %s after recovery", keys))
	case t.Unreadable > 0:
		all = append(all, fmt.Sprintf("%s failed after recovery", report.Plural(t.Unreadable, "read", "reads")))
	}
	if t.LostWrites > 0 {
		all = append(all, fmt.Sprintf("%s an overwritten value after recovery, so a write was lost or is not returned",
			report.Plural(t.LostWrites, "key has", "keys have")))
	}
	return all
}

// StrictFindings returns the anomalies and the problems with the final reads that do not determine the verdict.
func (t *Results) StrictFindings() []string { return t.strictFindings }

// mopsRunesMax limits the number of runes shown for a transaction.
const mopsRunesMax = 240

// FailureKind returns the names of the anomalies or, if there are none, the kind of problem with the final reads.
func (t *Results) FailureKind() string {
	switch {
	case len(t.Overlooked) > 0:
		return strings.Join(t.Overlooked, ", ")
	case len(t.AnomalyTypes) > 0:
		return strings.Join(t.AnomalyTypes, ", ")
	case t.DivergedCount+t.Unreadable == 0:
		return lostWrite
	}
	return "nodes disagree after recovery"
}

// WitnessTitle returns a heading but no count, because the report shows only one witness for each kind of anomaly.
func (t *Results) WitnessTitle() (string, int) {
	return "Anomalies (the shortest example of each kind)", 0
}

// WriteWitnesses writes the transactions and the explanation of each anomaly.
func (t *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		writeWitness(p, loc, w)
	}
}

func writeWitness(p *report.Page, loc report.Locator, w checker.Witness) {
	switch w.Kind {
	case checker.Diverged:
		var shown []string
		for _, e := range w.Events {
			shown = append(shown, fmt.Sprintf("%s on %s [%d]", report.Clip(e.Did), loc.Node(&e), e.Index))
		}
		text := fmt.Sprintf("key %s after recovery: %s", report.Clip(string(w.Value)), strings.Join(shown, ", "))
		p.Paragraph(p.Bad("diverged")+": ", "diverged: ", text, "    ")
	case lostWrite:
		text := fmt.Sprintf("%s [%d]", w.Note, w.Events[0].Index)
		p.Paragraph(p.Bad("lost write")+": ", "lost write: ", text, "    ")
	case checker.Unreadable:
		text := fmt.Sprintf("%s failed after recovery, the last by %s with %s",
			report.Plural(w.Count, "read", "reads"), loc.Operation(w.Known), report.Clip(string(w.Got)))
		p.Paragraph(p.Bad("unreadable")+": ", "unreadable: ", text, "    ")
	default:
		writeAnomaly(p, loc, w)
	}
}

// writeAnomaly writes a table of the transactions of an anomaly, followed by its explanation.
func writeAnomaly(p *report.Page, loc report.Locator, w checker.Witness) {
	var rows [][]string
	for i, e := range w.Events {
		rows = append(rows, []string{
			fmt.Sprintf("T%d", i+1),
			fmt.Sprintf("[%d]", e.Index),
			loc.Node(&e),
			fmt.Sprintf("%s to %s", loc.Seconds(e.Time), loc.Seconds(e.Answered)),
			report.ClipRunes(e.Did, mopsRunesMax),
		})
	}

	p.Line("    " + p.Bad(w.Kind))
	p.Table("      ", nil, rows)
	for _, because := range w.Because {
		p.Paragraph("", "", because, "      ")
	}
}

// Warnings reports a read of a value that no transaction wrote, if the models allow it.
func (t *Results) Warnings(report.Locator) []string {
	if t.unwritten == "" {
		return nil
	}
	return []string{t.unwritten +
		". The requested consistency models allow this; read-committed and stronger models forbid it."}
}
