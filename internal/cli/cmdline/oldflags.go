package cmdline

import (
	"slices"
	"strings"

	"eddy/internal/cli/flagstate"
	"eddy/internal/cli/nodeflags"
)

// Translate returns a stored command with the flags of earlier releases replaced by today's. args are the arguments of
// eddy sim or eddy bench, which begin with a workload, or the arguments of a recorded node, which begin with serve.
//
// The command line does not accept these flags, but the commands in run.json, in the CSV file of a benchmark and in a
// recording are data, and must stay usable.
func (all Services) Translate(args []string) []string {
	if len(args) < 2 {
		return args
	}

	workload := args[0]
	firstNodeArg := len(args)
	if args[0] == "serve" {
		workload = args[1]
		firstNodeArg = 2
	} else if dash := slices.Index(args, "--"); dash >= 0 {
		firstNodeArg = dash + 1
	}

	// The arguments of a program of --bin belong to that program.
	test := nodeflags.Split(args[:firstNodeArg])
	hasBin := slices.ContainsFunc(test, func(f nodeflags.Flag) bool { return f.Name == "bin" })
	ofNode := func(setting string) string {
		if hasBin {
			return setting
		}
		return all.translateSetting(workload, setting)
	}

	var now []string
	for _, f := range test {
		switch f.Name {
		case "deeds":
			now = append(now, rewritten(f, "actions="+valueOf(f))...)
		case "vary":
			if axis := ofNode(valueOf(f)); axis != "" {
				now = append(now, rewritten(f, "vary="+axis)...)
			}
		default:
			now = append(now, f.Args...)
		}
	}

	for _, f := range nodeflags.Split(args[firstNodeArg:]) {
		setting := f.Name + "=" + valueOf(f)
		if current := ofNode(setting); current == setting {
			now = append(now, f.Args...)
		} else if current != "" {
			now = append(now, rewritten(f, current)...)
		}
	}
	return now
}

// translateSetting returns today's form of a service's setting NAME=VALUE, or "" if the setting is to be omitted.
func (all Services) translateSetting(workload, setting string) string {
	// A user's service may have a flag of any name. Only Eddy's own services hide the flag --bug.
	isOfEddy := func() bool {
		s, err := all.Named(workload)
		if err != nil {
			return false
		}
		flags := NewFlagSet(workload)
		flagstate.Declare(s, flags)
		bug := flags.Lookup("bug")
		name, _, _ := strings.Cut(setting, "=")
		return bug != nil && bug.Hidden && (name == "bug" || flags.Lookup(name) == nil)
	}

	switch name, value, _ := strings.Cut(setting, "="); {
	case (name == "bug" || name == "fault") && value == "missed-in-transfer" && isOfEddy():
		return "" // This bug of kafka no longer exists. Few runs triggered it, so most stay the same without it.
	case name == "fault" && isOfEddy():
		return "bug=" + value
	case name == "shelf" && isOfEddy():
		return "cache-chunks=" + value
	case name == "idle" && isOfEddy():
		return "" // This flag of kafka had no effect.
	}
	return setting
}

// valueOf returns the value of a flag, or "" if it has none.
func valueOf(f nodeflags.Flag) string {
	if len(f.Args) > 1 {
		return f.Args[1]
	}
	_, value, _ := strings.Cut(f.Args[0], "=")
	return value
}

// rewritten returns the arguments for a setting NAME=VALUE, in the same form as those of f: one argument or two.
func rewritten(f nodeflags.Flag, setting string) []string {
	return strings.SplitN("--"+setting, "=", len(f.Args))
}
