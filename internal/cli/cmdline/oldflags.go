package cmdline

import (
	"slices"
	"strings"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/flagstate"
	"eddy/internal/cli/nodeflags"
)

// Translate returns a stored command with the flags of earlier releases replaced by today's. args are the arguments of
// eddy sim or eddy bench, which begin with a workload, or the arguments of a recorded node, which begin with serve.
// [Services.TranslateSweep] translates a whole benchmark.
//
// The command line does not accept these flags, but the commands in run.json, in the CSV file of a benchmark and in a
// recording are data, and must stay usable.
func (all Services) Translate(args []string) []string {
	if len(args) < 2 {
		return args
	}

	if args[0] == "serve" {
		t := translator{services: all, workload: args[1]}
		return slices.Concat(args[:2], t.nodeArgs(args[2:]))
	}
	return all.translator(args[0], args).command(args)
}

// A translator replaces the flags of earlier releases in one stored command, and in the results that belong to it.
type translator struct {
	services Services
	workload string
	hasBin   bool // The arguments of a program of --bin belong to that program, so they stay unchanged.
}

// translator returns the translator for the arguments of eddy sim or eddy bench.
func (all Services) translator(workload string, args []string) translator {
	test, _ := splitAfterDash(args)
	return translator{services: all, workload: workload, hasBin: nodeflags.Has(test, "bin")}
}

// splitAfterDash separates the arguments of the test, which include "--", from those of the nodes.
func splitAfterDash(args []string) (test, nodes []string) {
	if dash := slices.Index(args, "--"); dash >= 0 {
		return args[:dash+1], args[dash+1:]
	}
	return args, nil
}

// command translates the arguments of eddy sim or eddy bench.
func (t translator) command(args []string) []string {
	test, nodes := splitAfterDash(args)

	var now, configurations []string
	for i := 0; i < len(test); {
		f := nodeflags.Split(test[i:min(i+2, len(test))])[0]
		if f.Args[0] == "--config" && i+1 < len(test) { // Its value looks like another flag.
			f.Args = test[i : i+2]
		}
		i += len(f.Args)

		switch f.Name {
		case "vary", "vary-test":
			name, values, _ := strings.Cut(valueOf(f), "=")
			axis := t.axis(ranking.Axis{Flag: name, Values: strings.Split(values, ","), OfTest: f.Name == "vary-test"})
			if len(axis.Values) > 0 {
				now = append(now, rewritten(f, f.Name+"="+axis.Flag+"="+strings.Join(axis.Values, ","))...)
			}
		case "config":
			flags := t.configuration(valueOf(f))
			if !slices.Contains(configurations, flags) { // Two of them may have differed only in an omitted flag.
				configurations = append(configurations, flags)
				now = append(now, rewritten(f, "config="+flags)...)
			}
		case "baseline":
			now = append(now, rewritten(f, "baseline="+t.rowName(valueOf(f)))...)
		default:
			now = append(now, translateFlag(f, testSetting)...)
		}
	}
	return append(now, t.nodeArgs(nodes)...)
}

// nodeArgs translates the arguments of the nodes.
func (t translator) nodeArgs(args []string) (now []string) {
	for _, f := range nodeflags.Split(args) {
		now = append(now, translateFlag(f, t.nodeSetting)...)
	}
	return now
}

// translateFlag returns today's arguments for a flag, given a function that translates a setting NAME=VALUE.
func translateFlag(f nodeflags.Flag, translate func(setting string) string) []string {
	setting := f.Name + "=" + valueOf(f)
	switch current := translate(setting); current {
	case setting:
		return f.Args
	case "":
		return nil
	default:
		return rewritten(f, current)
	}
}

// testSetting returns today's form of the test's setting NAME=VALUE.
func testSetting(setting string) string {
	if value, found := strings.CutPrefix(setting, "deeds="); found {
		return "actions=" + value
	}
	return setting
}

// nodeSetting returns today's form of a service's setting NAME=VALUE, or "" if the setting is to be omitted.
func (t translator) nodeSetting(setting string) string {
	if t.hasBin {
		return setting
	}

	// A user's service may have a flag of any name. Only Eddy's own services hide the flag --bug.
	isOfEddy := func() bool {
		s, err := t.services.Named(t.workload)
		if err != nil {
			return false
		}
		flags := flagset.New(t.workload)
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
