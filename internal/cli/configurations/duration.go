package configurations

import (
	"math"
	"time"

	"eddy/workload/report"
)

// These are estimates of the time needed to start a run with real processes and to check its results.
const (
	overheadBuiltin   = 200 * time.Millisecond
	overheadMaelstrom = 10 * time.Second
)

// Expected estimates how long one run of a configuration takes with real processes.
func (s *Set) Expected(values []string) time.Duration {
	o := s.At(values).Options
	expected := o.TimeLimit + overheadBuiltin
	if s.Maelstrom {
		expected = o.TimeLimit + overheadMaelstrom
	}
	if w, err := o.Workloads.Named(o.Workload); err == nil && w.Final != nil {
		expected += o.Recovery
	}
	return expected
}

// About formats d as a rough estimate, such as "about 3 minutes".
func About(d time.Duration) string {
	if d < 90*time.Second {
		return "about " + report.Plural(max(1, int(math.Round(d.Seconds()))), "second", "seconds")
	}
	return "about " + report.Plural(int(math.Round(d.Minutes())), "minute", "minutes")
}
