package margin

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// This file has the rule by which eddy sim, eddy glomers and eddy bench call a simulated latency narrow, and the
// words for it. Real processes are slower than simulated ones, so they may miss a target that a simulation only just
// meets. Callers apply the rule only to simulated runs.

// NarrowPercent is the margin that a latency needs below its target.
const NarrowPercent = 15

// IsNarrow reports whether a latency that has met its target is less than [NarrowPercent] below it.
func IsNarrow(latency, target float64) bool { return 100*(target-latency) < NarrowPercent*target }

// Latency is a narrow latency and its target, in milliseconds.
type Latency struct {
	Name          string // such as "max stable latency"
	Value, Target float64
	Text          string // the value as a table shows it; may be empty
	Where         string // says which run had the value, such as " in seed 3"; may be empty
}

// String returns a phrase such as "max stable latency (590 of 600 ms)".
func (l Latency) String() string {
	return fmt.Sprintf("%s (%s of %s ms%s)", l.Name, cmp.Or(l.Text, decimal(l.Value)), decimal(l.Target), l.Where)
}

func decimal(x float64) string { return strconv.FormatFloat(x, 'g', 7, 64) }

// List joins the phrases of some latencies.
func List(all []Latency) string {
	var phrases []string
	for _, l := range all {
		phrases = append(phrases, l.String())
	}
	return strings.Join(phrases, " and ")
}

// Clause calls one or more latencies narrow, and says why. The caller completes the sentence with what to try.
func Clause(all []Latency) string {
	predicate := "is less than %d %% below its target"
	if len(all) > 1 {
		predicate = "are less than %d %% below their targets"
	}
	return "margin is narrow: the simulated " + List(all) + " " + fmt.Sprintf(predicate, NarrowPercent)
}

// NarrowWarning returns the sentence for the narrow latencies of a run or of many seeds, or "" if there are none.
func NarrowWarning(all []Latency) string {
	if len(all) == 0 {
		return ""
	}
	return "The " + Clause(all) + ", so try sending sooner, or confirm the result with eddy test."
}
