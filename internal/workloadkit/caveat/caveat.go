// Package caveat words what qualifies a verdict, so that every view of a run shows it with the verdict: that Maelstrom
// would accept a failed run, and that the machine was too busy.
package caveat

import (
	"slices"
	"strings"

	"eddy/workload/checker"
)

// These are the caveats, as clauses.
const (
	Overlooked = "Maelstrom overlooks this (--lenient gives its verdict)"
	Busy       = "the machine was too busy"
)

// BusyTitle introduces the paragraph about a busy machine, with which a report or a summary begins.
const BusyTitle = "MACHINE TOO BUSY"

// Of returns the caveats of a run with the given results. busy says why the machine was too busy, and is empty if it
// was not.
func Of(r checker.Results, busy string) (clauses []string) {
	if IsOverlooked(r) {
		clauses = append(clauses, Overlooked)
	}
	if busy != "" {
		clauses = append(clauses, Busy)
	}
	return clauses
}

// OfStored is like [Of] for a run whose manifest has the given warnings.
func OfStored(r checker.Results, warnings []string) []string {
	busy, _ := CutBusy(warnings)
	return Of(r, busy)
}

// IsOverlooked reports whether a run has failed only for a reason that Maelstrom does not check.
func IsOverlooked(r checker.Results) bool {
	return r.Valid == checker.Valid && r.Verdict() != checker.Valid
}

// Append returns the text of a verdict, followed by its caveats.
func Append(verdict string, clauses []string) string {
	return strings.Join(slices.Concat([]string{verdict}, clauses), "; ")
}

// busyHeading begins the warning in which a manifest says that the machine was too busy. Stored runs depend on it.
const busyHeading = "The machine was too busy: "

// BusyWarning returns the warning that the machine was too busy for the given reason.
func BusyWarning(reason string) string { return busyHeading + reason }

// CutBusy returns the reason in a [BusyWarning], or "" if there is none, and the other warnings.
func CutBusy(warnings []string) (reason string, others []string) {
	for _, warning := range warnings {
		if rest, found := strings.CutPrefix(warning, busyHeading); found {
			reason = rest
		} else {
			others = append(others, warning)
		}
	}
	return reason, others
}
