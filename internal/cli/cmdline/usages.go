package cmdline

import (
	"github.com/spf13/pflag"

	"eddy/internal/cli/flagset"
)

// FlagUsages lists flags for a help page, wrapped to width columns, or not at all if that is 0. Unlike pflag, it prints
// no "[=true|false]" after a switch, and no empty list as a default.
func FlagUsages(flags *pflag.FlagSet, width int) string {
	shown := flagset.New("")
	shown.SortFlags = flags.SortFlags
	flags.VisitAll(func(f *pflag.Flag) {
		copied := *f
		if f.DefValue == "[]" || f.Value.Type() == "bool" {
			copied.Value = struct{ pflag.Value }{f.Value} // This hides the Go type, by which pflag recognizes both.
		}
		if f.DefValue == "[]" {
			copied.DefValue = ""
		}
		shown.AddFlag(&copied)
	})
	return shown.FlagUsagesWrapped(width)
}
