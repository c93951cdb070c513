package lock

import (
	"fmt"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/report"
)

// Summary reports how often locks were acquired.
func (r *Results) Summary() string {
	return "locks acquired " + report.Plural(r.GrantCount, "time", "times") + ", one holder at a time"
}

// Reason lists the anomalies with their counts.
func (r *Results) Reason() string {
	anomalies := []struct {
		count     int
		one, many string
	}{
		{r.OverlapCount, "lease overlaps another", "leases overlap others"},
		{r.RepeatCount, "token granted twice", "tokens granted twice"},
		{r.OrderCount, "token out of order", "tokens out of order"},
		{r.StaleCount, "stale token accepted", "stale tokens accepted"},
		{len(r.Stuck), "lock could not be acquired after recovery", "locks could not be acquired after recovery"},
	}

	var parts []string
	for _, a := range anomalies {
		if a.count > 0 {
			parts = append(parts, report.Plural(a.count, a.one, a.many))
		}
	}
	if len(parts) == 0 {
		return checker.DefaultReason(r.Valid)
	}
	return strings.Join(parts, "; ")
}

// FailureKind names the most serious kind of anomaly that was found.
func (r *Results) FailureKind() string {
	switch {
	case r.OverlapCount > 0:
		return "a lock with two holders"
	case r.RepeatCount+r.OrderCount > 0:
		return "tokens that do not increase"
	case r.StaleCount > 0:
		return "a stale token accepted"
	}
	return "a lock that cannot be acquired"
}

// WitnessTitle returns a heading and the number of anomalies.
func (r *Results) WitnessTitle() (string, int) {
	return "Lock anomalies", r.OverlapCount + r.RepeatCount + r.OrderCount + r.StaleCount + len(r.Stuck)
}

// WriteFigures writes how often locks were acquired, found held, renewed and released.
func (r *Results) WriteFigures(p *report.Page) {
	p.Row("locks", fmt.Sprintf("acquired %s, found held %s, renewed %s, released %s",
		report.Plural(r.GrantCount, "time", "times"), report.Plural(r.HeldCount, "time", "times"),
		report.Plural(r.RenewCount, "time", "times"), report.Plural(r.ReleaseCount, "time", "times")))
}

// WriteWitnesses writes each anomaly with the operations that prove it.
func (r *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		var at []string
		for i := range w.Events {
			at = append(at, loc.Operation(&w.Events[i]))
		}
		p.Paragraph("", "", w.Note+": "+strings.Join(at, ", then "), "    ")
	}
}
