package nodeflags

import (
	"slices"
	"strings"

	"eddy/internal/base/setting"
)

// This file finds flags among the arguments of a node without declaring or setting them.
//
// It does not know the flags' types, so it takes the argument after --name for its value, unless that argument begins
// with a hyphen.

// A Flag is one use of a flag, or an argument that is not a flag.
type Flag struct {
	Name string   // the name without its hyphens; empty if Args is not a flag
	Args []string // the flag and its value, as they were given
}

// Split divides args into flags.
func Split(args []string) []Flag {
	var flags []Flag
	for len(args) > 0 {
		text, isFlag := strings.CutPrefix(args[0], "--")
		name, _, hasValue := strings.Cut(text, "=")

		flag := Flag{Args: args[:1]}
		if isFlag {
			flag.Name = name
		}
		valueFollows := isFlag && !hasValue && len(args) > 1 && !strings.HasPrefix(args[1], "-")
		if valueFollows {
			flag.Args = args[:2]
		}

		flags = append(flags, flag)
		args = args[len(flag.Args):]
	}
	return flags
}

// Values returns the last value that args give to each flag. A flag without a value is true.
func Values(args []string) (values []setting.Value) {
	for _, f := range Split(args) {
		if f.Name == "" {
			continue
		}

		_, text, hasValue := strings.Cut(f.Args[0], "=")
		if len(f.Args) > 1 {
			text = f.Args[1]
		} else if !hasValue {
			text = "true"
		}

		values = slices.DeleteFunc(values, func(earlier setting.Value) bool { return earlier.Name == f.Name })
		values = append(values, setting.Value{Name: f.Name, Text: text})
	}
	return values
}

// Has reports whether args contain a flag with one of the names.
func Has(args []string, names ...string) bool {
	return slices.ContainsFunc(Split(args), func(f Flag) bool { return slices.Contains(names, f.Name) })
}

// Without returns args without the flags that have one of the names.
func Without(args []string, names ...string) []string {
	var kept []string
	for _, f := range Split(args) {
		if !slices.Contains(names, f.Name) {
			kept = append(kept, f.Args...)
		}
	}
	return kept
}
