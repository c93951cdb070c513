package cmdline

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/suggest"
)

// ExplainUnknown adds a similar known flag to the error of an unknown one.
func ExplainUnknown(err error, flags *pflag.FlagSet) error {
	var missing *pflag.NotExistError
	if !errors.As(err, &missing) {
		return ExplainInvalid(err)
	}
	name := missing.GetSpecifiedName()
	if letters := missing.GetSpecifiedShortnames(); letters != "" { // a name after one dash, unless it is a single letter
		if name, _, _ = strings.Cut(letters, "="); len(name) == 1 {
			return err
		}
	}
	if near := suggest.Nearest(name, FlagNames(flags)); near != "" {
		return fmt.Errorf("%w; did you mean --%s?", err, near)
	}
	return err
}

// expected describes the values of flags whose own error is that of a parser, by the type of the flag.
var expected = map[string]string{
	"int":      "a whole number, such as 5",
	"int64":    "a whole number, such as 5",
	"uint64":   "a non-negative whole number, such as 5",
	"float64":  "a number, such as 0.5",
	"bool":     "true or false",
	"duration": "a duration with a unit, such as 5s or 200ms",
}

// ExplainInvalid turns the error of an invalid value into one that says what the flag expects.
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

// FlagNames returns the names of the flags in a set, in order.
func FlagNames(set *pflag.FlagSet) []string {
	var names []string
	set.VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	return names
}

// NewFlagSet returns a set that prints nothing.
func NewFlagSet(name string) *pflag.FlagSet {
	flags := pflag.NewFlagSet(name, pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	return flags
}
