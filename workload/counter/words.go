package counter

import (
	"fmt"

	"eddy/internal/workloadkit/conclusion"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// WriteFigures writes the staleness of the reads, and describes the stalest one.
func (c *Results) WriteFigures(p *report.Page) {
	p.Quantiles("staleness", c.ReadStaleness)
	if c.ReadStaleness != nil {
		p.Row("", "These are lower bounds: a sum does not show which adds it is missing.")
	}
	if c.StalestRead != nil {
		c.StalestRead.write(p)
	}
}

// Summary reports the number of final reads and the expected sums.
func (c *Results) Summary() string {
	reads := report.Plural(len(c.FinalReads), "final read", "final reads")
	return fmt.Sprintf("%s correct, expected %s", reads, c.Expected())
}

// onlyZero describes a run with [Results.Unchanged].
const onlyZero = "no add other than 0 succeeded"

// StrictFindings implements [checker.StrictReporter].
func (c *Results) StrictFindings() []string {
	if !c.excused {
		return nil
	}
	return []string{conclusion.Draw(onlyZero, conclusion.ProvesNothing)}
}

// Reason reports how many final reads were wrong, or why they prove nothing.
func (c *Results) Reason() string {
	switch {
	case len(c.Errors) > 0:
		reads := report.Plural(len(c.FinalReads), "final read", "final reads")
		return fmt.Sprintf("%d of %s wrong: expected %s", len(c.Errors), reads, c.Expected())
	case c.Unchanged:
		return conclusion.Draw(onlyZero, conclusion.ProvesNothing)
	case c.unmarked:
		return conclusion.Draw("no read is marked as final (:final? true)", conclusion.ProvesNothing)
	case len(c.FinalReads) == 0 && len(c.Error) == 0:
		return conclusion.Draw("no final read succeeded", conclusion.ProvesNothing)
	}
	return checker.DefaultReason(c.Valid)
}

// FailureKind returns a constant, because this workload has only one kind of failure.
func (c *Results) FailureKind() string { return "wrong sums" }

// WitnessTitle returns a heading but no count, because the witnesses also include the adds.
func (c *Results) WitnessTitle() (string, int) { return "Wrong reads, and what each process added", 0 }

// WriteWitnesses writes one paragraph for each wrong read, for each process's sum of adds, and for each add with an
// unknown outcome.
func (c *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		p.Paragraph("", "", story(loc, w), "    ")
	}
}

// story describes a witness in one sentence.
func story(loc report.Locator, w checker.Witness) string {
	value := report.Clip(string(w.Value))
	switch w.Kind {
	case checker.WrongSum:
		return fmt.Sprintf("%s read by %s: %s", value, loc.Operation(w.Known), w.Note)
	case checker.AddsOf:
		return fmt.Sprintf("%s is the sum of %s acknowledged to %s, the last at %s",
			value, report.Plural(w.Count, "add", "adds"), loc.Operation(&w.Events[0]), loc.Time(&w.Events[1]))
	}
	return fmt.Sprintf("%s may or may not have been added by %s", value, loc.Operation(w.Known))
}
