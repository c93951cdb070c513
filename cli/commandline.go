//go:build !eddysim && !eddywasi

package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/flagstate"
	"eddy/internal/cli/maelstromcmd"
	"eddy/internal/cli/program"
	"eddy/internal/cli/reproduce"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/simcmd"
	"eddy/internal/cli/workers"
	"eddy/internal/nodekit/replay"
)

// arguments returns the program's command line.
func arguments() []string { return maelstromcmd.CalledAs(os.Args[0], os.Args[1:]) }

// run executes a command line, and returns its exit status.
func run(args []string, services []Service) int {
	p, err := newProgram(services, serve.ServedBy(args))
	if err != nil {
		return exitStatus(program.Name(), err)
	}
	defer p.Loader.Close()

	if isMaelstrom := len(args) > 0 && args[0] == maelstromcmd.Name; !isMaelstrom {
		err = cmdline.CheckDashes(args)
	}
	if err == nil {
		err = reproduce.SuggestBin(commandLine{p, args}.execute(), args)
	}

	if status, ok := errors.AsType[command.ExitStatus](err); ok {
		return int(status)
	}
	return exitStatus(program.Name(), err)
}

// newProgram calls [program.New], adding the flags that let a node of any service join a cluster.
func newProgram(services []Service, serves string) (*program.Program, error) {
	return program.New(services, serves, func(flags *pflag.FlagSet) { workers.DeclareCluster(flags) })
}

// commandLine is one invocation of a program.
type commandLine struct {
	program *program.Program
	args    []string
}

// execute runs the subcommand that the arguments name.
func (l commandLine) execute() error {
	input, err := l.serveByDefault()
	if err != nil {
		return err
	}
	if os.Getenv(replay.Variable) != "" { // The arguments come from a file.
		if serve.ServedBy(l.args) == "" {
			return errors.New("the recording was not made by the serve command, so it cannot be replayed")
		}
		l.args = l.program.Services.Translate(l.args)
	}

	if slices.Equal(l.args, []string{"--version"}) || slices.Equal(l.args, []string{"-v"}) {
		fmt.Printf("%s %s\n", filepath.Base(program.Name()), cmdline.Version())
		return nil
	}

	root := l.rootCommand()
	root.SetArgs(l.args)
	root.SetIn(input)

	err = root.Execute()
	unknown := unknownCommand(root, l.args)
	if err != nil && unknown != nil {
		return unknown
	}
	return err
}

// unknownCommand returns an error that suggests similar commands, or nil if the arguments begin with a known command.
func unknownCommand(root *cobra.Command, args []string) error {
	_, rest, err := root.Find(args)
	if err == nil {
		return nil
	}

	isWord := func(arg string) bool { return !strings.HasPrefix(arg, "-") }
	name := rest[slices.IndexFunc(rest, isWord)]
	var names []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}

	return fmt.Errorf("unknown command %q%s", name, pages.AdviceFor(root, name, names))
}

// unknownFlag improves the error for an unknown flag. The flag may be misspelled, or belong to the simulator, or it
// may be a node flag, which belongs after "--".
func (l commandLine) unknownFlag(cmd *cobra.Command, err error) error {
	var missing *pflag.NotExistError
	if !errors.As(err, &missing) || missing.GetSpecifiedShortnames() != "" {
		return flagset.ExplainUnknown(err, cmd.Flags())
	}

	name := missing.GetSpecifiedName()
	nodeFlags := flagset.New("nodes")
	workload := "..."
	if s, err := l.program.Services.Named(cmd.Flags().Arg(0)); err == nil {
		flagstate.Declare(s, nodeFlags)
		workload = s.Workload.Name
	}
	if slices.Contains([]string{"sim", "test", "bench"}, cmd.Name()) {
		serve.DeclareNode(nodeFlags)
	}

	if nodeFlags.Lookup(name) != nil {
		return fmt.Errorf("--%s is a flag of the nodes, not of %s: put it after --, as in %s %s -- --%[1]s",
			name, cmd.Name(), cmd.CommandPath(), workload)
	}

	if cmd.Name() == "test" && simcmd.Command(l.program).Flags().Lookup(name) != nil {
		return fmt.Errorf("%w; it is a flag of %s sim", err, cmd.Root().Name())
	}
	return flagset.ExplainUnknown(err, cmd.Flags())
}

// serveByDefault handles a program that a test bench has started as a node, that is, with no arguments and with
// messages on stdin. It selects the program's only service, or returns an error if there are several. Printing the help
// would produce invalid node output. Unless input is nil, it replaces stdin, part of which has been read.
func (l *commandLine) serveByDefault() (input io.Reader, err error) {
	if len(l.args) > 0 {
		return nil, nil
	}

	services := l.program.Services.Names()
	if len(services) == 1 {
		const initTimeout = 10 * time.Second // On a busy machine, Maelstrom may take that long to send init.
		input = cmdline.StdinMessages(initTimeout)
		if input != nil || os.Getenv(replay.Variable) != "" {
			l.args = []string{"serve", services[0]}
		}
	} else if cmdline.MessagesOnStdin() {
		return nil, fmt.Errorf("no arguments: to run a node, add -- serve SERVICE after --bin and the other flags, "+
			"with one of %s", strings.Join(services, ", "))
	}
	return input, nil
}

// rootCommand builds the root command. If the arguments begin with the name of a subcommand, only that subcommand is
// added; otherwise all of them are.
func (l commandLine) rootCommand() *cobra.Command {
	root := pages.Describe("eddy", &cobra.Command{Version: cmdline.Version(), SilenceUsage: true, SilenceErrors: true})
	root.Use = filepath.Base(program.Name())
	root.SetFlagErrorFunc(l.unknownFlag)

	all := l.subcommands()
	printer := helpPrinter(l.program, all)
	for _, c := range all {
		if len(l.args) > 0 && c.name == l.args[0] {
			root.AddCommand(c.cobra(l.program))
			root.CompletionOptions.DisableDefaultCmd = true
			printer.Install(root)
			return root
		}
	}

	for _, c := range all {
		if c.group != "" && !root.ContainsGroup(c.group) {
			root.AddGroup(&cobra.Group{ID: c.group, Title: c.group})
		}
		cmd := c.cobra(l.program)
		cmd.GroupID = c.group
		root.AddCommand(cmd)
	}
	printer.Install(root)
	return root
}
