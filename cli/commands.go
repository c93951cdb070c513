//go:build !eddysim && !eddywasi

package cli

import (
	"embed"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"eddy/internal/cli/bench"
	"eddy/internal/cli/checkcmd"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/glomers"
	"eddy/internal/cli/help"
	"eddy/internal/cli/journalcmd"
	"eddy/internal/cli/maelstromcmd"
	"eddy/internal/cli/newcmd"
	"eddy/internal/cli/playcmd"
	"eddy/internal/cli/program"
	"eddy/internal/cli/remotecmd"
	"eddy/internal/cli/reproduce"
	"eddy/internal/cli/runscmd"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/servecmd"
	"eddy/internal/cli/simcmd"
	"eddy/internal/cli/testcmd"
	"eddy/internal/cli/topcmd"
	"eddy/internal/cli/tracecmd"
)

//go:embed help
var helpFiles embed.FS

// pages holds the help of the commands and the topics. See [help.Page] for the format.
var pages = help.Pages{Files: helpFiles}

// subcommand describes one of eddy's subcommands. The help lists it under the heading group, and describes it with the
// page of its name. A subcommand with an empty group has no page, and is not listed under any of these headings.
type subcommand struct {
	group, name string
	build       func(*program.Program) *cobra.Command // builds the command and declares its flags
}

// subcommands returns the program's subcommands, in the order in which the help lists them.
func (l commandLine) subcommands() []subcommand {
	all := []subcommand{
		{help.GroupRun, "test", testcmd.Command},
		{help.GroupRun, "sim", simcmd.Command},
		{help.GroupRun, "glomers", glomers.Command},
		{help.GroupInspect, "trace", tracecmd.Command},
		{help.GroupInspect, "top", topcmd.Command},
		{help.GroupInspect, "replay", reproduce.ReplayCommand},
		{help.GroupBench, "bench", benchCommand},
		{help.GroupWrite, "new", newcmd.Command},
		{help.GroupWrite, "serve", l.serveCommand},
		{help.GroupOthers, "play", playcmd.Command},
		{help.GroupOthers, maelstromcmd.Name, maelstromCommand},
		{help.GroupOthers, "cause", reproduce.CauseCommand},
		{help.GroupOthers, "runs", runsCommand},
		{help.GroupOthers, "check", checkcmd.Command},
		{help.GroupOthers, "journal", journalcmd.Command},
		{help.GroupOthers, "call", remotecmd.CallCommand},
		{help.GroupOthers, "worker", remotecmd.WorkerCommand},
	}
	for _, c := range program.DeveloperCommands {
		all = append(all, subcommand{help.GroupDevelopers, c.Name, c.Build})
	}
	all = append(all, subcommand{"", "version", versionCommand}, subcommand{"", program.RunWASIName, runWASICommand})

	return slices.DeleteFunc(all, func(c subcommand) bool {
		// A node must start quickly, so serve does not call Offered, which reads the templates.
		return c.name == "new" && serve.ServedBy(l.args) == "" && !newcmd.Offered(l.program)
	})
}

// cobra builds the command, with its help.
func (c subcommand) cobra(p *program.Program) *cobra.Command {
	if c.group == "" {
		return c.build(p)
	}
	return pages.Describe(c.name, c.build(p))
}

// helpPrinter returns the printer of the help for a program with the given subcommands.
func helpPrinter(p *program.Program, all []subcommand) *help.Printer {
	members := make(map[string][]string)
	for _, c := range all {
		members[c.group] = append(members[c.group], c.name)
	}

	sim := func() *cobra.Command { return simcmd.Command(p) }
	return &help.Printer{Program: p, Pages: pages, Members: members, Sim: sim}
}

func benchCommand(p *program.Program) *cobra.Command { return bench.New(p).Cobra() }

func runsCommand(p *program.Program) *cobra.Command { return runscmd.Command(p, pages) }

func (l commandLine) serveCommand(p *program.Program) *cobra.Command {
	return servecmd.Command(p, serve.ServedBy(l.args))
}

func maelstromCommand(p *program.Program) *cobra.Command {
	return maelstromcmd.Command(p, pages, dispatcher{p})
}

// dispatcher lets eddy maelstrom run the other subcommands.
type dispatcher struct{ program *program.Program }

func (d dispatcher) Has(name string) bool {
	all := commandLine{program: d.program}.subcommands()
	return slices.ContainsFunc(all, func(c subcommand) bool { return c.name == name })
}

func (d dispatcher) Execute(args []string) error { return commandLine{d.program, args}.execute() }

func versionCommand(*program.Program) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version of eddy and of Go",
		Args:  cobra.NoArgs,
		Run: func(*cobra.Command, []string) {
			fmt.Printf("%s %s, %s\n", filepath.Base(program.Name()), cmdline.Version(), runtime.Version())
		},
	}
}
