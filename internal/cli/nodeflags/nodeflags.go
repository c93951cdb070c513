// Package nodeflags finds flags among the arguments of a node, and decides whose flag a name is.
//
// A name that the service declares is the service's. Eddy adds its own flags only under the names that remain, and it
// looks them up with [OfEddy], so that it never mistakes a flag of a user's service for one of its own.
package nodeflags

import "github.com/spf13/pflag"

// annotation is the key that marks Eddy's own flags.
const annotation = "eddy"

// Add calls declare with an empty set, and then adds the declared flags to flags as Eddy's own. It omits a flag whose
// name is taken, and the variable of that flag keeps its default.
func Add(flags *pflag.FlagSet, declare func(*pflag.FlagSet)) {
	added := pflag.NewFlagSet(flags.Name(), pflag.ContinueOnError)
	declare(added)
	added.VisitAll(Mark)
	flags.AddFlagSet(added)
}

// Mark marks a flag as Eddy's own.
func Mark(f *pflag.Flag) {
	if f.Annotations == nil {
		f.Annotations = make(map[string][]string)
	}
	f.Annotations[annotation] = nil
}

// OfEddy returns a set with those of the flags that are Eddy's own. Both sets share their values.
func OfEddy(flags *pflag.FlagSet) *pflag.FlagSet {
	own := pflag.NewFlagSet(flags.Name(), pflag.ContinueOnError)
	flags.VisitAll(func(f *pflag.Flag) {
		if _, isMarked := f.Annotations[annotation]; isMarked {
			own.AddFlag(f)
		}
	})
	return own
}
