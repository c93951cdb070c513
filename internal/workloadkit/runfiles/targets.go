package runfiles

import "strings"

// These begin the warning in which a manifest lists the targets that its run has missed.
const (
	missedHeading           = "Missed targets: "
	missedUnofficialHeading = "Missed targets, with flags that are not official: "
)

// MissedTargets describes the targets that a run has missed.
type MissedTargets struct {
	Bounds     []string // such as "max stable latency < 600 ms"
	Unofficial bool     // the run did not have the official flags of its challenge
}

// Warning returns the sentence that a manifest stores.
func (m MissedTargets) Warning() string {
	heading := missedHeading
	if m.Unofficial {
		heading = missedUnofficialHeading
	}
	return heading + strings.Join(m.Bounds, "; ") + "."
}

// FindMissedTargets is the inverse of [MissedTargets.Warning]. The result has no bounds if there is no such warning.
func FindMissedTargets(warnings []string) MissedTargets {
	for _, warning := range warnings {
		for _, heading := range []string{missedHeading, missedUnofficialHeading} {
			if list, found := strings.CutPrefix(warning, heading); found {
				bounds := strings.Split(strings.TrimSuffix(list, "."), "; ")
				return MissedTargets{Bounds: bounds, Unofficial: heading == missedUnofficialHeading}
			}
		}
	}
	return MissedTargets{}
}
