package cmdline

import (
	"slices"
	"strconv"
	"strings"

	"eddy/internal/actorkit/stalls"
	"eddy/testbench"
)

// Repeat returns the arguments that reproduce a simulated run: its seed, and every flag that differs from its default.
func Repeat(o testbench.Options, nodeArgs []string) []string {
	if o.Stalls == stalls.On && !stalls.HasStalls(o.Seed) || o.Stalls == stalls.Off {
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
	return slices.Concat([]string{"sim", o.Workload, "--seed", strconv.FormatUint(o.Seed, 10)}, Arguments(o, nodeArgs)[1:])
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

// LastOfEach returns args without the flags that are overridden by a later flag of the same name.
func LastOfEach(args []string) (kept []string) {
	name := func(arg string) string {
		flag, _, _ := strings.Cut(arg, "=")
		return flag
	}
	for i := 0; i < len(args); i++ {
		end := i + 1
		if strings.HasPrefix(args[i], "--") && !strings.Contains(args[i], "=") && end < len(args) && !strings.HasPrefix(args[end], "-") {
			end++
		}
		again := func(arg string) bool { return strings.HasPrefix(arg, "--") && name(arg) == name(args[i]) }
		if !slices.ContainsFunc(args[end:], again) {
			kept = append(kept, args[i:end]...)
		}
		i = end - 1
	}
	return kept
}
