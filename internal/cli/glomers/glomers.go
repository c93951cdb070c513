// Package glomers implements eddy glomers, which runs the challenges and prints a row for each. It owns the choice of
// the challenges and their programs, and the further runs that test a solved challenge with more seeds and on a slower
// network.
package glomers

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
	"eddy/internal/base/scratch"
	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/vet"
	"eddy/internal/cluster/machine"
	"eddy/internal/engine"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/internal/show/challenges"
	"eddy/internal/stored"
	"eddy/testbench"
)

// glomersSeed is the default seed. Its first partition splits a cluster of any size in half for 15 s. With many other
// seeds, the first partition is too short to lose a message, or isolates no node of a small cluster.
const glomersSeed = 8

// glomersCommand holds the flags of eddy glomers, and the state of its runs.
type glomersCommand struct {
	program    *program.Program
	engine     string
	bins       []string            // values of --bin: a program, challenge=program or workload=program
	programs   map[string][]string // command line for each challenge or workload; the key "" applies to all
	args       []string            // the arguments after "--", for the program that serves all workloads
	only       []string
	topology   string   // empty for the official one
	passed     []string // the given flags that are passed on to each simulation
	to         command.Outputs
	pace       command.Pace
	seed       uint64
	seeds      int // the maximum number of further seeds for each challenge; see seeds.go
	seedsGiven bool
	log        bool  // show the output of Maelstrom
	recordErr  error // why a simulation could not be recorded

	sources   map[string]*vet.Programs // the checks of the source, by the value of --bin
	unchecked bool                     // --no-actor-checks is set
}

// Command returns the command eddy glomers.
func Command(p *program.Program) *cobra.Command { return (&glomersCommand{program: p}).cobra() }

func (c *glomersCommand) cobra() *cobra.Command {
	cmd := &cobra.Command{RunE: c.runArgs}
	flags := cmd.Flags()

	flags.StringArrayVar(&c.bins, "bin", nil,
		"`program` to test instead of eddy's own nodes, or name='program arguments' for one challenge or workload; "+
			"repeatable. The simulator accepts Go package directories and WASI modules")
	flags.StringVar(&c.engine, "engine", "sim", "sim, builtin or maelstrom")
	flags.StringSliceVar(&c.only, "only", nil,
		"`challenges` to run, comma-separated: "+strings.Join(c.program.ChallengeNumbers(), ", "))
	flags.StringVar(&c.topology, "topology", "",
		"`name` of the topology that broadcast nodes are given, such as tree4 (default: the official one, grid)")

	outfile.Var(flags, &c.to.JSON, "json", outfile.JSON, "also write the results to this `file`")
	flags.StringVar(&c.to.Store, "store", stored.DefaultStore,
		"`directory` in which runs are stored; simulated runs are not stored")

	flags.Uint64Var(&c.seed, "seed", glomersSeed, "seed, for the simulator and the built-in engine")
	flags.IntVar(&c.seeds, "seeds", furtherSeeds,
		"`number` of further short runs, with pauses or stalls, for each challenge that your node solves "+
			"in the simulator; 0 also skips the runs on a slower network")
	flags.Duration("jitter", 0, "median `time` that the simulator adds to a message; 0 is exact timing (default "+
		machine.Format(machine.Jitter)+")")
	flags.Bool("wasm", false, "simulate the Go packages of --bin as WebAssembly, as on macOS")
	flags.Bool("no-actor-checks", false, "do not check the rules for actors, in the simulator or in the source")
	flags.Bool("lenient", false, "allow most of what Maelstrom overlooks (docs/verdicts.md)")

	flags.BoolVar(&c.to.Quiet, "quiet", false, "do not show progress")
	flags.BoolVar(&c.log, "log", false, "print Maelstrom's output, which is also saved in each run's maelstrom.log")
	return cmd
}

// runArgs checks the command line, and runs the challenges.
func (c *glomersCommand) runArgs(cmd *cobra.Command, args []string) (err error) {
	args, c.args = command.SplitAtDash(cmd, args)
	switch {
	case len(args) > 0:
		return fmt.Errorf("unexpected argument %s: select challenges with --only, "+
			"and put a program's arguments after --", args[0])
	case len(c.args) > 0 && len(c.bins) == 0:
		return errors.New("arguments after -- need --bin: eddy chooses the flags of its own nodes")
	case c.seeds < 0:
		return fmt.Errorf("--seeds %d: expected the number of further runs, or 0 for none", c.seeds)
	}

	c.seedsGiven = cmd.Flags().Changed("seeds")
	if err := c.passFlags(cmd.Flags()); err != nil {
		return err
	}
	if err := c.assignBins(); err != nil {
		return err
	}

	var inputs []string
	for _, words := range c.programs {
		inputs = append(inputs, outfile.ProgramInputs(words[0], words[1:])...)
	}
	slices.Sort(inputs) // An error names the same input every time.
	c.to.Reports, err = outfile.Prepare(cmd.Flags(), inputs...)
	if err != nil {
		return err
	}
	return c.run()
}

func (c *glomersCommand) simulated() bool { return c.engine == "sim" }

// passFlags checks the flags that glomers shares with eddy sim, and notes those that were given.
func (c *glomersCommand) passFlags(flags *pflag.FlagSet) error {
	wasm, _ := flags.GetBool("wasm")
	simulatesBins := len(c.bins) > 0 && c.simulated()
	switch {
	case wasm && !simulatesBins:
		command.Warn([]string{"--wasm has no effect: it applies only to programs from --bin in the simulator."})
	case wasm:
		c.passed = append(c.passed, "--wasm")
	}

	c.unchecked, _ = flags.GetBool("no-actor-checks")
	if c.unchecked && c.simulated() {
		c.passed = append(c.passed, "--no-actor-checks")
	}
	if lenient, _ := flags.GetBool("lenient"); lenient {
		c.passed = append(c.passed, "--lenient")
	}

	o := testbench.Defaults(c.program.Workloads)
	o.Jitter, _ = flags.GetDuration("jitter")
	switch {
	case !flags.Changed("jitter"):
	case c.simulated():
		c.passed = append(c.passed, "--jitter", machine.Format(o.Jitter))
	default:
		command.Warn([]string{"--jitter has no effect: real processes have their own."})
	}
	return o.Settings().Check()
}

// run runs the chosen challenges, and prints their table and its summary.
func (c *glomersCommand) run() error {
	attempts, err := c.attempts()
	if err != nil {
		return err
	}
	simulator := engine.Engine{Name: "sim", Announcement: "Running in the simulator.", Virtual: true}
	chosen, err := engine.Pick(c.engine, simulator, engine.Builtin(nil), engine.Maelstrom(c.log))
	if err != nil {
		return err
	}
	if err := c.prepare(attempts); err != nil {
		return err
	}

	if chosen.Name != engine.NameMaelstrom { // Maelstrom does not take a seed.
		chosen.Announcement = fmt.Sprintf("%s from seed %d.", strings.TrimSuffix(chosen.Announcement, "."), c.seed)
	}
	var table challenges.Table
	for _, a := range attempts {
		table.Fit(a.Challenge.Challenge, a.Workload)
	}
	fmt.Fprintf(c.to.Out(), "%s\n\n%s\n", chosen.Announcement, table.Head())

	interrupts, release := realtime.Interrupts()
	defer release()
	rows, status := c.runAll(attempts, chosen, &table, interrupts)
	err = c.summarise(attempts, rows)
	return command.KeepVerdict(command.StatusError(status), err)
}

// prepare checks and builds the user's programs, warns of flags without an effect, and starts the check of the source.
func (c *glomersCommand) prepare(attempts []attempt) error {
	for _, a := range attempts {
		if a.options.Bin == "" {
			continue
		}
		if err := c.checkProgram(a.options.Bin); err != nil {
			return err
		}
	}

	if c.seeds > 0 && c.seedsGiven && !slices.ContainsFunc(attempts, c.getsFurtherSeeds) {
		command.Warn([]string{"--seeds has no effect: it applies only to your own nodes in the simulator."})
	}
	c.warnOfTopology(attempts)

	c.build(attempts)
	command.AnnounceLog(c.to.Quiet)
	if i := slices.IndexFunc(attempts, c.sharesProcess); i >= 0 {
		withBin := func(dir string) []string { return withBins(attempts, dir) }
		c.to.Source = vet.StartOwn(&attempts[i].options, c.to.Quiet, withBin)
	}
	return nil
}

// runAll runs the attempts until one is interrupted, and prints each row as soon as it is known. It returns the rows
// and the exit status.
func (c *glomersCommand) runAll(
	attempts []attempt, on engine.Engine, table *challenges.Table, interrupts <-chan os.Signal,
) (rows []challenges.Row, status int) {
	shown := progress.New(c.to.Quiet)
	rows = []challenges.Row{} // JSON needs a list, even if it is empty.
	c.sources = make(map[string]*vet.Programs)

	var run *sharedRun
	for i, a := range attempts {
		shown.Show(progress.Bar(i, len(attempts), "challenges, running "+a.Number))
		sharesRun := i > 0 && c.simulated() && a.hasFlagsOf(attempts[i-1])
		if !sharesRun {
			run = &sharedRun{outcome: c.runChallenge(a, on, interrupts)}
			shown.Clear()
			c.noteSource(a, &run.outcome)
		}
		row, isInterrupted := c.rowOf(a, run, interrupts)
		shown.Clear()

		if row != nil {
			fmt.Fprintln(c.to.Out(), table.Format(row))
			rows = append(rows, *row)
			status = max(status, row.Status)
		}
		if isInterrupted {
			return rows, testbench.ExitCouldNot
		}
	}
	return rows, status
}

// noteSource adds the mistakes in the source of the user's program to an outcome, unless the run has passed and an
// earlier row has them. For nodes in this process, it does so only after a failure, because the summary has them too.
func (c *glomersCommand) noteSource(a attempt, out *testbench.Outcome) {
	if out.Err != nil || out.Interrupted || c.unchecked {
		return
	}

	hasFailed := challenges.Of(a.Challenge.Challenge, a.Workload, out).Status != 0
	if hasFailed && c.sharesProcess(a) && out.Results.SharedVariable == "" {
		out.Results.Mistakes = c.to.Source.Mistakes()
	}

	source, isChecked := c.sources[a.options.Bin]
	if !isChecked {
		source = vet.NewPrograms(&a.options, c.to.Quiet)
		c.sources[a.options.Bin] = source
	}
	if hasFailed || !isChecked {
		source.Note(out)
	}
}

// summarise prints the text below the table, and writes the file of --json.
func (c *glomersCommand) summarise(attempts []attempt, rows []challenges.Row) error {
	if c.recordErr != nil {
		command.Warn([]string{fmt.Sprintf("Some causes and warnings may be missing, "+
			"because the runs could not be recorded in a temporary directory (%v). "+
			"Set TMPDIR to a writable directory.", c.recordErr)})
	}
	fmt.Fprintln(c.to.Out())
	if c.simulated() && slices.ContainsFunc(rows, ranAndFailed) {
		fmt.Fprintln(c.to.Out(), "These runs are not stored. To inspect one with eddy trace, reproduce it first.")
	}

	file := map[string]any{"rows": rows}
	summary := prose.Paragraph("", challenges.Summary(rows, len(attempts)), "")
	doubt := c.to.Source.PrintFindings(c.to.Out())
	if doubt != "" {
		file["doubt"] = doubt
		summary[len(summary)-1] = c.to.Qualified(summary[len(summary)-1])
	} else if advice := c.adviceToLookFurther(attempts, rows); advice != "" {
		summary = append(summary, advice)
	}

	c.to.Source.PrintOffer(c.to.Out(), c.failsInProcess(attempts, rows))
	fmt.Fprintln(c.to.Out(), strings.Join(summary, "\n"))
	return outfile.WriteJSON(c.to.JSON, file)
}

// ranAndFailed reports whether a challenge could run, but was not valid or missed a target.
func ranAndFailed(row challenges.Row) bool {
	return row.Status != 0 && row.Status != testbench.ExitCouldNot
}

// runChallenge performs the official run of a challenge.
func (c *glomersCommand) runChallenge(a attempt, on engine.Engine, interrupts <-chan os.Signal) testbench.Outcome {
	switch {
	case a.buildErr != nil:
		return testbench.Outcome{Options: a.options, Meta: a.meta, Err: a.buildErr}
	case on.Virtual:
		a.meta.Targets = nil // Each row that shares the run applies its own.
		return c.simulate(a, interrupts)
	}
	return c.test(a, on, interrupts)
}

// sharedRun holds the results for consecutive challenges that differ only in their targets, such as 5b and 5c.
type sharedRun struct {
	outcome       testbench.Outcome
	lookedFurther bool // the further runs have been made
	findings      []challenges.Finding
	failedSeed    *challenges.Finding // the failure that ended the further seeds, if any; it needs no kind
	warnings      []string            // why further runs could not be made
}

// rowOf returns the row of a challenge, after making its further runs. The row is nil if the challenge's own run was
// interrupted.
func (c *glomersCommand) rowOf(
	a attempt, run *sharedRun, interrupts <-chan os.Signal,
) (row *challenges.Row, isInterrupted bool) {
	if run.outcome.Interrupted {
		return nil, true
	}

	row = new(a.row(&run.outcome))
	if !row.Solved || c.seeds == 0 || !c.getsFurtherSeeds(a) {
		return row, false
	}

	if !run.lookedFurther {
		run.lookedFurther = true
		isInterrupted = c.trySlowerNetwork(a, run, interrupts) || c.tryFurtherSeeds(a, run, interrupts)
	}

	for _, found := range run.findings {
		row.Add(found.Kind, found.Text, found.Command)
	}
	if failed := run.failedSeed; failed != nil {
		row.AddFurther(failed.Text, failed.Command)
	}
	row.Warnings = append(row.Warnings, run.warnings...)
	if isInterrupted {
		row.Warnings = append(row.Warnings, "The further runs were interrupted.")
	}
	return row, isInterrupted
}

// simulate runs a challenge in the simulator, and explains a failure. Some causes and warnings come from a run's files,
// so it records the run as eddy sim does, and then deletes it. The verdict needs no files.
func (c *glomersCommand) simulate(a attempt, interrupts <-chan os.Signal) testbench.Outcome {
	s, err := c.program.NewSimulation(a.options, a.nodeArgs, a.meta)
	if err != nil {
		return testbench.Outcome{Options: a.options, Meta: a.meta, Err: err}
	}

	s.Actors.Suspects = c.to.Source.Suspects
	s.Options.StopEarly = true // A row needs no metrics of an invalid run.
	ctx, stop := progress.UntilInterrupt()
	defer stop()
	end := command.Interruptible(interrupts)
	attend := c.pace.Watch(c.to, &s.Options, program.Name()+" glomers", end)

	var outcome testbench.Outcome
	store, remove, err := scratch.New("glomers")
	if err != nil {
		c.recordErr = err
		outcome = s.Show(attend)
	} else {
		defer remove()
		outcome = s.Record(store, attend)
	}

	// The search for the cause must use the same options as the command that reproduces the run.
	s.Options.StopEarly = outcome.Run.Storm.Early
	outcome.Options.StopEarly = outcome.Run.Storm.Early
	command.Conclude(ctx, s, &outcome, c.to, end)
	outcome.Meta.Dir = ""
	return outcome
}

// test runs a challenge with real processes, and explains a failure.
func (c *glomersCommand) test(a attempt, on engine.Engine, interrupts <-chan os.Signal) testbench.Outcome {
	o := a.options
	o.Args = a.nodeArgs
	var err error
	if o.Bin == "" {
		_, err = c.program.ServeItself(&o, a.nodeArgs)
	} else if programs.IsWASM(o.Bin) {
		o.Bin, o.Args, err = program.WASICommand(o.Bin, a.nodeArgs)
	}
	if err != nil {
		return testbench.Outcome{Options: o, Meta: a.meta, Err: err}
	}

	a.meta.NodeOf = o.NodeOf()
	job := c.to.Job(o, a.meta)
	job.Interrupts = interrupts
	outcome := on.Run(job)

	c.to.AnnounceVerdict(&outcome)
	command.ExplainTest(&outcome, false)
	return outcome
}
