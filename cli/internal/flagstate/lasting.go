package flagstate

import (
	"fmt"
	"os"
	"slices"
)

// lastingFlag is a flag whose Set method has stored a value in a place that undo does not reach.
type lastingFlag struct {
	first     *variable // the flag before its first value
	values    []string  // the values of the last load that gave it any
	isMixed   bool      // loads have given it different values
	hasWarned bool
}

type lastingFlags map[flagID]*lastingFlag

// note records the values that a load has given to a flag.
func (all lastingFlags) note(d declared, v *variable) {
	switch f := all[d.id]; {
	case f == nil && v.hasEscaped(d):
		all[d.id] = &lastingFlag{first: v, values: d.values}
	case f != nil && len(d.values) > 0 && !slices.Equal(d.values, f.values):
		f.values = d.values
		f.isMixed = true
	}
}

// reset tries to set a flag to its default if it is about to get other values, and forgets the flag if that works. Only
// a flag that shows its value can confirm that.
func (all lastingFlags) reset(d declared) {
	f := all[d.id]
	if f == nil || f.first.final == f.first.initial || slices.Equal(d.values, f.values) {
		return
	}

	value, initial := d.flag.Value, f.first.initial
	if value.String() != initial {
		_ = value.Set(initial) // The comparison below detects a failure.
	}
	if value.String() == initial {
		delete(all, d.id)
	}
}

const (
	lastingCause  = "seems to keep its value in a package-level variable that Eddy cannot reset"
	lastingRemedy = "Declare the flag and its variable inside the service's function Flags, " +
		"give the flag to every run, or run the nodes with --bin"
)

// check returns an error if a run with the given flags would get the value of another run. If the run sets the flag
// too, its result is right unless Set adds to the earlier values. Nothing reveals that, so check only warns.
func (all lastingFlags) check(flags []declared) error {
	for _, d := range flags {
		switch f := all[d.id]; {
		case f == nil:
		case len(d.values) == 0:
			return fmt.Errorf("--%s %s, so a run without this flag would get the value of another run. %s",
				d.id.name, lastingCause, lastingRemedy)
		case f.isMixed && !f.hasWarned:
			f.hasWarned = true
			fmt.Fprintf(os.Stderr, "warning: --%s %s. Unless each value replaces the previous one, "+
				"the results are wrong. %s.\n", d.id.name, lastingCause, lastingRemedy)
		}
	}
	return nil
}
