package cli

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mattn/go-shellwords"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/cli/program"
	"eddy/cli/progress"
	"eddy/internal/text/suggest"
	"eddy/testbench"
	"eddy/testbench/engine"
	"eddy/testbench/engine/realtime"
	"eddy/testbench/goroutines"
	"eddy/testbench/show/challenges"
	"eddy/testbench/stored"
	"eddy/workload/report"
)

// glomersSeed is the default seed. Its first partition splits a cluster of any size in half for 15 s. With many other
// seeds, the first partition is too short to lose a message, or isolates no node of a small cluster.
const glomersSeed = 8

type glomersCommand struct {
	program  *program.Program
	engine   string
	bins     []string            // values of --bin: a program, or workload=program
	programs map[string][]string // command line for each workload; the key "" applies to all workloads
	args     []string            // the arguments after "--", for the program that serves all workloads
	only     []string
	to       command.Outputs
	seed     uint64
	log      bool // show the output of Maelstrom
}

func (c *glomersCommand) cobra() *cobra.Command {
	cmd := described("glomers", &cobra.Command{
		RunE: func(cmd *cobra.Command, args []string) error {
			args, c.args = command.SplitAtDash(cmd, args)
			switch {
			case len(args) > 0:
				return fmt.Errorf("unexpected argument %s: select challenges with --only, and put a program's arguments after --", args[0])
			case len(c.args) > 0 && len(c.bins) == 0:
				return errors.New("arguments after -- need --bin: eddy chooses the flags of its own nodes")
			}
			if err := c.placeBins(); err != nil {
				return err
			}
			var err error
			if c.to.Reports, err = cmdline.PrepareOutputs(cmd.Flags(), "json"); err != nil {
				return err
			}
			return c.run()
		},
	})
	flags := cmd.Flags()
	flags.StringArrayVar(&c.bins, "bin", nil, "`program` to test instead of eddy's own nodes, or workload='program arguments'; repeatable. The simulator accepts Go package directories and WASI modules")
	flags.StringVar(&c.engine, "engine", "sim", "sim, builtin or maelstrom")
	flags.StringSliceVar(&c.only, "only", nil, "`challenges` to run, comma-separated: "+strings.Join(c.program.ChallengeNumbers(), ", "))
	flags.StringVar(&c.to.JSON, "json", "", "also write the results to this `file`")
	flags.StringVar(&c.to.Store, "store", stored.DefaultStore, "`directory` in which runs are stored; simulated runs are not stored")
	flags.Uint64Var(&c.seed, "seed", glomersSeed, "seed, for the simulator and the built-in engine")
	flags.BoolVar(&c.to.Quiet, "quiet", false, "do not show progress")
	flags.BoolVar(&c.log, "log", false, "print Maelstrom's output, which is also saved in each run's maelstrom.log")
	return cmd
}

func (c *glomersCommand) run() error {
	chosen, err := c.chosen()
	if err != nil {
		return err
	}
	interrupts, release := realtime.Interrupts()
	defer release()
	run, says, err := c.runner(interrupts)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.to.Out(), says)
	fmt.Fprintf(c.to.Out(), "\n%s\n", challenges.Head())
	shown, status := progress.New(c.to.Quiet), 0
	var rows []challenges.Row
	for i, of := range chosen {
		shown.Show(progress.Bar(i, len(chosen), "challenges, running "+of.Number))
		o, err := c.optionsOf(of)
		if err != nil {
			return err
		}
		outcome := run(of, o)
		row := challenges.Of(of.Challenge, of.Workload, &outcome)
		shown.Clear()
		if outcome.Interrupted {
			status = testbench.ExitCouldNot
			break
		}
		fmt.Fprintln(c.to.Out(), row.Line)
		rows, status = append(rows, row), max(status, row.Status)
	}
	fmt.Fprintln(c.to.Out(), "\n"+challenges.Summary(rows, len(chosen)))
	return command.KeepVerdict(command.StatusError(status), cmdline.WriteJSONFile(c.to.JSON, map[string]any{"rows": rows}))
}

// placeBins parses the values of --bin and assigns each program to its workload.
func (c *glomersCommand) placeBins() error {
	c.programs = make(map[string][]string)
	for _, given := range c.bins {
		workload, command, named := strings.Cut(given, "=")
		if !named || strings.ContainsAny(workload, "/. ") {
			workload, command = "", given
		}
		words, err := shellwords.Parse(command)
		switch {
		case err != nil:
			return fmt.Errorf("--bin %s: not a valid shell command: %w", given, err)
		case len(words) == 0:
			return fmt.Errorf("--bin %q: expected the path of a program that runs a node", given)
		case workload != "" && !slices.Contains(c.program.Workloads.Names(), workload):
			return fmt.Errorf("--bin %s: there is no workload %q%s", given, workload, suggest.Among(workload, c.program.Workloads.Names()))
		case c.programs[workload] != nil:
			return fmt.Errorf("--bin %s: this workload already has a program", given)
		case workload == "":
			words = append(words, c.args...)
		}
		c.programs[workload] = words
	}
	if len(c.args) > 0 && c.programs[""] == nil {
		return errors.New("arguments after -- apply only to a program that serves all workloads: put a single workload's arguments into --bin, as in --bin kafka='python3 k.py'")
	}
	return nil
}

// programOf returns the command line that starts a node for the challenge, or nil if eddy's own nodes are used.
func (c *glomersCommand) programOf(of program.Challenge) []string {
	if words := c.programs[of.Workload]; words != nil {
		return words
	}
	return c.programs[""]
}

// chosen returns the challenges to run: all that have a program, restricted to the list in --only if that flag is set.
func (c *glomersCommand) chosen() (chosen []program.Challenge, err error) {
	numbers := c.program.ChallengeNumbers()
	if len(numbers) == 0 {
		return nil, fmt.Errorf("no challenges: none of the workloads %s defines any; see Challenges in go doc eddy/workload.Workload", strings.Join(c.program.Workloads.Names(), ", "))
	}
	for i, number := range c.only {
		if c.only[i] = strings.TrimSpace(number); !slices.Contains(numbers, c.only[i]) {
			return nil, fmt.Errorf("--only %s: no such challenge; choose from %s", number, strings.Join(numbers, ", "))
		}
	}
	for _, of := range c.program.Challenges {
		wanted, runs := len(c.only) == 0 || slices.Contains(c.only, of.Number), len(c.programs) == 0 || c.programOf(of) != nil
		if wanted && runs {
			chosen = append(chosen, of)
		}
	}
	switch {
	case len(chosen) > 0:
		return chosen, nil
	case len(c.only) > 0:
		return nil, fmt.Errorf("--only %s: --bin specifies no program for this challenge", strings.Join(c.only, ","))
	}
	return nil, errors.New("no challenge uses the workload given in --bin")
}

func (c *glomersCommand) optionsOf(of program.Challenge) (testbench.Options, error) {
	o := testbench.Defaults(c.program.Workloads)
	set := pflag.NewFlagSet("challenge", pflag.ContinueOnError)
	cmdline.Declare(set, &o)
	err := of.Apply(set)
	o.Workload, o.Seed = of.Workload, c.seed
	o.IndependentStreams = c.engine == "sim" && len(o.Nemesis) > 0 // The faults must not depend on the program.
	return o, err
}

// runner returns a function that runs a challenge on the engine selected by --engine, and a sentence that names that
// engine.
func (c *glomersCommand) runner(interrupts <-chan os.Signal) (run func(program.Challenge, testbench.Options) testbench.Outcome, says string, err error) {
	simulator := engine.Engine{Name: "sim", Says: "Running in the simulator.", Virtual: true}
	chosen, err := engine.Pick(c.engine, simulator, engine.Builtin(nil), engine.Maelstrom(c.log))
	if err != nil {
		return nil, "", err
	}
	if chosen.Name != engine.NameMaelstrom { // Maelstrom does not take a seed.
		chosen.Says = fmt.Sprintf("%s from seed %d.", strings.TrimSuffix(chosen.Says, "."), c.seed)
	}
	return func(of program.Challenge, o testbench.Options) testbench.Outcome {
		args := of.StrategyOn(!chosen.Virtual)
		if words := c.programOf(of); words != nil {
			o.Bin, args, o.Strict = words[0], words[1:], false
		}
		meta := report.Meta{Targets: of.Targets}
		if chosen.Virtual {
			s, err := c.program.NewSimulation(o, args, meta)
			if err != nil {
				return testbench.Outcome{Options: o, Err: err}
			}
			outcome := s.Show(interruptible(interrupts))
			var more []string
			if o.Bin != "" { // Unlike glomers, eddy sim pauses goroutines by default.
				more = []string{"--pauses", goroutines.PausesNever}
			}
			outcome.Meta.Warnings = withSimCommand(outcome.Meta.Warnings, s.Command(more...))
			return outcome
		}
		if o.Args = args; o.Bin == "" {
			if _, err := c.program.ServeItself(&o, args); err != nil {
				return testbench.Outcome{Options: o, Err: err}
			}
		}
		meta.NodeOf = o.NodeOf()
		job := c.to.Job(o, meta)
		job.Interrupts = interrupts
		return chosen.Run(job)
	}, chosen.Says, nil
}

// withSimCommand adds the command that reproduces a run to its warnings, if they suggest flags. Glomers rejects those.
func withSimCommand(warnings []string, command string) []string {
	if !slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, " --") }) {
		return warnings
	}
	return append(slices.Clip(warnings), "Glomers does not take the flags of a run. Add them to this command, before any \"--\": "+command)
}
