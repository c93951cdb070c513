// Package withheld formats the warning about environment variables that a simulated program reads, but does not get.
package withheld

import "strings"

const reason = ", but the simulator withholds your environment variables, so that runs are reproducible. " +
	"Pass such a setting as a flag, after --."

// Warning returns the warning about the named variables.
func Warning(variables []string) string {
	return "The program reads $" + strings.Join(variables, ", $") + reason
}

// IsWarning reports whether text is a result of [Warning].
func IsWarning(text string) bool { return strings.HasSuffix(text, reason) }
