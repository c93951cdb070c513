package help

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/textfile"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/workers"
	"eddy/testbench"
)

// flagGroup holds the flags of one help topic, in the order in which they are listed.
type flagGroup struct {
	title string
	flags []string
}

// flagGroups returns the flag groups of the commands that run a cluster.
func (pages Pages) flagGroups() (groups []flagGroup) {
	for line := range strings.Lines(textfile.Embedded(pages.Files, "help/flags.txt")) {
		title, flags, _ := strings.Cut(line, ": ")
		groups = append(groups, flagGroup{title, WithFaultFlags(strings.Fields(flags))})
	}
	return groups
}

// WithFaultFlags replaces "{faults}" in a list of flag names with the flags of all faults.
func WithFaultFlags(names []string) []string {
	i := slices.Index(names, "{faults}")
	if i < 0 {
		return names
	}

	var faults []string
	options := testbench.Defaults(nil)
	for _, f := range options.Faults.All() {
		for _, s := range f.Settings {
			faults = append(faults, s.Name)
		}
	}
	return slices.Concat(names[:i], faults, names[i+1:])
}

// selected returns those of the named flags that exist, in the order of the names.
func selected(flags *pflag.FlagSet, names []string) *pflag.FlagSet {
	set := flagset.New("")
	set.SortFlags = false
	for _, name := range names {
		if f := flags.Lookup(name); f != nil {
			set.AddFlag(f)
		}
	}
	return set
}

// serveGroups returns the flag groups of the serve command.
func serveGroups(flags *pflag.FlagSet) []flagGroup {
	cluster := flagset.New("")
	workers.DeclareCluster(cluster)
	node := flagset.New("")
	serve.DeclareNode(node)

	own := nodeflags.OfEddy(flags)
	isOfService := func(name string) bool { return own.Lookup(name) == nil }
	overNATS := slices.DeleteFunc(flagset.Names(cluster), isOfService)
	ofOutput := slices.DeleteFunc(append(flagset.Names(node), "metrics"), isOfService)

	strategy := cmdline.Without(flags, slices.Concat(overNATS, ofOutput, []string{"help", helpAll}))
	return []flagGroup{
		{"Strategy", flagset.Names(strategy)},
		{"Cluster over NATS (docs/many-machines.md)", overNATS},
	}
}

// groupedFlags is the minimum number of flags for which the help groups them by topic.
const groupedFlags = 30

// FlagHelp returns the sections of a help text that describe flags. Many flags are grouped by topic.
func (pages Pages) FlagHelp(flags *pflag.FlagSet) string {
	rest := flagset.New("")
	rest.AddFlagSet(flags)

	var groups []flagGroup
	switch {
	case flags.Lookup("cluster") != nil:
		groups = serveGroups(flags)
	case len(flagset.Names(flags)) < groupedFlags:
		return flagSection("Flags", rest)
	default:
		groups = pages.flagGroups()
	}

	var b strings.Builder
	for _, group := range groups {
		b.WriteString(flagSection(group.title, selected(flags, group.flags)))
		rest = cmdline.Without(rest, group.flags)
	}
	b.WriteString(flagSection("Output and help", rest))
	return b.String()
}

// flagSection returns a section of the help that lists flags under a title, or "" if all of them are hidden.
func flagSection(title string, flags *pflag.FlagSet) string {
	if !flags.HasAvailableFlags() {
		return ""
	}
	return fmt.Sprintf("\n\n%s:\n%s", title, strings.TrimRight(cmdline.FlagUsages(flags, helpWidth), "\n"))
}

// Hide omits flags from a command's help. They are still parsed, so that using one produces a helpful error.
func Hide(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		flags.Lookup(name).Hidden = true
	}
}
