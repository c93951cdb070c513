// Package service describes a service to the eddy command. A [Service] pairs a workload with the flags that configure a
// node, and a [Build] function creates the node from the parsed flags. Use [Fixed] for a service without flags.
//
// Package [eddy/cli] builds a command from these descriptions, and package [eddy/cli/builtin] describes Eddy's own
// services.
package service

import (
	"errors"
	"strings"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/internal/base/setting"
	"eddy/workload"
)

// Service describes a kind of node and the workload that tests it. The service is named after the workload.
type Service struct {
	Workload workload.Workload
	Short    string // one-line description, shown in lists of services
	Long     string // help text that explains the strategies; may be empty
	// Flags declares the service's flags and returns a function that builds the service once they are parsed. That
	// function returns an error that names any invalid flag; the defaults must be valid. Flags is nil for a workload
	// that has no service and only tests other programs, given with --bin.
	//
	// A command calls both functions many times, but never while a simulated node executes. The flags may be in local
	// or package-level variables. In either case, each simulated run gets its own values: runs with different flags
	// take turns, and before each turn, Eddy restores the flags' variables, calls Flags, parses the arguments and
	// builds the service. It cannot restore any other variable, so a function that assigns one must do so for all
	// arguments.
	//
	// Nor can it reset a flag.Func that assigns a package-level variable, so a run that omits such a flag gets the value
	// of another run. The function gets the arguments again before each turn, so it must replace the previous value
	// rather than append to it. For a list, use StringSlice or a flag.Value.
	//
	// Eddy cannot see what a flag.Func assigns. It suspects one that is declared only once, or that captures no local
	// variable, and warns if runs differ in such a flag. If a flag.Value shows the value of another run and cannot be
	// reset, the run fails with an error that names the flag. A value that leaks despite these checks makes the rows of a
	// benchmark equal. The headline of eddy bench therefore begins with "Caution" after that warning, and if rows with
	// different flags send exactly the same messages with every seed. None of these limits applies to a program of
	// --bin.
	//
	// A flag may have any name. It replaces a flag of that name which Eddy would add, such as --log-level.
	Flags func(*pflag.FlagSet) Build
	// Best maps the number of a challenge to the best flags for it, where they differ from the defaults.
	Best map[string]Strategy
	// Search lists the flags that eddy bench --goal varies if the user gives none. Each has the form "flag=v1,v2" or
	// "flag=low..high".
	Search []string
	// Bugs lists deliberate bugs, one of which the hidden flag --bug enables. They measure how well searches (eddy
	// hunt) and workloads (eddy mutate) find bugs. Hunt holds the flags of the runs that look for them, which all bugs
	// share. Only the command eddy has those two subcommands; other programs do not use these fields.
	Bugs []Bug
	Hunt []string
	// Record returns a readable description of a record in the service's journal. It is nil if the records are JSON.
	Record func(record []byte) string
	// Builtin marks a service in the list of Eddy's own. Those have their own sweeps, so eddy glomers gives them no
	// further runs, and their runs take no turns. Clear it if you replace Flags.
	Builtin bool

	own
}

// own holds the parts of a [Service] that only Eddy's own services have, because their types are internal.
type own struct {
	// Resolve returns the settings with which valid arguments make the nodes run in a test. It is ignored unless
	// Builtin is set.
	Resolve func(args []string, in setting.Cluster) setting.Setup
}

// Bug describes a deliberate bug in a service.
type Bug struct {
	Name   string
	Breaks string   // description of the bug, such as "a lease is held for too long"
	Flags  []string // service flags under which the bug has an effect
	Run    []string // run flags that override [Service.Hunt] if the bug needs other faults
}

// Build returns the service that the parsed flags describe. It may return a [Warning] together with a usable service.
// It must return promptly, because a command calls it many times: after 5 s, Eddy prints the line at which it waits.
type Build func() (node.Service, error)

// Warning is the error that a [Build] returns with a usable service when some of the given flags have no effect. Unused
// joins one error for each such flag.
type Warning struct{ Unused error }

// Error describes the flags that have no effect.
func (w Warning) Error() string { return w.Unused.Error() }

// BuildWith calls build. It converts a [Warning] into a list of sentences instead of returning it as an error.
func BuildWith(build Build) (built node.Service, warnings []string, err error) {
	built, err = build()
	if warning, ok := errors.AsType[Warning](err); ok {
		for line := range strings.Lines(setting.Flags(warning.Unused).Error()) {
			warnings = append(warnings, strings.TrimSuffix(line, "\n")+".")
		}
		err = nil
	}
	return built, warnings, err
}

// Strategy is a configuration of a service, expressed as flags.
type Strategy struct {
	Flags []string
	// Processes holds the flags to use when the nodes are real processes, whose message latency is higher and more
	// variable than in the simulator. If it is nil, Flags is used.
	Processes []string
	// Default restricts the strategy to runs in which the user gives no strategy flags. If it is false, the user's
	// flags are added to the strategy's.
	Default bool
	// Timing lists the names of flags, without hyphens, that are alternative ways to time the strategy, such as an
	// interval and a latency target. If the user gives one of them, the strategy's own values for all of them are
	// omitted.
	Timing []string
}

// Fixed returns a value for [Service.Flags] that declares no flags and always builds s.
func Fixed(s node.Service) func(*pflag.FlagSet) Build {
	return func(*pflag.FlagSet) Build {
		return func() (node.Service, error) { return s, nil }
	}
}
