package builtin

import "github.com/spf13/pflag"

// oldNames maps the names that flags had in earlier releases to their current names.
var oldNames = map[string]pflag.NormalizedName{"fault": "bug", "shelf": "cache-chunks"}

// currentName is a pflag normalisation function that translates old flag names to their current names.
func currentName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if current, old := oldNames[name]; old {
		return current
	}
	return pflag.NormalizedName(name)
}
