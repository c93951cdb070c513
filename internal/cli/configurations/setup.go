package configurations

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/base/redact"
	"eddy/internal/base/setting"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/program"
	"eddy/internal/cluster/machine"
	"eddy/internal/engine"
	"eddy/internal/findings/goroutines"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
)

// This file derives the description of a configuration from the options and arguments with which it runs.

// setupOf describes a valid configuration. The result has no credentials, because it is printed and stored.
func (s *Set) setupOf(c *Configuration) setting.Setup {
	setup, isOwn := command.OwnSetup(s.Program, &c.Options, c.NodeArgs)
	if !isOwn {
		// The declared default of a user's flag need not be what the nodes use, so only the arguments are known.
		setup.Values = nodeflags.Values(c.NodeArgs)
	}

	setup.Values = withOverrides(setup.Values, c)
	setup.Values = slices.DeleteFunc(append(setup.Values, s.valuesOfTest(c.Options)...), isCredential)
	if s.Capacity == nil { // A search has no single run.
		setup.Command = s.commandOf(c, isOwn)
	}
	return setup
}

func isCredential(v setting.Value) bool {
	arg := "--" + v.Name + "=" + v.Text
	return redact.Args([]string{arg})[0] != arg
}

// withOverrides adds a setting such as gossip/link/*:mailbox for each option of --actor, in the order in which they
// apply. It removes the settings that an option replaces, and the defaults that no longer hold for all actors.
func withOverrides(values []setting.Value, c *Configuration) []setting.Value {
	var texts []string
	for _, f := range nodeflags.Split(c.NodeArgs) {
		if f.Name == "actor" {
			texts = append(texts, strings.Split(nodeflags.Values(f.Args)[0].Text, overrides.Separator)...)
		}
	}

	all, err := overrides.ParseAll(append(texts, c.Options.Overrides...))
	if err != nil { // A user's program may have an --actor with another syntax.
		all, _ = overrides.ParseAll(c.Options.Overrides)
	} else {
		values = slices.DeleteFunc(values, func(v setting.Value) bool { return v.Name == "actor" })
	}

	for _, o := range all {
		options := strings.Split(o.Text[strings.LastIndexByte(o.Text, ':')+1:], ",")
		for i, key := range o.Keys {
			name := o.Pattern + ":" + key
			values = slices.DeleteFunc(values, func(v setting.Value) bool {
				isOfAllActors := v.Name == key && (key == "mailbox" || key == "overflow")
				isReplaced := isOfAllActors && (v.Minor || o.Pattern == overrides.Everything)
				return isReplaced || v.Name == name || covers(name, v.Name)
			})

			_, text, _ := strings.Cut(strings.TrimSpace(options[i]), "=")
			values = append(values, setting.Value{Name: name, Text: cmp.Or(text, "true")})
		}
	}
	return values
}

// notConditions lists the test's flags that only select what is checked or logged, or that are reported elsewhere.
var notConditions = []string{
	"actor", "bin", "seed", "strict", "lenient", "strict-actors", "no-actor-checks", "store-max",
	"log-stderr", "log-net-send", "log-net-recv",
}

// isUsual reports whether a flag of the test has the value that a benchmark gives it by default.
func (s *Set) isUsual(f *pflag.Flag) bool {
	text := f.Value.String()
	switch {
	case f.Name == "same-world":
		return text == "true"
	case f.Name == "jitter" && !s.Processes && s.Capacity == nil:
		return text == machine.Format(machine.Jitter)
	case f.Name == "stalls":
		return text == "" || text == stalls.Off
	case f.Name == "pauses":
		return text == "" || text == goroutines.PausesNever
	}
	return text == f.DefValue
}

// valuesOfTest returns the main conditions of the test, those that have the name of an axis, and those that do not have
// their usual values.
func (s *Set) valuesOfTest(o testbench.Options) (values []setting.Value) {
	declared := testbench.Defaults(s.Program.Workloads)
	flags := flagset.New("test")
	cmdline.Declare(flags, &declared)
	declared = o // The flags point into declared, so they take on the values of o.

	names := []string{"node-count", "rate", "time-limit", "latency", "nemesis"}
	flags.VisitAll(func(f *pflag.Flag) {
		hasAxis := slices.ContainsFunc(s.Axes, func(a ranking.Axis) bool { return a.Flag == f.Name })
		isVaried := hasAxis && f.Name != "bin" && f.Name != "actor"
		isUnusual := !s.isUsual(f) && !slices.Contains(notConditions, f.Name)
		if (isUnusual || isVaried) && !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
	})

	unused := o.Ineffective()
	if s.Capacity != nil {
		unused = append(unused, "rate")
	}

	for _, name := range names {
		text := cmdline.ValueOf(flags.Lookup(name))
		if name == "node-count" { // --nodes overrides it.
			text = strconv.Itoa(len(o.Nodes()))
		}
		if text != "" && !slices.Contains(unused, name) {
			values = append(values, setting.Value{Name: name, Text: text, OfTest: true})
		}
	}
	return values
}

// commandOf returns the command line that repeats the first run of a configuration.
func (s *Set) commandOf(c *Configuration, isOwn bool) string {
	nodeArgs := c.NodeArgs
	if isOwn { // Another program's flag may collect all its values.
		nodeArgs = cmdline.LastOfEach(nodeArgs)
	}

	args := cmdline.Repeat(c.Options, redact.Args(nodeArgs))
	if !s.Processes {
		return program.Command(args)
	}

	name := engine.NameBuiltin
	flags := args[2:] // They begin with --seed and its value.
	if s.Maelstrom {  // It has no seeds.
		name = engine.NameMaelstrom
		flags = slices.DeleteFunc(flags[2:], func(arg string) bool { return arg == "--same-world" })
	}
	return program.Command(slices.Concat([]string{"test", c.Options.Workload, "--engine", name}, flags))
}
