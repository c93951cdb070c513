package set

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/workloadkit/conclusion"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Summary reports how many values were added. A value that was never read may have been rejected, so it does not count.
func (s *Results) Summary() string {
	text := fmt.Sprintf("%s added, none lost", report.Plural(s.AttemptCount, "value", "values"))
	if s.NeverReadCount > 0 {
		text = fmt.Sprintf("%s of %s values added and read, none lost",
			report.Grouped(s.StableCount), report.Grouped(s.AttemptCount))
	}
	if s.ForgottenCount > 0 {
		text += fmt.Sprintf(", %s forgotten by killed nodes", report.Grouped(s.ForgottenCount))
	}
	return text
}

// TooFew reports whether there is no verdict because no value was added.
func (s *Results) TooFew() bool { return s.Valid == checker.Unknown && s.AttemptCount == 0 }

// Reason reports how many values were lost, or why the run proves nothing.
func (s *Results) Reason() string {
	switch {
	case s.LostCount > 0:
		return fmt.Sprintf("%s of %s values lost", report.Grouped(s.LostCount), report.Grouped(s.AttemptCount))
	case len(s.Error) > 0:
		return "the workload's checker failed"
	case s.Verdict() == checker.Invalid && s.Partial != nil:
		return s.Partial.text()
	case s.Valid == checker.Unknown && s.AttemptCount == 0:
		return conclusion.Draw("no value was added", conclusion.ProvesNothing)
	case s.Valid == checker.Unknown:
		fact := fmt.Sprintf("0 of %s values confirmed by a read", report.Grouped(s.AttemptCount))
		return conclusion.Draw(fact, conclusion.ProvesNothing)
	}
	return checker.DefaultReason(s.Valid)
}

// FailureKind distinguishes lost values from values that only some nodes have.
func (s *Results) FailureKind() string {
	if s.LostCount == 0 && s.Partial != nil {
		return "values not on every node"
	}
	return "values lost"
}

// StableLatency returns the quantiles of the time that values took to reach every node.
func (s *Results) StableLatency() *checker.Quantiles { return s.StableLatencies }

// ExcessLatency returns the quantiles of the delay beyond the minimum that partitions forced.
func (s *Results) ExcessLatency() *checker.Quantiles { return s.ExcessLatencies }

// WitnessTitle returns a heading and the number of values that were lost, or that only some nodes have.
func (s *Results) WitnessTitle() (string, int) {
	if s.LostCount == 0 && s.Partial != nil {
		return "Values not on every node", s.Partial.Count
	}
	return "Lost values", s.LostCount
}

// FailedValues returns the lost values.
func (s *Results) FailedValues() []json.RawMessage { return s.Lost }

// WriteFigures writes the number of values with each outcome, and their latencies.
func (s *Results) WriteFigures(p *report.Page) {
	verb := "added"
	if s.NeverReadCount > 0 {
		verb = "attempted"
	}
	p.Row("values", fmt.Sprintf("%s %s: %s stable, %s lost, %s never read", report.Grouped(s.AttemptCount), verb,
		report.Grouped(s.StableCount), report.Grouped(s.LostCount), report.Grouped(s.NeverReadCount)))
	if s.ForgottenCount > 0 {
		p.Row("forgotten", fmt.Sprintf("%s, known only to killed nodes (allowed by --kills-forget): %s",
			report.Plural(s.ForgottenCount, "value", "values"), examples(s.Forgotten)))
	}

	p.Quantiles("stable latency", s.StableLatencies)
	p.Quantiles("excess latency", s.ExcessLatencies)
	p.Quantiles("lost latency", s.LostLatencies)
}

// Warnings reports values that were never added, and values that one read returned more than once.
func (s *Results) Warnings(loc report.Locator) []string {
	var all []string
	if s.Unknown != nil {
		all = append(all, s.Unknown.text(loc))
	}
	if len(s.Repeated) > 0 {
		all = append(all, s.repeatedText())
	}
	return all
}

// Symptoms describes the values that reads returned although no client had added them, or returned more than once, for
// the report of a run that was stopped. The sentences have no final full stop.
func (s *Results) Symptoms(history.History) []string {
	var all []string
	if u := s.Unknown; u != nil {
		all = append(all, fmt.Sprintf("Reads had returned %s that no client had added, such as %s",
			report.Plural(u.Count, "value", "values"), report.Clip(string(u.Some[0]))))
	}
	if len(s.Repeated) > 0 {
		most := slices.MaxFunc(s.Repeated, func(a, b checker.Multiplicity) int { return a.Times - b.Times })
		all = append(all, fmt.Sprintf("One read had returned %s copies of the value %s", report.Grouped(most.Times),
			report.Clip(string(most.Value))))
	}
	return all
}

func (s *Results) repeatedText() string {
	const examplesMax = 3
	var examples []string
	for _, each := range s.Repeated[:min(examplesMax, len(s.Repeated))] {
		examples = append(examples, fmt.Sprintf("%s: %d times", report.Clip(string(each.Value)), each.Times))
	}
	if len(s.Repeated) > examplesMax {
		examples = append(examples, "...")
	}
	return fmt.Sprintf("A single read returned %s more than once (%s). Maelstrom ignores this.",
		report.Plural(len(s.Repeated), "value", "values"), strings.Join(examples, ", "))
}

// examples formats the first few values as a comma-separated list.
func examples(values []json.RawMessage) string {
	const examplesMax = 5
	var all []string
	for _, v := range values[:min(examplesMax, len(values))] {
		all = append(all, report.Clip(string(v)))
	}
	if len(values) > examplesMax {
		all = append(all, "...")
	}
	return strings.Join(all, ", ")
}

// WriteWitnesses writes a table of lost values.
func (s *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	var rows [][]string
	for _, w := range witnesses {
		rows = append(rows, []string{
			report.Clip(string(w.Value)),
			loc.Cell(w.Invoked),
			known(loc, w.Known),
			loc.Cell(w.LastSeen),
			loc.Cell(w.LastMissed),
		})
	}
	p.Table("    ", []string{"value", "added", "acknowledged", "last read with it", "later read without it"}, rows)
}

// known formats the time at which a value was acknowledged, or first read if that came earlier.
func known(loc report.Locator, e *checker.Event) string {
	switch {
	case e == nil:
		return "never"
	case e.F == "read":
		return loc.Seconds(e.Time) + " (read)"
	}
	return loc.Seconds(e.Time)
}
