package cmdline

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/base/prose"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/serve"
	"eddy/internal/cluster/machine"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/history"
)

// Declare declares the flags of a run: Maelstrom's flags, with the same names and defaults, and the flags of the
// built-in engine and the simulator. It also enables the sharing of long lists in the history, because all commands can
// read such histories.
func Declare(flags *pflag.FlagSet, o *testbench.Options) {
	o.ShareLists = history.ListBytesMin
	own := map[string]pflag.Value{ // flags that have a custom syntax
		"time-limit":       Seconds(&o.TimeLimit),
		"nemesis-interval": Seconds(&o.NemesisInterval),
		"latency":          Milliseconds(&o.LatencyMs),
		"latency-dist":     distribution(&o.LatencyDist),
		"store-max":        mebibytes(&o.StoreBytesMax),
		"bandwidth":        bandwidth(&o.Bandwidth),
		"actor":            (*serve.Overrides)(&o.Overrides),
		"actions":          actions(&o.Actions),
		"branch":           branches(&o.Branches),
		"order":            order(&o.Order),
		"jitter":           value[time.Duration]{&o.Jitter, "duration", time.ParseDuration, machine.Format},
	}

	for _, s := range o.Settings() {
		if value := own[s.Name]; value != nil {
			flags.Var(value, s.Name, s.Usage())
		} else {
			service.DeclareFlag(flags, s)
		}
	}
}

// Arguments returns the workload and the flags that reproduce a simulated run, except for the seed.
func Arguments(o testbench.Options, nodeArgs []string) []string {
	args := append([]string{o.Workload}, Flags(o, "seed")...)
	if o.Trace.On() {
		for _, s := range o.Trace.Settings() {
			value := fmt.Sprint(reflect.ValueOf(s.Field).Elem())
			if value != fmt.Sprint(s.Default) && value != "0" {
				args = append(args, "--"+s.Name, value)
			}
		}
	}

	if len(nodeArgs) > 0 {
		args = append(args, "--")
		args = append(args, nodeArgs...)
	}
	return args
}

// Flags returns the flags for all options that differ from their defaults, except for the flags named in but.
func Flags(o testbench.Options, but ...string) []string {
	var args []string
	for _, f := range flagValues(o, but...) {
		if f.isBool {
			args = append(args, strings.TrimSuffix("--"+f.name+"="+f.value, "=true"))
			continue
		}
		args = append(args, "--"+f.name, f.value)
	}
	return args
}

// flagValue is a flag whose value differs from the default.
type flagValue struct {
	name, value string
	isBool      bool
}

func flagValues(o testbench.Options, but ...string) []flagValue {
	shown := testbench.Defaults(o.Workloads)
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	Declare(set, &shown)
	shown = o // The flags point into shown, so they take on the values of o.

	var all []flagValue
	ineffective := o.Ineffective()
	set.VisitAll(func(f *pflag.Flag) {
		if slices.Contains(ineffective, f.Name) || slices.Contains(but, f.Name) || f.Value.String() == f.DefValue {
			return
		}
		all = append(all, flagValue{f.Name, ValueOf(f), f.Value.Type() == "bool"})
	})
	return all
}

// ValueOf returns the value of a flag in command-line syntax.
func ValueOf(f *pflag.Flag) string {
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return strings.Join(list.GetSlice(), ",")
	}
	return f.Value.String()
}

// Parse parses arguments in the form that [Arguments] returns. They may also include a seed. Parse does not validate
// the options.
func Parse(all workload.Workloads, args []string) (o testbench.Options, nodeArgs []string, err error) {
	o, nodeArgs, _, err = parse(all, args)
	return o, nodeArgs, err
}

// ParseGiven is like [Parse] for arguments that a person may have written. It checks them and returns the same errors
// as the command line would.
func ParseGiven(all workload.Workloads, args []string) (o testbench.Options, nodeArgs []string, err error) {
	o, nodeArgs, flags, err := parse(all, args)
	if err != nil {
		return o, nil, err
	}
	if names := all.Names(); !slices.Contains(names, o.Workload) {
		return o, nil, fmt.Errorf("there is no workload %q%s", o.Workload, prose.Suggest(o.Workload, names))
	}

	FitConcurrency(flags, &o)
	return o, nodeArgs, CheckValues(flags, &o)
}

func parse(
	all workload.Workloads, args []string,
) (o testbench.Options, nodeArgs []string, flags *pflag.FlagSet, err error) {
	if len(args) == 0 {
		return o, nil, nil, errors.New("the arguments do not specify a workload")
	}

	o = testbench.Defaults(all)
	flags = flagset.New("sim")
	Declare(flags, &o)
	trace := serve.DeclareTrace(flags)

	o.Workload = args[0]
	own := args[1:]
	if dash := slices.Index(own, "--"); dash >= 0 {
		nodeArgs = own[dash+1:]
		own = own[:dash]
	}
	if err := flags.Parse(own); err != nil {
		return o, nil, flags, flagset.ExplainUnknown(err, flags)
	}
	if flags.NArg() > 0 {
		return o, nil, flags, fmt.Errorf("%q is not a flag", flags.Arg(0))
	}

	if o.Bin != "" && trace.Mode != node.TraceOff {
		o.Trace, err = trace.Options()
	}
	return o, nodeArgs, flags, err
}
