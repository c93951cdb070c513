package cmdline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/serve"
	"eddy/internal/engine/programs"
	"eddy/testbench"
	"eddy/workload"
)

// Axes is a flag value that collects --vary and --vary-test in command-line order, which is also the order of the
// table's columns.
type Axes struct {
	To     *[]ranking.Axis
	OfTest bool
}

func (a Axes) String() string { return "" }
func (a Axes) Type() string   { return "flag=v1,v2,..." }

func (a Axes) Set(text string) error {
	flag, values, found := strings.Cut(text, "=")
	flag = strings.TrimLeft(flag, "-")
	if !found || flag == "" || values == "" {
		return fmt.Errorf("%q: expected a flag and its values, such as interval=50ms,100ms", text)
	}

	if low, high, isRange := strings.Cut(values, ".."); isRange {
		between, ok := ranking.Between(low, high)
		if !ok {
			return fmt.Errorf("%q: expected a range of two positive numbers or durations, such as interval=50ms..1s",
				text)
		}
		values = strings.Join(between, ",")
	}

	added := ranking.Axis{Flag: flag, OfTest: a.OfTest || isOfActors(flag)}
	for value := range strings.SplitSeq(values, ",") {
		if slices.Contains(added.Values, value) {
			return fmt.Errorf("%q: %s appears twice", text, value)
		}
		added.Values = append(added.Values, value)
	}
	*a.To = append(*a.To, added)
	return nil
}

// isOfActors reports whether an axis name is an actor pattern followed by a setting, such as gossip/link/*:mailbox.
func isOfActors(flag string) bool { return strings.Contains(flag, ":") }

// TestFlag returns the name and value of the test flag that corresponds to a value of the axis.
func TestFlag(a ranking.Axis, value string) (name, text string) {
	if isOfActors(a.Flag) {
		return "actor", a.Flag + "=" + value
	}
	return a.Flag, value
}

// AxisFlags returns the axis as command-line arguments.
func AxisFlags(a ranking.Axis) []string {
	if ofConfigurations(a) {
		var words []string
		for _, value := range a.Values {
			words = append(words, "--config", value)
		}
		return words
	}

	flag := "--vary"
	switch {
	case a.OfPrograms():
		return []string{"--bin", strings.Join(a.Values, ",")}
	case a.OfTest && !isOfActors(a.Flag):
		flag = "--vary-test"
	}
	return []string{flag, a.Flag + "=" + strings.Join(a.Values, ",")}
}

// Configurations is a flag value that collects --config. Each value is a set of strategy flags. Together the values
// form one axis, which allows comparing configurations that do not form a grid.
type Configurations struct{ To *[]ranking.Axis }

// defaultConfiguration is the label of the configuration that has no flags.
const defaultConfiguration = "(default)"

func (c Configurations) String() string { return "" }
func (c Configurations) Type() string   { return "'strategy flags'" }

func (c Configurations) Set(text string) error {
	value := cmp.Or(strings.Join(strings.Fields(text), " "), defaultConfiguration)
	i := slices.IndexFunc(*c.To, ofConfigurations)
	if i < 0 {
		i = len(*c.To)
		*c.To = append(*c.To, ranking.Axis{Flag: ranking.Configurations})
	}

	if slices.Contains((*c.To)[i].Values, value) {
		return fmt.Errorf("%q appears twice", value)
	}
	(*c.To)[i].Values = append((*c.To)[i].Values, value)
	return nil
}

func ofConfigurations(a ranking.Axis) bool { return a.Flag == ranking.Configurations }

// AxisArguments returns the strategy flags for a value of the axis.
func AxisArguments(a ranking.Axis, value string) []string {
	switch {
	case !ofConfigurations(a):
		return []string{"--" + a.Flag + "=" + value}
	case value == defaultConfiguration:
		return nil
	}
	return strings.Fields(value)
}

// notVaried lists the test flags that cannot be used as an axis.
var notVaried = []string{"actor", "bin", "seed", "log-stderr", "log-net-send", "log-net-recv"}

// PlaceAxes decides for each axis whether it varies a strategy flag or a test flag. If both have a flag of that name,
// such as topology, --vary refers to the strategy flag and --vary-test to the test flag. With --bin, the strategy flags
// are unknown, so both refer to the test flag.
func PlaceAxes(
	services Services, workloads workload.Workloads, of *testbench.Options, all []ranking.Axis,
) ([]ranking.Axis, error) {
	strategy := serve.Strategy{Set: flagset.New("program")} // The flags of a program given with --bin are unknown.
	if of.Bin == "" {
		var err error
		strategy, err = services.Strategy(of.Workload)
		if err != nil {
			return nil, err
		}
	}

	o := testbench.Defaults(workloads)
	test := flagset.New("test")
	Declare(test, &o)

	var resolved []ranking.Axis
	for _, a := range all {
		if err := resolveAxis(&a, of, strategy.Set, test); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(resolved, a.HasSameFlag) {
			return nil, fmt.Errorf("--vary %s appears twice: list all its values in one flag", a.Flag)
		}
		resolved = append(resolved, a)
	}
	return resolved, nil
}

// resolveAxis sets a.OfTest if the axis varies a test flag. It returns an error if the axis names no flag that can be
// varied.
func resolveAxis(a *ranking.Axis, of *testbench.Options, strategy, test *pflag.FlagSet) error {
	isTestFlag := test.Lookup(a.Flag) != nil && !slices.Contains(notVaried, a.Flag)
	isStrategyFlag := strategy.Lookup(a.Flag) != nil
	variesProgram := a.OfPrograms() && len(programs.Paths(of.Bin)) > 0

	switch {
	case ofConfigurations(*a), isOfActors(a.Flag), variesProgram:
	case !a.OfTest && isStrategyFlag:
	case isTestFlag:
		a.OfTest = true
	case a.OfTest && isStrategyFlag:
		return fmt.Errorf("--vary-test %s: this flag is the nodes', not the test's; use --vary %[1]s=%s",
			a.Flag, strings.Join(a.Values, ","))
	case a.OfTest:
		hint := ""
		if near := prose.Nearest(a.Flag, flagset.Names(Without(test, notVaried))); near != "" {
			hint = "; did you mean " + near + "?"
		}
		return fmt.Errorf("--vary-test %s: not a test flag that can be varied%s", a.Flag, hint)
	case of.Bin != "" && slices.Contains(notVaried, a.Flag):
		return fmt.Errorf("--vary %s: the test's flag of this name cannot be varied. "+
			"To set the flag --%[1]s of %s, use --config '--%[1]s=%[3]s'", a.Flag, of.Bin, a.Values[0])
	case of.Bin != "" && isNodeFlag(a.Flag): // It is spelt correctly, even if it resembles a test flag, as trace does.
	case of.Bin != "": // Assume that it is one of the program's flags.
		if near := prose.Misspelt(a.Flag, flagset.Names(Without(test, notVaried))); near != "" {
			return fmt.Errorf("--vary %s: did you mean the test flag %s? "+
				"To set the strategy flag --%s of %s, use --config '--%s=%s'",
				a.Flag, near, a.Flag, of.Bin, a.Flag, a.Values[0])
		}
	default:
		return fmt.Errorf("--vary %s: neither a strategy flag of %s nor a test flag that can be varied; "+
			"the strategy flags are %s", a.Flag, of.Workload, strings.Join(flagset.Names(strategy), ", "))
	}
	return nil
}

// UnusedOfAxes is like [unusedOfFaults] for a sweep. It reports the options of faults that are not enabled at any point
// of the grid.
func UnusedOfAxes(flags *pflag.FlagSet, axes []ranking.Axis, o *testbench.Options) []string {
	requested := slices.Clone(o.Nemesis)
	varied := map[string]bool{}
	for _, a := range axes {
		if a.OfTest {
			varied[a.Flag] = true
		}
		if a.OfTest && a.Flag == "nemesis" {
			requested = append(requested, a.Values...)
		}
	}

	at := *o
	if varied["operations"] {
		at.OperationCount = 1 // Every point of the grid is an ordered run.
	}
	return unusedOfFaults(&at, requested, func(flag string) bool { return flags.Changed(flag) || varied[flag] })
}

// Without returns a copy of the flag set that omits the named flags.
func Without(flags *pflag.FlagSet, names []string) *pflag.FlagSet {
	rest := flagset.New("")
	flags.VisitAll(func(f *pflag.Flag) {
		if !slices.Contains(names, f.Name) {
			rest.AddFlag(f)
		}
	})
	return rest
}
