package cmdline

import (
	"slices"
	"strconv"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/cli/nodeflags"
	"eddy/testbench"
)

// Repeat returns the arguments that reproduce a simulated run: its seed, and every flag that differs from its default.
func Repeat(o testbench.Options, nodeArgs []string) []string {
	seedHasNone := o.Stalls == stalls.On && !stalls.HasStalls(o.Seed)
	if seedHasNone || o.Stalls == stalls.Off {
		o.Stalls = ""
	}
	return repeatFrom(o, nodeArgs, stalls.HasStalls(o.Seed))
}

// repeatFrom returns the arguments of a run or a sweep that starts at o.Seed. If --stalls is omitted, eddy sim chooses
// a value for it, whereas in a stored run its absence means no stalls. The arguments therefore always include --stalls
// for a run with stalls, and include it for a run without stalls if eddy sim might otherwise add them.
func repeatFrom(o testbench.Options, nodeArgs []string, couldStall bool) []string {
	if o.Stalls == "" && couldStall && o.DefaultStalls() == stalls.On {
		o.Stalls = stalls.Off
	}
	start := []string{"sim", o.Workload, "--seed", strconv.FormatUint(o.Seed, 10)}
	return slices.Concat(start, Arguments(o, nodeArgs)[1:])
}

// With returns a copy of args with flags inserted before the "--" that precedes the node arguments, or at the end if
// there is none.
func With(args []string, flags ...string) []string {
	dash := slices.Index(args, "--")
	if dash < 0 {
		dash = len(args)
	}
	return slices.Concat(args[:dash], flags, args[dash:])
}

// LastOfEach returns args without the flags that are overridden by a later flag of the same name. It keeps those
// of Eddy's flags whose values accumulate.
func LastOfEach(args []string) (kept []string) {
	flags := nodeflags.Split(args)
	for i, f := range flags {
		overrides := func(later nodeflags.Flag) bool { return later.Name != "" && later.Name == f.Name }
		accumulates := f.Name == "actor" || f.Name == "members"
		if accumulates || !slices.ContainsFunc(flags[i+1:], overrides) {
			kept = append(kept, f.Args...)
		}
	}
	return kept
}
