package flagstate

import (
	"fmt"
	"os"
	"slices"
)

// lastingFlag is a flag whose Set method may have stored a value in a place that undo does not reach.
type lastingFlag struct {
	first     *variable // the flag before its first value
	values    []string  // the values of the last load that gave it any
	isMixed   bool      // loads have given it different values
	hasWarned bool
}

// showsValue reports whether the flag's method String reveals the stored value.
func (f *lastingFlag) showsValue() bool { return f.first.final != f.first.initial }

type lastingFlags map[flagID]*lastingFlag

// note records the values that a load has given to a flag.
func (all lastingFlags) note(d declared, v *variable) {
	f := all[d.id]
	switch {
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
	if f == nil || !f.showsValue() || slices.Equal(d.values, f.values) {
		return
	}

	value := d.flag.Value
	initial := f.first.initial
	if value.String() != initial {
		_ = value.Set(initial) // The comparison below detects a failure.
	}
	if value.String() == initial {
		delete(all, d.id)
	}
}

const lastingRemedy = "declare the flag and its variable inside the service's function Flags, " +
	"or run the nodes with --bin"

func doubtOf(name string) string {
	return fmt.Sprintf("Eddy cannot reset --%s between runs. "+
		"If the flag stores its value in a package-level variable, a run may get the value of another run. "+
		"In that case, %s", name, lastingRemedy)
}

func warn(name string) { fmt.Fprintf(os.Stderr, "warning: %s.\n", doubtOf(name)) }

// check returns an error if a run with the given flags would certainly get the value of another run, because the flag
// shows that value. It only calls doubt if the flag hides its value, because its function may store nothing. It also
// does so if the run sets the flag: the result is then right unless Set adds to the earlier values, which is unknown.
func (all lastingFlags) check(flags []declared, doubt func(name string)) error {
	for _, d := range flags {
		f := all[d.id]
		if f == nil {
			continue
		}

		isOmitted := len(d.values) == 0
		if isOmitted && f.showsValue() {
			return fmt.Errorf("--%s keeps its value in a package-level variable that Eddy cannot reset, "+
				"so a run without this flag would get the value of another run. Give the flag to every run, %s",
				d.id.name, lastingRemedy)
		}

		if (isOmitted || f.isMixed) && !f.hasWarned {
			f.hasWarned = true
			doubt(d.id.name)
		}
	}
	return nil
}
