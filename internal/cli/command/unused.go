package command

import (
	"fmt"
	"runtime"
	"slices"

	"github.com/spf13/pflag"

	"eddy/internal/cli/program"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/engine"
	"eddy/internal/findings/goroutines"
	"eddy/testbench"
)

// Simulator is the simulator's name as an engine.
const Simulator = "sim"

// OnlySimulated lists the run flags that only the simulator supports. [cmdline.CheckProcesses] rejects those that would
// change the meaning of a test.
var OnlySimulated = []string{
	"actions", "apart", "branch", "crash-model", "kill-process", "max-work", "operations", "order", "pause-modules",
	"pauses", "preempt", "race", "service-time", "stop-early", "strict-actors", "wasm",
}

// Unused returns a warning for each flag that was set, but has no effect with this kind of node, on the named engine,
// or without another flag. [cmdline.Unused] covers the flags of workloads and of single faults.
func Unused(flags *pflag.FlagSet, o *testbench.Options, on string) []string {
	return unusedFlags(flags, o, on, false)
}

// UnusedInBench is like [Unused] for a run of eddy bench, which is neither printed nor stored.
func UnusedInBench(flags *pflag.FlagSet, o *testbench.Options, on string) []string {
	return unusedFlags(flags, o, on, true)
}

func unusedFlags(flags *pflag.FlagSet, o *testbench.Options, on string, isBench bool) (warnings []string) {
	value := func(name string) string {
		if f := flags.Lookup(name); f != nil {
			return f.Value.String()
		}
		return ""
	}

	var warned []string
	warn := func(unused bool, why string, names ...string) {
		for _, name := range names {
			if unused && flags.Changed(name) && !slices.Contains(warned, name) {
				warned = append(warned, name)
				warnings = append(warnings, "--"+name+" has no effect "+why+".")
			}
		}
	}

	// With --kill-process, the built-in engine resets the connections of clients.
	worksOnProcesses := func(name string) bool { return name == "kill-process" }
	ofSimulator := slices.DeleteFunc(slices.Clone(OnlySimulated), worksOnProcesses)
	simulated := on == Simulator
	warn(!simulated, "on real processes; it works only in eddy sim", ofSimulator...)

	onMaelstrom := on == engine.NameMaelstrom
	warn(isBench && !simulated, "in eddy bench on real processes", "no-actor-checks")
	warn(onMaelstrom, "under Maelstrom; use --engine builtin", "kill-process", "same-world")
	warn(onMaelstrom && !isBench, "under Maelstrom, which has no seeds; use --engine builtin", "seed")
	warn(onMaelstrom && value("challenge") == "", "under Maelstrom, which has its own clients; use --engine builtin",
		"official-clients")

	warn(isBench, "in eddy bench, which neither prints nor keeps a run; use eddy sim or eddy test",
		"log-stderr", "log-net-send", "log-net-recv")
	warn(simulated && (isBench || value("no-store") == "true"), "on a run that is not stored", "store", "store-max")

	withDetector := program.Command([]string{"sim", o.Workload, "--race"})
	if runtime.GOOS != "linux" { // WebAssembly has no race detector.
		withDetector = "GOFLAGS=-race " + program.Command([]string{"test", o.Workload})
	}
	warn(o.Bin == "", fmt.Sprintf("without --bin, because the simulator runs this program's actors in one goroutine. "+
		"To use the race detector, run in the directory of the program's source: %s --bin . -- serve %s, "+
		"followed by the flags of the service", withDetector, o.Workload), "race")

	if w, err := o.Workloads.Named(o.Workload); err == nil {
		warn(!w.Checker.ChecksUnfinished, "on this workload, whose history is checked only at the end", "stop-early")
	}
	warn(o.Bin == "", "without --bin", "wasm", "pauses", "pause-modules")
	warn(o.Pauses == goroutines.PausesNever, "with --pauses never", "pause-modules")
	warn(o.Bin == "" && o.NoActorChecks, "with --no-actor-checks", "strict-actors")
	warn(o.Bin != "" && flags.Changed("on"), "with --on and --bin, because workers do not have the source",
		"strict-actors")

	kills := len(o.Actions) > 0 || slices.ContainsFunc(o.Nemesis, killsNodes)
	warn(!kills, "without a fault that kills nodes, such as --nemesis kill",
		"kill-process", "kills-forget", "crash-model")
	warn(o.KillProcess, "with --kill-process, which cuts no power", "crash-model")
	warn(len(o.Nemesis) == 0, "without --nemesis", "nemesis-interval")
	warn(o.LatencyMs == 0, "with --latency 0", "latency-dist")
	warn(value("trace") == "off" && value("html") == "", "without --trace", "trace-body", "trace-sample")
	return warnings
}

// killsNodes reports whether the named fault stops the processes of nodes.
func killsNodes(fault string) bool {
	killing := append(nemesis.Maintenance(), nemesis.FaultKill, nemesis.FaultDisk, nemesis.FaultMembership)
	return slices.Contains(killing, fault)
}
