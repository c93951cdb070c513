package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/program"
	"eddy/testbench"
	"eddy/workload/report"
)

// Task specifies what a command runs: either a workload, or a challenge with its official flags.
type Task struct {
	Program   *program.Program
	workload  string
	Challenge string
	Processes bool    // the nodes run as real processes
	Purpose   Purpose // ignored for processes
}

// Declare declares the flags of a run, binding them to o with their default values, and the flags that select the
// workload or the challenge.
func (t *Task) Declare(p *program.Program, cmd *cobra.Command, o *testbench.Options) {
	flags := cmd.Flags()
	t.Program = p
	*o = testbench.Defaults(p.Workloads)
	cmdline.Declare(flags, o)

	flags.StringVarP(&t.workload, "workload", "w", "", "`workload` to run, as an alternative to the first argument")
	flags.StringVar(&t.Challenge, "challenge", "", "use the flags and targets of a `challenge` "+
		"(those with a number are Gossip Glomers): "+strings.Join(t.Program.ChallengeNumbers(), ", "))

	complete := func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return t.Program.ChallengeNumbers(), cobra.ShellCompDirectiveNoFileComp
	}
	_ = cmd.RegisterFlagCompletionFunc("challenge", complete)
}

// Resolve determines the workload, applies the flags of a challenge, and returns the arguments of the nodes.
func (t *Task) Resolve(
	flags *pflag.FlagSet, args, nodeArgs []string, o *testbench.Options, meta *report.Meta,
) ([]string, error) {
	if len(args) > 1 {
		return nil, fmt.Errorf("%s: expected one workload; arguments for the nodes come after --",
			strings.Join(args, " and "))
	}
	if len(args) == 1 {
		if t.workload != "" && t.workload != args[0] {
			return nil, fmt.Errorf("two workloads: %s and --workload %s; specify only one", args[0], t.workload)
		}
		t.workload = args[0]
	}

	if t.Challenge != "" {
		var err error
		nodeArgs, err = t.applyChallenge(flags, nodeArgs, o, meta)
		if err != nil {
			return nil, err
		}
	}
	if err := t.resolveWorkload(); err != nil {
		return nil, err
	}

	o.Workload = t.workload
	meta.Workload = t.workload
	cmdline.FitConcurrency(flags, o)
	if !t.Processes {
		t.applyTiming(flags, o, meta)
	}

	meta.Warnings = append(meta.Warnings, t.UnusedTopology(flags, o, o.Topology, nodeArgs)...)
	meta.Warnings = append(meta.Warnings, cmdline.Growing(o)...)
	return nodeArgs, cmdline.CheckValues(flags, o)
}

// applyChallenge selects the workload and the targets of the challenge, and applies its flags. It returns the
// arguments of the nodes.
func (t *Task) applyChallenge(
	flags *pflag.FlagSet, nodeArgs []string, o *testbench.Options, meta *report.Meta,
) ([]string, error) {
	c, err := t.Program.Challenge(t.Challenge)
	if err != nil {
		return nil, err
	}
	if t.workload != "" && t.workload != c.Workload {
		return nil, fmt.Errorf("--challenge %s belongs to the workload %s, not to %s", c.Number, c.Workload, t.workload)
	}
	t.workload = c.Workload
	meta.Targets = c.Targets

	if o.Bin == "" {
		nodeArgs, err = t.combine(c, nodeArgs)
		if err != nil {
			return nil, err
		}
		if len(nodeArgs) > 0 {
			meta.Strategy = t.withStrategyName(nodeArgs)
		}
	}

	meta.ChangedFlags, err = c.ApplyTo(flags, t.Program.Workloads)
	return nodeArgs, err
}

// resolveWorkload checks that the workload exists. If none was named and the program has only one, it selects that one.
func (t *Task) resolveWorkload() error {
	p := t.Program
	if len(p.Workloads) == 1 && t.workload == "" {
		t.workload = p.Workloads[0].Name
	}

	names := p.Workloads.Names()
	switch {
	case t.workload == "":
		return fmt.Errorf("missing workload: specify one of %s, or use --challenge", strings.Join(names, ", "))
	case slices.Contains(names, t.workload):
		return nil
	case slices.Contains(p.ChallengeNumbers(), t.workload):
		return fmt.Errorf("%s is a challenge, not a workload: use --challenge %s", t.workload, t.workload)
	}
	return fmt.Errorf("there is no workload %q%s", t.workload, prose.Suggest(t.workload, names))
}

// withStrategyName adds the default --strategy to node flags that have none, so that a report names what ran.
func (t *Task) withStrategyName(nodeArgs []string) []string {
	strategy, err := t.Program.Services.Strategy(t.workload)
	if err != nil {
		return nodeArgs
	}

	isGiven := false
	err = strategy.Set.ParseAll(nodeArgs, func(f *pflag.Flag, _ string) error { // Unlike Parse, this sets no variable.
		isGiven = isGiven || f.Name == "strategy"
		return nil
	})

	if f := strategy.Set.Lookup("strategy"); err == nil && f != nil && !isGiven {
		_, described, _ := strings.Cut(f.Usage, "(default ") // A setting's default is not the value of its flag.
		if name := cmp.Or(f.DefValue, strings.TrimSuffix(described, ")")); name != "" {
			return append([]string{"--strategy", name}, nodeArgs...)
		}
	}
	return nodeArgs
}

// IsEddysFlag reports whether the service of the workload has a flag of this name, and Eddy has declared it.
func (t *Task) IsEddysFlag(name string) bool {
	strategy, err := t.Program.Services.Strategy(t.workload)
	return err == nil && nodeflags.OfEddy(strategy.Set).Lookup(name) != nil
}

// UnusedDiskLatency returns a warning if real processes get the flag that delays a simulated disk.
func (t *Task) UnusedDiskLatency(o *testbench.Options, nodeArgs []string) []string {
	const name = "disk-latency"
	if !t.Processes || o.Bin != "" || !nodeflags.Has(nodeArgs, name) || !t.IsEddysFlag(name) {
		return nil
	}
	return []string{"--" + name + " has no effect on real processes; it works only in eddy sim."}
}

// IgnoresTopology reports whether the nodes are known to choose their own topology, and to ignore the one that the test
// sends.
func (t *Task) IgnoresTopology(o *testbench.Options, nodeArgs []string) bool {
	if o.Bin != "" || !t.IsEddysFlag("topology") {
		return false
	}
	nodes, err := t.Program.Services.Parse(t.workload, nodeArgs)
	return err == nil && nodes.Topology != nil && *nodes.Topology != "given"
}

// UnusedTopology returns a warning if --topology has the given value, but the nodes ignore it.
func (t *Task) UnusedTopology(flags *pflag.FlagSet, o *testbench.Options, value string, nodeArgs []string) []string {
	if !flags.Changed("topology") || !t.IgnoresTopology(o, nodeArgs) {
		return nil
	}
	return []string{"--topology " + value + " has no effect: with this strategy, " +
		"the nodes choose their own neighbours. To use the test's topology, add -- --topology given."}
}

// combine merges the challenge's node flags with the flags that the user gave. It returns an error if the result is
// invalid, for example because the user's flags belong to another strategy.
func (t *Task) combine(c program.Challenge, given []string) ([]string, error) {
	all := c.StrategyOn(t.Processes, given...)
	if _, err := t.Program.Services.Parse(c.Workload, all); err != nil {
		if _, alone := t.Program.Services.Parse(c.Workload, given); alone == nil {
			err = fmt.Errorf("%w. Challenge %s sets the strategy: override it with --strategy", err, c.Number)
		}
		return nil, err
	}
	return all, nil
}
