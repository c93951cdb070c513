// Package conclusion writes and reads the reasons for a verdict that draw a conclusion from a fact.
//
// The Reason method of a workload's results returns a string, also in users' own workloads, so a reason cannot carry a
// kind. The checkers therefore write such reasons with this package, and the report reads them with it.
package conclusion

import "strings"

// These are the conclusions that a reason can draw.
const (
	ProvesNothing     = "the run proves nothing"
	FinalStateUnknown = "the final state is unknown"
)

const separator = ", so "

// Draw returns the reason that states a fact and a conclusion.
func Draw(fact, conclusion string) string { return fact + separator + conclusion }

// Is reports whether a reason draws the given conclusion.
func Is(reason, conclusion string) bool { return strings.HasSuffix(reason, conclusion) }

// Covers reports whether an earlier reason draws a conclusion from the fact that another reason states.
func Covers(earlier, reason string) bool {
	fact, _, _ := strings.Cut(reason, separator)
	return strings.HasPrefix(earlier, fact+separator)
}
