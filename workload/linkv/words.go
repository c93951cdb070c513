package linkv

import (
	"fmt"

	"eddy/workload/checker"
	"eddy/workload/report"
)

// WriteFigures writes [Results.AnsweredFraction].
func (l *Results) WriteFigures(p *report.Page) {
	if l.AnsweredFraction != nil {
		p.Row("answered", report.Percent(*l.AnsweredFraction)+", including failed preconditions")
	}
}

// Summary reports the number of keys checked.
func (l *Results) Summary() string {
	return fmt.Sprintf("linearizable, %s", report.Plural(len(l.Results), "key", "keys"))
}

// Warnings returns a warning if the history has no keys and was checked as a single register.
func (l *Results) Warnings(report.Locator) []string {
	if !l.single {
		return nil
	}
	return []string{"The operations name no keys, so they are checked as operations on a single register."}
}

// FailureKind returns a constant, because this workload has only one kind of failure.
func (l *Results) FailureKind() string { return "not linearizable" }

// WitnessTitle returns a heading and the number of keys that are not linearizable.
func (l *Results) WitnessTitle() (string, int) {
	return "Replies that no linearization explains", len(l.Failures)
}

// WriteWitnesses writes, for each failing key, the end of a valid partial linearization, followed by the first reply
// that cannot be linearized.
func (l *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		if !l.single {
			p.Line("    " + report.Clip("key "+string(w.Value)))
		}

		var rows [][]string
		for i, e := range w.Events {
			completed := "-"
			if e.Answered > 0 {
				completed = loc.Seconds(e.Answered)
			}
			value := report.Clip(e.Then)
			if i == len(w.Events)-1 {
				value = "impossible in any order"
			}
			rows = append(rows, []string{report.Clip(e.Did), loc.Cell(&e), completed, value})
		}
		p.Table("      ", []string{"operation", "invoked", "completed", "value afterwards"}, rows)
	}
}

// Reason reports how many keys are not linearizable, have vanished, or could not be decided.
func (l *Results) Reason() string {
	if l.Overlooked != "" {
		return l.Overlooked
	}

	count := map[checker.Verdict]int{}
	for _, r := range l.Results {
		count[r.Valid]++
	}

	keys := report.Grouped(len(l.Results))
	if count[checker.Invalid] == 0 {
		return fmt.Sprintf("%s of %s keys undecided: the search reached its memory limit "+
			"(raise it with eddy check --search-memory)", report.Grouped(count[checker.Unknown]), keys)
	}
	return fmt.Sprintf("%s of %s keys not linearizable", report.Grouped(count[checker.Invalid]), keys)
}
