package maelstrom

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
	"eddy/workload/report"
)

// arguments returns the arguments that make Maelstrom run a test of the program bin: the flags that differ from
// Maelstrom's defaults, then the arguments of the node. The options must be valid. arguments returns an error if
// Maelstrom does not support one of them.
func arguments(o testbench.Options, bin string) ([]string, error) {
	if err := CheckOptions(o); err != nil {
		return nil, err
	}

	d := testbench.Defaults(o.Workloads)
	args := []string{"test", "-w", o.Workload, "--bin", bin}
	add := func(wanted bool, flag string, value ...string) {
		if wanted {
			args = append(append(args, flag), value...)
		}
	}

	add(o.NodeCount > 0, "--node-count", strconv.Itoa(o.NodeCount))
	add(o.NodeCount == 0 && len(o.NodeNames) > 0, "--nodes", strings.Join(o.NodeNames, ","))
	add(o.Concurrency != d.Concurrency, "--concurrency", o.Concurrency)
	add(o.TimeLimit != d.TimeLimit, "--time-limit", seconds(o.TimeLimit))
	add(o.Rate != d.Rate, "--rate", strconv.FormatFloat(o.Rate, 'f', -1, 64))
	add(o.LatencyMs != 0, "--latency", strconv.FormatInt(o.LatencyMs, 10))
	add(o.LatencyDist != d.LatencyDist, "--latency-dist", string(o.LatencyDist))
	add(len(o.Nemesis) > 0, "--nemesis", strings.Join(o.Nemesis, ","))
	add(o.NemesisInterval != d.NemesisInterval, "--nemesis-interval", seconds(o.NemesisInterval))
	add(o.Topology != d.Topology, "--topology", o.Topology)
	add(o.Availability != "", "--availability", clojureNumber(o.Availability))
	// Maelstrom splits this list only at commas that are surrounded by spaces.
	add(len(o.ConsistencyModels) > 0, "--consistency-models", strings.Join(o.ConsistencyModels, " , "))
	add(o.Operations.KeyCount != d.Operations.KeyCount, "--key-count", strconv.Itoa(o.Operations.KeyCount))
	add(o.Operations.MaxTxnLength != d.Operations.MaxTxnLength,
		"--max-txn-length", strconv.Itoa(o.Operations.MaxTxnLength))
	add(o.Operations.MaxWritesPerKey != d.Operations.MaxWritesPerKey,
		"--max-writes-per-key", strconv.Itoa(o.Operations.MaxWritesPerKey))
	add(o.LogStderr, "--log-stderr")
	add(o.LogNetSend, "--log-net-send")
	add(o.LogNetRecv, "--log-net-recv")
	add(len(o.Args) > 0, "--", o.Args...)
	return args, nil
}

// CheckOptions returns an error that lists the options that Maelstrom does not support. It accepts a seed, although
// Maelstrom ignores it.
func CheckOptions(o testbench.Options) error {
	d := testbench.Defaults(o.Workloads)
	var unsupported []error
	check := func(ok bool, format string, args ...any) {
		if !ok {
			unsupported = append(unsupported, setting.Errorf(format, args...))
		}
	}

	check(o.TimeLimit%time.Second == 0, "{time-limit} %v: Maelstrom accepts only whole seconds", o.TimeLimit)
	check(o.Recovery == d.Recovery, "{recovery} %v: Maelstrom always waits %v", o.Recovery, d.Recovery)
	check(o.Operations.MinTxnLength == d.Operations.MinTxnLength,
		"{min-txn-length} %d: Maelstrom's transactions have at least 1 operation", o.Operations.MinTxnLength)
	check(o.ClientTimeout == d.ClientTimeout,
		"{client-timeout} %v: Maelstrom's clients always wait %v", o.ClientTimeout, d.ClientTimeout)
	check(len(o.SkipOperations) == 0,
		"{skip-operations} %s: Maelstrom cannot skip operations", strings.Join(o.SkipOperations, ","))
	check(!o.IdealDelivery, "{ideal-delivery} true: Maelstrom delivers each node's messages one at a time")
	check(o.Jitter == 0, "{jitter} %v: Maelstrom runs processes, which have their own jitter", o.Jitter)
	check(o.Bandwidth == 0, "{bandwidth} %d: Maelstrom's links have no limit", o.Bandwidth)
	check(o.Loss == 0, "{p-loss} %v: Maelstrom loses messages only in partitions", o.Loss)

	kill := o.Faults.Kill
	pause := o.Faults.Pause
	partition := o.Faults.Partition
	check(len(kill.Targets)+len(pause.Targets) == 0,
		"{kill-targets} and {pause-targets} %v: Maelstrom chooses its own targets",
		slices.Concat(kill.Targets, pause.Targets))
	check(kill.Duration+pause.Duration == 0,
		"{kill-duration} and {pause-duration} %v: {nemesis-interval} sets how long Maelstrom's faults last",
		max(kill.Duration, pause.Duration))
	check(len(partition.Shapes) == 0,
		"{partition-shapes} %s: Maelstrom chooses its own shapes", strings.Join(partition.Shapes, ","))
	check(partition.Duration == 0,
		"{partition-duration} %v: {nemesis-interval} sets how long Maelstrom's partitions last", partition.Duration)
	check(o.LatencyMs != 0 || o.LatencyDist == d.LatencyDist,
		"{latency-dist} %s: Maelstrom cannot use it with {latency} 0", o.LatencyDist)

	if len(unsupported) == 0 {
		return nil
	}
	unsupported = append(unsupported, setting.Errorf("Remove them, or use {engine} builtin or eddy sim."))
	return fmt.Errorf("the Maelstrom engine does not support these options: %w", errors.Join(unsupported...))
}

// clojureNumber formats a number so that Clojure can parse it; Clojure rejects .99, for example. Text that is not a
// number is returned unchanged.
func clojureNumber(text string) string {
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return text
}

func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) }

// These are the faults that every version of Maelstrom can inject, and those that were added in July 2026. The
// newer versions send init again to a node that was killed.
var (
	everyVersion = []string{nemesis.FaultPartition}
	later        = []string{nemesis.FaultKill, nemesis.FaultPause}
)

// helpTimeout is how long to wait for Maelstrom to print its help, which requires starting a JVM.
const helpTimeout = time.Minute

// nemesisHelp matches the help text of --nemesis, up to the next option.
var nemesisHelp = lazy.Regexp(`(?s)--nemesis FAULTS(.*?)(?:\n\s*-|$)`)

// checkFaults returns an error if the installed version of Maelstrom cannot inject the requested faults. Reading
// Maelstrom's help is slow, so it does that only for faults that some versions do not support.
func checkFaults(program string, o testbench.Options) error {
	beyond := func(fault string) bool { return !slices.Contains(everyVersion, fault) }
	if !slices.ContainsFunc(o.Nemesis, beyond) {
		return nil
	}

	for _, fault := range o.Nemesis {
		if slices.Contains(nemesis.Maintenance(), fault) {
			return setting.Errorf("the Maelstrom engine does not support {nemesis} %s: "+
				"only the simulator injects this fault; use eddy sim", fault)
		}
		if beyond(fault) && !slices.Contains(later, fault) {
			return setting.Errorf("the Maelstrom engine does not support {nemesis} %s: "+
				"no version of Maelstrom injects this fault; use {engine} builtin or eddy sim", fault)
		}
	}

	ctx, cancel := context.WithTimeout(context.Background(), helpTimeout)
	defer cancel()
	text, err := exec.CommandContext(ctx, program, "test", "--help").CombinedOutput()
	if err != nil {
		return failure(fmt.Sprintf("maelstrom test --help, which lists the supported faults, failed with %v", err),
			strings.Join(report.LastLines(text, outputLines), "\n"))
	}

	found := nemesisHelp().FindSubmatch(text)
	for _, fault := range o.Nemesis {
		if beyond(fault) && (found == nil || !strings.Contains(string(found[1]), fault)) {
			return setting.Errorf("the Maelstrom engine does not support {nemesis} %s: "+
				"this version of Maelstrom does not inject this fault; "+
				"use a version from July 2026 or later, {engine} builtin or eddy sim", fault)
		}
	}
	return nil
}
