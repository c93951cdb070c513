// Package flagset creates sets of flags, and explains their errors.
package flagset

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
)

// ExplainUnknown extends an error about an unknown flag by suggesting a similar flag. It passes other errors to
// [ExplainInvalid].
func ExplainUnknown(err error, flags *pflag.FlagSet) error {
	var missing *pflag.NotExistError
	if !errors.As(err, &missing) {
		return ExplainInvalid(err)
	}

	name := missing.GetSpecifiedName()
	// Several letters after a single dash are treated as a long name with a missing dash.
	if letters := missing.GetSpecifiedShortnames(); letters != "" {
		name, _, _ = strings.Cut(letters, "=")
		if len(name) == 1 {
			return err
		}
	}

	if near := prose.Nearest(name, Names(flags)); near != "" {
		return fmt.Errorf("%w; did you mean --%s?", err, near)
	}
	return err
}

// expected maps a flag type to a description of its valid values. It covers the types for which pflag reports only a
// raw parser error.
var expected = map[string]string{
	"int":      "a whole number, such as 5",
	"int64":    "a whole number, such as 5",
	"uint64":   "a non-negative whole number, such as 5",
	"float64":  "a number, such as 0.5",
	"bool":     "true or false",
	"duration": "a duration with a unit, such as 5s or 200ms",
}

// ExplainInvalid rewrites an error about an invalid flag value to state what the flag expects.
func ExplainInvalid(err error) error {
	var invalid *pflag.InvalidValueError
	if !errors.As(err, &invalid) {
		return err
	}

	flag := invalid.GetFlag()
	value := cmp.Or(invalid.GetValue(), `""`)
	if takes, known := expected[flag.Value.Type()]; known {
		return fmt.Errorf("--%s %s: expected %s", flag.Name, value, takes)
	}
	return fmt.Errorf("--%s: %w", flag.Name, invalid.Unwrap())
}

// Names returns the names of the flags in a set, in order.
func Names(set *pflag.FlagSet) []string {
	var names []string
	set.VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	return names
}

// New returns a flag set that returns its errors and prints nothing.
func New(name string) *pflag.FlagSet {
	flags := pflag.NewFlagSet(name, pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	return flags
}
