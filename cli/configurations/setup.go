package configurations

import (
	"slices"
	"strconv"

	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/cli/internal/flagargs"
	"eddy/cli/program"
	"eddy/internal/setting"
	"eddy/internal/text/redact"
	"eddy/testbench"
	"eddy/testbench/engine"
)

// This file derives the description of a configuration from the options and arguments with which it runs.

// setupOf describes a valid configuration. The result has no credentials, because it is printed and stored.
func (s *Set) setupOf(c *Configuration) setting.Setup {
	setup, isOwn := command.OwnSetup(s.Program, &c.Options, c.NodeArgs)
	if !isOwn { // The declared default of a user's flag need not be what the nodes use, so only the arguments are known.
		setup.Values = flagargs.Values(c.NodeArgs)
	}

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

// valuesOfTest returns the main conditions of the test, and the test's flags that have the name of an axis.
func (s *Set) valuesOfTest(o testbench.Options) (values []setting.Value) {
	declared := testbench.Defaults(s.Program.Workloads)
	flags := cmdline.NewFlagSet("test")
	cmdline.Declare(flags, &declared)
	declared = o // The flags point into declared, so they take on the values of o.

	names := []string{"node-count", "rate", "time-limit", "latency", "nemesis"}
	for _, a := range s.Axes {
		if !slices.Contains(names, a.Flag) && a.Flag != "bin" && flags.Lookup(a.Flag) != nil {
			names = append(names, a.Flag)
		}
	}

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
