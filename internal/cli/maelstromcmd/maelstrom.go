// Package maelstromcmd implements eddy maelstrom, which offers Maelstrom's command line without a JVM. It owns the
// emulation of Maelstrom's commands, and of Jepsen's output and exit statuses.
package maelstromcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"eddy/internal/base/prose"
	"eddy/internal/base/setting"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/help"
	"eddy/internal/cli/program"
	"eddy/internal/cli/runscmd"
	"eddy/internal/cli/runsize"
	"eddy/internal/engine"
	"eddy/internal/engine/realtime"
	"eddy/internal/show/jepsen"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Name is the name of the subcommand that emulates Maelstrom. Running eddy through a link with this name has
// the same effect as the subcommand.
const Name = "maelstrom"

// maelstromCommands lists the commands of Maelstrom itself.
var maelstromCommands = []string{"analyze", "demo", "doc", "serve", "test"}

// CalledAs returns the effective arguments of a program that was started under the given name. If the name is
// [Name], it prepends that subcommand.
func CalledAs(name string, args []string) []string {
	if strings.TrimSuffix(filepath.Base(name), ".exe") == Name {
		return append([]string{Name}, args...)
	}
	return args
}

// These are Jepsen's exit statuses; see jepsen.cli/run! and single-test-cmd.
const (
	jepsenValid        = 0
	jepsenInvalid      = 1
	jepsenUnknown      = 2
	jepsenInterrupted  = 130 // the JVM's exit status after Ctrl-C
	jepsenBadArguments = 254
	jepsenError        = 255
)

// maelstromCommand implements `eddy maelstrom`, which offers Maelstrom's command line without needing a JVM.
type maelstromCommand struct {
	program *program.Program
	pages   help.Pages
	eddy    Dispatcher
}

// A Dispatcher gives access to the other commands of the program.
type Dispatcher interface {
	// Has reports whether the program has a command of this name.
	Has(name string) bool
	// Execute runs a command line that begins with the name of a command.
	Execute(args []string) error
}

// Command returns the command eddy maelstrom. It passes the commands that Maelstrom does not have to eddy.
func Command(p *program.Program, pages help.Pages, eddy Dispatcher) *cobra.Command {
	c := &maelstromCommand{program: p, pages: pages, eddy: eddy}
	return &cobra.Command{
		DisableFlagParsing: true, // Errors in Maelstrom's flags must produce Jepsen's exit statuses.
		RunE:               c.run,
	}
}

// run runs the command of Maelstrom or of eddy that args begin with.
func (c *maelstromCommand) run(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		fmt.Println(help.Reflowed(cmd.Long))
		return command.ExitStatus(jepsenBadArguments)
	}

	switch name := args[0]; {
	case name == "help" || name == "--help" || name == "-h":
		fmt.Println(help.Reflowed(cmd.Long))
		return nil
	case name == "test":
		return c.test(args[1:])
	case c.isEddys(args):
		return c.eddy.Execute(args)
	case name == "serve":
		return serveRuns(c.program, args[1:])
	case name == "analyze":
		return c.analyze(args[1:])
	case name == "doc":
		return failMaelstrom(jepsenBadArguments, errors.New("doc is not supported: "+
			"read Maelstrom's workload documentation at https://github.com/jepsen-io/maelstrom/tree/main/doc"))
	case name == "demo":
		return failMaelstrom(jepsenBadArguments, errors.New("demo is not supported, "+
			"because it runs Maelstrom's example programs: use eddy glomers to run Eddy's services"))
	}

	err := fmt.Errorf("unknown command %q%s", args[0], prose.Suggest(args[0], maelstromCommands))
	return failMaelstrom(jepsenBadArguments, err)
}

// isEddys reports whether the arguments begin with a command that eddy has but Maelstrom does not. Such commands must
// work here too, because reports suggest them under the name by which the program was started. "serve" followed by a
// service, which starts a node, is one of them.
func (c *maelstromCommand) isEddys(args []string) bool {
	if slices.Contains(maelstromCommands, args[0]) {
		return args[0] == "serve" && len(args) > 1 && slices.Contains(c.program.Services.Names(), args[1])
	}
	return args[0] != Name && c.eddy.Has(args[0])
}

// analyze implements `maelstrom analyze`. Like eddy check, it checks a stored run again.
func (c *maelstromCommand) analyze(args []string) error {
	flags := flagset.New("analyze")
	run := flags.StringP("test", "t", "-1",
		"`run` to check again: its directory, or its index in the store (0 is the first, -1 the latest)")
	wantsHelp := flags.BoolP("help", "h", false, "print this help")

	err := flags.Parse(args)
	if *wantsHelp {
		fmt.Println("Usage: " + Name + " analyze [flags]\n\nChecks a stored run again, with the options of the run. " +
			"The exit status is that of eddy check." + c.pages.FlagHelp(flags))
		return nil
	}
	if err != nil {
		return failMaelstrom(jepsenBadArguments, flagset.ExplainUnknown(err, flags))
	}

	dir := *run
	if index, err := strconv.Atoi(*run); err == nil {
		names, err := stored.New(stored.DefaultStore, c.program.Workloads).Names()
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}

		if index < 0 {
			index += len(names)
		}
		if index < 0 || index >= len(names) {
			size := report.Plural(len(names), "run", "runs")
			return failMaelstrom(jepsenError, fmt.Errorf("-t %s: the store has %s", *run, size))
		}
		dir = filepath.Join(stored.DefaultStore, names[index])
	}
	return c.eddy.Execute([]string{"check", "--lenient", dir})
}

// failMaelstrom prints err and returns the given Jepsen exit status. If err is nil, it returns nil.
func failMaelstrom(status command.ExitStatus, err error) error {
	if err == nil {
		return nil
	}
	fmt.Fprintf(os.Stderr, "maelstrom: %v\n", setting.Flags(err))
	return status
}

// test implements `maelstrom test` with the built-in engine.
func (c *maelstromCommand) test(args []string) error {
	t, err := cmdline.ParseMaelstromTest(c.program.Workloads, args)
	if err != nil {
		return failMaelstrom(jepsenBadArguments, err)
	}
	if t.Help {
		fmt.Println(c.usageOfTest(t))
		return nil
	}

	if _, err := realtime.FindProgram(t.Options.Bin); err != nil {
		return failMaelstrom(jepsenError, err)
	}
	large, err := runsize.Check(&t.Options, runsize.Processes, runsize.Cluster{})
	if err != nil {
		return failMaelstrom(jepsenBadArguments, err)
	}
	t.Warnings = append(t.Warnings, large...)

	if err := jepsen.Current(stored.DefaultStore); err != nil {
		t.Warnings = append(t.Warnings, "The link store/current could not be updated: "+err.Error()+".")
	}
	command.Warn(t.Warnings)

	t.Options.NoProgressCheck = true
	meta := report.Meta{Flags: os.Args[1:], Warnings: t.Warnings, NodeOf: t.Options.NodeOf()}
	return command.Repeated(os.Stdout, t.Count, func(int) error {
		job := command.Outputs{Store: stored.DefaultStore}.Job(t.Options, meta)
		var release func()
		job.Interrupts, release = realtime.Interrupts()
		outcome := engine.Builtin(nil).Run(job)
		release()
		return reportAsJepsen(&outcome)
	})
}

// reportAsJepsen writes Jepsen's files and prints the results in Jepsen's format. Eddy's own report goes to standard
// error, before Jepsen's final line.
func reportAsJepsen(outcome *testbench.Outcome) error {
	if outcome.Err != nil {
		if err := report.CouldNotRun(os.Stderr, setting.Flags(outcome.Err), outcome.Meta); err != nil {
			return err
		}
		return command.ExitStatus(jepsenError)
	}

	command.ExplainTest(outcome, false)
	if crash := crashed(outcome.Results.Problems); crash != "" && !outcome.Interrupted {
		err := jepsen.SaveHistory(outcome, crash)
		noteUnsaved(outcome, err)
		if err := report.Terminal(os.Stderr, outcome.Results, outcome.Meta); err != nil {
			return err
		}
		return failMaelstrom(jepsenError, errors.New(crash))
	}

	results, err := jepsen.Save(outcome)
	noteUnsaved(outcome, err)
	fmt.Printf("%s\n\n", results)
	if err := report.Terminal(os.Stderr, outcome.Results, outcome.Meta); err != nil {
		return err
	}

	if outcome.Interrupted {
		return command.ExitStatus(jepsenInterrupted)
	}
	fmt.Printf("\n%s\n", jepsen.LastLine(outcome.Results.Valid))
	return command.StatusError(jepsenStatus(outcome.Results.Valid))
}

// noteUnsaved adds the error from writing Jepsen's files, if there is one, to the warnings of an outcome.
func noteUnsaved(outcome *testbench.Outcome, err error) {
	if err != nil {
		warning := "Some Jepsen files could not be written: " + err.Error() + "."
		outcome.Meta.Warnings = append(outcome.Meta.Warnings, warning)
	}
}

// crashed returns Maelstrom's message for the first node that exited during the run, or "" if none did. Maelstrom
// produces no results in that case, because it fails to stop the node.
func crashed(problems []checker.Problem) string {
	for _, p := range problems {
		if p.Kind == checker.Exit {
			return fmt.Sprintf("Node %s crashed with %s", p.Node, p.About)
		}
	}
	return ""
}

// jepsenStatus returns Jepsen's exit status for a verdict.
func jepsenStatus(v checker.Verdict) int {
	switch v {
	case checker.Valid:
		return jepsenValid
	case checker.Invalid:
		return jepsenInvalid
	}
	return jepsenUnknown
}

// usageOfTest returns the help of `maelstrom test`.
func (c *maelstromCommand) usageOfTest(t *cmdline.MaelstromTest) string {
	t.HideJVM()
	help.Hide(t.Flags, command.OnlySimulated...)
	help.Hide(t.Flags, "no-actor-checks") // This command does not check the source.
	t.Flags.Lookup("bin").Usage = "`program` that runs a node"

	return fmt.Sprintf(`Usage: %s test --bin PROGRAM [flags] [program arguments]

Exit status: %d valid, %d invalid, %d unknown, %d wrong arguments, %d the test could not run.`,
		Name, jepsenValid, jepsenInvalid, jepsenUnknown, jepsenBadArguments, jepsenError) + c.pages.FlagHelp(t.Flags)
}

// serveRuns implements `maelstrom serve`.
func serveRuns(p *program.Program, args []string) error {
	c := runscmd.Server{Program: p, First: program.Command(nil) + " test -w echo --bin NODE"}
	flags := flagset.New("serve")
	c.Declare(flags)
	flags.StringVar(&c.Store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	wantsHelp := flags.BoolP("help", "h", false, "print this help")

	if err := flags.Parse(args); err != nil {
		return failMaelstrom(jepsenBadArguments, flagset.ExplainUnknown(err, flags))
	}
	if flags.NArg() > 0 {
		err := fmt.Errorf("unexpected argument %s: serve takes no arguments", flags.Arg(0))
		return failMaelstrom(jepsenBadArguments, err)
	}

	if *wantsHelp {
		fmt.Println("Serve shows the stored runs in the browser.\n\n" + cmdline.FlagUsages(flags, 0))
		return nil
	}
	return failMaelstrom(jepsenError, c.Run())
}
