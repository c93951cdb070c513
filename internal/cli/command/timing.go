package command

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/cluster/machine"
	"eddy/internal/engine/programs"
	"eddy/internal/findings/goroutines"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Purpose is the reason for a simulation. It determines the defaults of the run's [Timing].
type Purpose int

const (
	Search    Purpose = iota // look for a failure, without distorting what the flags measure or script: eddy sim
	Provoke                  // look for a failure, whatever that does to the metrics: further seeds of eddy glomers
	Enumerate                // try every order of messages: eddy sim --search exhaustive
	Watch                    // show a run while the user injects faults: eddy play
	Predict                  // measure what real processes would do: eddy glomers and eddy bench
	Saturate                 // find the capacity that service times allow: eddy bench --goal throughput
)

// Timing holds the values of --jitter, --stalls and --pauses. An empty string means none.
type Timing struct {
	Jitter         time.Duration
	Stalls, Pauses string
}

// Timing returns the timing of a simulation with the given purpose: the values of the flags that the user has set, and
// the defaults of the others. docs/sim.md has the result as a table.
func (t *Task) Timing(purpose Purpose, flags *pflag.FlagSet, o testbench.Options, meta report.Meta) Timing {
	var timing Timing
	hasLatencyTarget := slices.ContainsFunc(meta.Targets, report.Target.IsLatency)

	if !flags.Changed("jitter") {
		o.Jitter = 0 // Only a jitter that the user has asked for is a reason to omit stalls.
	}
	switch {
	case flags.Changed("jitter"):
		timing.Jitter = o.Jitter
	case purpose == Enumerate || purpose == Saturate:
	case len(o.Actions) > 0 || o.Ordered(): // Exact timing is easier to script and to read.
	case purpose == Predict || t.Challenge != "":
		timing.Jitter = machine.Jitter
	}

	switch {
	case flags.Changed("stalls") && o.Stalls != "":
		timing.Stalls = o.Stalls
	case o.Bin != "": // Programs get pauses instead.
	case purpose == Provoke:
		timing.Stalls = stalls.On
	case purpose != Search:
	case hasLatencyTarget:
		timing.Stalls = stalls.Off
	case flags.Changed("concurrency") && o.Concurrency == "1n": // Bursts would add clients.
		timing.Stalls = stalls.Off
	default:
		timing.Stalls = o.DefaultStalls()
	}

	isPackage := func(path string) bool { return !programs.IsWASM(path) }
	switch {
	case flags.Changed("pauses"):
		timing.Pauses = o.Pauses
	case o.Bin == "":
	case purpose == Predict || purpose == Saturate:
		timing.Pauses = goroutines.PausesNever
	case !slices.ContainsFunc(programs.Paths(o.Bin), isPackage): // A prebuilt module has no pause points.
	case overrides.HaveServiceTime(o.Overrides):
		timing.Pauses = goroutines.PausesNever
	case purpose != Provoke && hasLatencyTarget && len(meta.ChangedFlags) == 0:
		timing.Pauses = goroutines.PausesRarely
	default:
		timing.Pauses = goroutines.PausesOften
	}
	return timing
}

// applyTiming gives a simulation the timing for the task's purpose.
func (t *Task) applyTiming(flags *pflag.FlagSet, o *testbench.Options, meta *report.Meta) {
	timing := t.Timing(t.Purpose, flags, *o, *meta)
	o.Jitter = timing.Jitter
	o.Stalls = timing.Stalls
	o.Pauses = timing.Pauses

	if o.Pauses == goroutines.PausesRarely && !flags.Changed("pauses") {
		meta.Warnings = append(meta.Warnings, "Challenge "+t.Challenge+rarePauses)
	}
}

const rarePauses = " has latency targets, so it runs with --pauses rarely. " +
	"To look for races between goroutines, add --pauses often."

// WithoutTimingNote returns the warnings other than the one about the pauses of a challenge. That one is no reason to
// interrupt a run, so it can wait for the report.
func WithoutTimingNote(warnings []string) []string {
	return slices.DeleteFunc(slices.Clone(warnings), func(text string) bool { return strings.HasSuffix(text, rarePauses) })
}

// TimingFlags returns the flags that eddy sim needs, besides the given ones, to repeat the stalls and pauses of a
// resolved challenge.
func (t *Task) TimingFlags(flags *pflag.FlagSet, o testbench.Options, meta report.Meta) (args []string) {
	usual := t.Timing(Search, flags, o, meta)
	if wanted := cmp.Or(o.Stalls, stalls.Off); wanted != cmp.Or(usual.Stalls, stalls.Off) {
		args = append(args, "--stalls", wanted)
	}
	if o.Pauses != usual.Pauses {
		args = append(args, "--pauses", o.Pauses)
	}
	return args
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
	hasStableLatency := isSet && stable.StableLatency() != nil
	isMeasured := hasStableLatency || out.Results.Staleness() != nil
	if advice := TimingAdvice(&out.Options); advice != "" && isMeasured {
		out.Meta.Next = append(out.Meta.Next, report.Step{Purpose: "timing", Command: advice})
	}
}
