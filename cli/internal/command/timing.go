package command

import (
	"slices"
	"time"

	"eddy/internal/machine"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// defaultJitter returns the jitter of a run without --jitter. A challenge or a benchmark predicts a real run, so it
// gets a machine's timing. Other simulations keep exact timing, which is easier to script and to read.
func (t *Task) defaultJitter(o *testbench.Options) time.Duration {
	predicts := t.Challenge != "" || t.Benchmark
	isScripted := len(o.Actions) > 0 || o.Ordered()
	if t.Processes || !predicts || isScripted || t.Exact {
		return 0
	}
	return machine.Jitter
}

// HasLatencyTarget reports whether one of the targets is a latency, which stalls and pauses would distort.
func HasLatencyTarget(targets []report.Target) bool {
	return slices.ContainsFunc(targets, func(t report.Target) bool { return t.Unit == "ms" })
}

// TimingAdvice returns the text of the row "timing" for a report with stable latencies or staleness. It is empty unless
// exact timing may have distorted those.
func TimingAdvice(o *testbench.Options) string {
	if o.Jitter > 0 || o.LatencyMs == 0 || o.Ordered() {
		return ""
	}
	return "exact; for realistic latencies, add --jitter " + machine.Format(machine.Jitter)
}

// SuggestJitter adds the [TimingAdvice] to the report of a simulation, if it applies.
func SuggestJitter(out *testbench.Outcome) {
	stable, isSet := out.Results.Workload.(checker.StableLatencies)
	isMeasured := isSet && stable.StableLatency() != nil || out.Results.Staleness() != nil
	if advice := TimingAdvice(&out.Options); advice != "" && isMeasured {
		out.Meta.Next = append(out.Meta.Next, report.Step{Purpose: "timing", Command: advice})
	}
}
