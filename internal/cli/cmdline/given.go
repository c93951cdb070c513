package cmdline

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"eddy/testbench"
	"eddy/workload"
)

// CheckValues rejects flags that were explicitly set to a value that would be mistaken for "not set", such as
// --node-count 0, and flags that conflict.
func CheckValues(flags *pflag.FlagSet, o *testbench.Options) error {
	count, _ := flags.GetInt("test-count") // Not every command has this flag.
	switch {
	case flags.Changed("node-count") && o.NodeCount == 0:
		return fmt.Errorf("--node-count 0: expected an integer from 1 to %d", testbench.NodesMax)
	case flags.Changed("nodes") && flags.Changed("node-count"):
		return fmt.Errorf("--nodes %s cannot be used with --node-count %d: "+
			"specify either the names or the count (a challenge sets the count)",
			strings.Join(o.NodeNames, ","), o.NodeCount)
	case flags.Changed("nodes") && len(o.NodeNames) == 0:
		return fmt.Errorf(`--nodes "": expected comma-separated names, such as n1,n2,n3`)
	case flags.Changed("test-count") && count < 1:
		return fmt.Errorf("--test-count %d: expected an integer of at least 1", count)
	case flags.Changed("key-count") && o.Operations.KeyCount == 0:
		return fmt.Errorf("--key-count 0: expected an integer of at least 1")
	case flags.Changed("max-work") && o.MaxWork == 0:
		return fmt.Errorf("--max-work 0: expected a positive integer, such as 10; the limit cannot be turned off")
	case flags.Changed("bin") && o.Bin == "":
		return fmt.Errorf(`--bin "": expected the path of a program that runs a node`)
	}
	return nil
}

// Unused returns a warning for each flag that was set but has no effect on the run. The warning explains when the flag
// applies.
func Unused(all workload.Workloads, flags *pflag.FlagSet, o *testbench.Options) []string {
	w, err := all.Named(o.Workload)
	if err != nil {
		return nil
	}
	unused := unusedByWorkload(all, flags, w)
	if flags.Lookup("vary-test") != nil {
		return unused // A comparison may vary the faults, so it checks their flags itself.
	}
	return append(unused, unusedOfFaults(o, o.Nemesis, flags.Changed)...)
}

// historyWarned is the history size in bytes above which [Growing] warns.
const historyWarned = 1 << 30

// Growing returns a warning if the history of a run may need a lot of memory. In a workload where each read returns all
// values, the history stays small only if a node returns the values in the same order every time, as Eddy's own nodes
// do. Otherwise it grows quadratically: of n operations, half are reads, and each read returns n/4 values on average.
func Growing(o *testbench.Options) []string {
	w, err := o.Workloads.Named(o.Workload)
	if err != nil || len(w.Values) == 0 || o.Ordered() {
		return nil
	}
	if w.Checker.Lists && o.Bin == "" {
		return nil
	}

	operations := o.Rate * o.TimeLimit.Seconds()
	valueBytes := 1 + len(strconv.Itoa(int(operations/2)))
	size := operations * operations / 8 * float64(valueBytes)
	if size < historyWarned {
		return nil
	}

	opening := "The"
	if w.Checker.Lists {
		opening = "If the nodes return their values in a different order each time, as a hash map does, the"
	}
	warning := fmt.Sprintf("%s history of this run needs about %.0f GiB of memory and as much disk space, "+
		"because each read returns all values. Halving --rate or --time-limit reduces this to a quarter.",
		opening, math.Ceil(size/(1<<30)))
	return []string{warning}
}

// FitConcurrency adjusts the default number of clients for a workload whose clients work in groups.
func FitConcurrency(flags *pflag.FlagSet, o *testbench.Options) {
	if w, err := o.Workloads.Named(o.Workload); err == nil && w.GroupsOf != nil && !flags.Changed("concurrency") {
		o.Concurrency = fmt.Sprintf("%dn", w.GroupsOf(1))
	}
}

// unusedByWorkload is like [Unused] for the flags that apply only to some workloads.
func unusedByWorkload(all workload.Workloads, flags *pflag.FlagSet, w *workload.Workload) (unused []string) {
	uses := map[string]func(*workload.Workload) bool{
		"consistency-models": func(w *workload.Workload) bool { return len(w.Models) > 0 },
		"topology":           func(w *workload.Workload) bool { return w.Topology },
		"kills-forget":       func(w *workload.Workload) bool { return len(w.Values) > 0 },
	}
	optional := []string{"key-count", "min-txn-length", "max-txn-length", "max-writes-per-key", "official-clients"}
	for _, flag := range optional {
		uses[flag] = func(w *workload.Workload) bool { return slices.Contains(w.Uses, flag) }
	}

	flags.VisitAll(func(f *pflag.Flag) {
		used := uses[f.Name]
		if !f.Changed || used == nil || used(w) {
			return
		}

		var users []string
		for i := range all {
			if used(&all[i]) {
				users = append(users, all[i].Name)
			}
		}

		text := fmt.Sprintf("--%s has no effect on the workload %s", f.Name, w.Name)
		if len(users) > 0 {
			text += "; it applies to " + strings.Join(users, ", ")
		}
		unused = append(unused, text+".")
	})
	return unused
}

// unusedOfFaults is like [Unused] for the options of faults that are not listed in asked. In an ordered run, where a
// fault is a single step, it also covers the options that such a run ignores. The function given reports whether a flag
// was set.
func unusedOfFaults(o *testbench.Options, requested []string, given func(flag string) bool) (unused []string) {
	ineffective := o.Ineffective()
	if o.Ordered() {
		for _, name := range ineffective {
			if given(name) {
				unused = append(unused, fmt.Sprintf("--%s has no effect with --operations or --search exhaustive. "+
					"In such runs, faults are single steps that --nemesis enables: %s.",
					name, strings.Join(testbench.OrderedFaults(), ", ")))
			}
		}
	}

	for _, f := range o.Faults.All() {
		for _, s := range f.Settings {
			isReported := o.Ordered() && slices.Contains(ineffective, s.Name)
			if given(s.Name) && !slices.Contains(requested, f.Name) && !isReported {
				unused = append(unused, fmt.Sprintf("--%s has no effect without --nemesis %s.", s.Name, f.Name))
			}
		}
	}
	return unused
}
