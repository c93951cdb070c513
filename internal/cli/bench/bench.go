// Package bench implements eddy bench. It turns the flags into a trial, has package configurations execute the runs,
// and prints what package ranking concludes from them.
package bench

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
	"eddy/internal/base/redact"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/configurations"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/vet"
	"eddy/internal/cli/workers"
	"eddy/internal/cluster/machine"
	"eddy/internal/engine"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Command holds the flags and the state of one benchmark.
type Command struct {
	program     *program.Program
	options     testbench.Options
	task        command.Task
	quiet       bool
	vary        []ranking.Axis
	ambiguous   []ranking.Axis // the axes of --vary whose names may belong to both the nodes and the test
	recommended bool           // vary holds the service's recommended configurations
	seeds       int
	json        string
	csv         string
	html        string
	svg         string
	benchstat   string
	markdown    string
	capacity    *configurations.Capacity // the latency bounds of a throughput goal; goal is empty if this is set
	against     string
	baseline    string
	goal        string
	budget      time.Duration
	replay      string
	engine      string
	mixed       bool   // the programs of --bin run in one cluster
	replayed    string // the file of --replay, in the command that it has started
	remote      *workers.Sweep
	reports     io.Writer

	meta  report.Meta
	all   configurations.Set
	trial ranking.Trial

	oneNode bool     // the throughput goal has defaulted the cluster to one node
	implied []string // defaults that a stored command must state, because earlier releases had others
}

// seedsOfBudget limits the seeds that --budget adds to a comparison without a goal.
const seedsOfBudget = 10_000

// seedsOfBenchstat is the number of runs that benchstat needs for a confidence interval.
const seedsOfBenchstat = 6

// These are the defaults of --seeds (without and with --goal) and of --budget (with --goal).
const (
	seedsPerPoint = 5
	seedsOfGoal   = 128
	budgetOfGoal  = 2 * time.Minute
)

// New returns the command for the services of a program.
func New(p *program.Program) *Command { return &Command{program: p} }

// Cobra builds the command and declares its flags.
func (c *Command) Cobra() *cobra.Command {
	cmd := &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case c.replay != "":
				return c.runReplay(cmd, args)
			case len(args) > 0 && strings.EqualFold(filepath.Ext(args[0]), ".csv"):
				return c.showFiles(cmd.Flags(), args)
			}
			return c.run(cmd, args)
		},
	}

	flags := cmd.Flags()
	c.task.Declare(c.program, cmd, &c.options)
	c.options.SameWorld = true
	flags.Lookup("same-world").DefValue = "true"
	flags.Lookup("seed").Usage = "first seed (default 1)"
	flags.Lookup("bin").Usage = "comma-separated `programs` to compare: Go package directories or WASI modules, " +
		"or any executables with --engine builtin or maelstrom; in a list, eddy means its own nodes (the default)"
	c.declare(flags)
	c.remote = workers.DeclareSweep(c.program, flags)
	return cmd
}

func (c *Command) declare(flags *pflag.FlagSet) {
	flags.Var(cmdline.Axes{To: &c.vary}, "vary", "compare these values of a flag or an actor's option "+
		"('gossip/link/*:mailbox=1,256'), or a range (interval=50ms..1s); repeatable")
	flags.Var(cmdline.Axes{To: &c.vary, OfTest: true}, "vary-test", "compare these values of a test flag; repeatable")
	flags.Var(cmdline.Configurations{To: &c.vary}, "config",
		"compare this set of strategy flags; repeatable, '' means none")
	flags.BoolVar(&c.mixed, "mixed", false,
		"run the programs of --bin together in one cluster, instead of comparing them")
	flags.StringVar(&c.engine, "engine", "sim", "sim, or real processes, one run at a time: builtin or maelstrom")
	flags.IntVar(&c.seeds, "seeds", seedsPerPoint, "runs per combination")

	outfile.Var(flags, &c.json, "json", outfile.JSON,
		"write the table to this `file`, with the columns of --csv as keys; use - for standard output")
	outfile.Var(flags, &c.csv, "csv", outfile.CSV.WithFiles(csvFiles),
		"write the metrics to this `file`, and each seed's metrics to a second file; "+
			"--replay can rerun the sweep from this file")
	outfile.Var(flags, &c.html, "html", outfile.HTML, "write a page with a chart and the table to this `file`")
	outfile.Var(flags, &c.svg, "svg", outfile.SVG, "write the chart to this `file`")
	outfile.Var(flags, &c.markdown, "markdown", outfile.Markdown,
		"write the headline, the table, any comparison and the command to this `file`, in Markdown")
	outfile.Var(flags, &c.benchstat, "benchstat", outfile.Benchstat,
		"write each run to this `file` in Go's benchmark format, for benchstat; raises the default of --seeds to 6")

	flags.StringVar(&c.against, "against", "", "compare with the earlier sweep in this `file`, written by --csv")
	flags.StringVar(&c.goal, "goal", "", "find the best configuration for a `goal`: a metric to minimise, "+
		"and bounds for others, such as 'messages-per-op, median < 300ms'; "+
		"or find each one's capacity: 'throughput, p99 < 20ms'")
	flags.Var(cmdline.Seconds(&c.budget), "budget",
		"run additional seeds until all ranks are certain or this time has passed (default 120 with --goal)")
	flags.StringVar(&c.baseline, "baseline", "",
		"compare the rows with this `row`, such as interval=50ms (default: the first)")
	flags.StringVar(&c.replay, "replay", "", "rerun the earlier sweep in this `file`, written by --csv")
	flags.BoolVar(&c.quiet, "quiet", false, "do not show progress")
}

// showFiles prints a stored sweep, or compares two. Either result can also be written as a page, JSON or Markdown.
func (c *Command) showFiles(flags *pflag.FlagSet, args []string) error {
	flags.Visit(func(f *pflag.Flag) {
		if !slices.Contains([]string{"quiet", "markdown", "json", "html"}, f.Name) {
			warning := fmt.Sprintf("--%s has no effect when bench prints or compares stored files.", f.Name)
			command.Warn([]string{warning})
		}
	})

	if _, err := outfile.Prepare(flags, sweepFiles(args...)...); err != nil {
		return err
	}

	var all []ranking.Sweep
	for _, path := range args {
		s, err := c.readSweep(path)
		if err != nil {
			return err
		}
		all = append(all, s)
	}
	if len(all) > 2 {
		return fmt.Errorf("%s: expected one file written by --csv, or two files to compare, with the earlier one first",
			strings.Join(args, " and "))
	}

	later := all[len(all)-1]
	if len(all) == 2 {
		later.Earlier = &ranking.Earlier{Sweep: all[0], Name: args[0]}
	}

	title := commandOf(later)
	err := errors.Join(
		outfile.Write(c.json, later.WriteJSON),
		outfile.Write(c.markdown, func(w io.Writer) error { return later.Markdown(w, title) }),
		outfile.Write(c.html, func(w io.Writer) error { return later.HTML(w, title, ranking.Targets{}) }),
	)
	switch {
	case err != nil || slices.Contains([]string{c.json, c.markdown, c.html}, outfile.Stdout):
	case later.Earlier == nil:
		_, err = fmt.Fprint(os.Stdout, later.Table())
	default:
		if later.Doubt != "" { // There is no headline to say so.
			fmt.Printf("Caution about %s: %s.\n", args[1], report.OneLine(later.Doubt))
		}
		_, err = fmt.Fprint(os.Stdout, later.Against(all[0]))
	}

	if later.ComparesNothing() {
		return command.KeepVerdict(command.ExitStatus(1), err)
	}
	return err
}

// commandOf returns the command line that reproduces a sweep.
func commandOf(s ranking.Sweep) string {
	return program.Command(append([]string{"bench"}, s.Command...))
}

// addable lists the flags that may be added to --replay, because they do not change which runs a sweep performs.
var addable = slices.Concat(outputs, []string{"against", "replay", "quiet"}, workers.SweepFlags)

// runReplay reruns a stored sweep. It takes the arguments from the sweep's file and the output flags from the current
// command line.
func (c *Command) runReplay(cmd *cobra.Command, args []string) error {
	foreign := givenFlags(cmd.Flags(), func(name string) bool { return !slices.Contains(addable, name) })
	if len(foreign) > 0 {
		flag, _, _ := strings.Cut(foreign[0], "=")
		return fmt.Errorf("%s cannot be used with --replay, because the file determines what to run; "+
			"only these flags are allowed: %s", flag, strings.Join(addable, ", "))
	}
	if len(args) > 0 {
		return fmt.Errorf("%s cannot be used with --replay, because the file determines what to run", args[0])
	}

	stored, err := c.readSweep(c.replay)
	if err != nil {
		return fmt.Errorf("--replay: %w", err)
	}
	warnOfRedaction(c.replay, stored.Command)
	if !stored.HasCurrentModel() && c.against == "" { // A comparison says so itself.
		command.Warn([]string{c.replay + " has another model of timing or clients, so the results may differ."})
	}

	again := (&Command{program: c.program, replayed: c.replay}).Cobra()
	again.SilenceErrors = true
	again.SilenceUsage = true
	added := givenFlags(cmd.Flags(), func(name string) bool { return name != "replay" })
	if ranMixed(stored) && !slices.Contains(stored.Command, "--mixed=true") {
		added = append(added, "--mixed=true")
	}
	again.SetArgs(cmdline.With(stored.Command, added...))
	return again.Execute()
}

func (c *Command) run(cmd *cobra.Command, args []string) error {
	flags := cmd.Flags()
	args, given := command.SplitAtDash(cmd, args)

	var earlier ranking.Sweep
	if c.against != "" {
		var err error
		earlier, err = c.readSweep(c.against)
		if err != nil {
			return fmt.Errorf("--against: %w", err)
		}
	}
	if ranMixed(earlier) && !flags.Changed("mixed") && c.replayed == "" && len(programs.Paths(c.options.Bin)) > 1 {
		_ = flags.Set("mixed", "true") // cannot fail, because the value is valid
	}

	settings := c.settings(flags) // must be read before a challenge sets its own flags
	if err := c.Prepare(flags, args, given); err != nil {
		return err
	}
	settings = append(settings, c.implied...)
	slices.SortFunc(settings, byFlagName) // A replay lists them in this order too.
	planned, _ := c.roundCost(c.all.Expected)

	var source *vet.Own
	if !c.onProcesses() && vet.SharesProcess(c.program, &c.options) {
		withBin := func(dir string) []string { return c.withBin(flags, args, redact.Args(settings), dir) }
		source = vet.StartOwn(&c.options, c.quiet, withBin)
	}
	command.AnnounceLog(c.quiet)
	doubt := source.PrintFindings(c.reports) // The first run would wait for the check, and seem to be slow.
	shared := source.SharedVariable()
	if shared != "" {
		doubt = "no run has a verdict, because " +
			report.Reasons(checker.Results{Valid: checker.Unknown, SharedVariable: shared})
	}
	stopReason, err := c.runTrial()
	if err != nil {
		return err
	}

	c.trial.Command = c.arguments(args, settings, c.vary, given)
	redacted := c.redactedArguments(args, settings, given)
	status, err := c.writeResults(earlier, redacted, doubt)
	if shared != "" { // Workers do not check the source.
		status = 1
	}
	if offer := source.Offer(status != 0); offer != "" {
		fmt.Fprintf(c.reports, "\n%s\n", offer)
	}

	stoppedShort := stopReason != "" && (stopReason == configurations.Interrupted || c.trial.Seeds() < c.seeds)
	switch {
	case c.goal != "":
		c.printSearchResult(stopReason, redacted)
	case stoppedShort:
		when := "after " + report.Plural(c.trial.Seeds(), "run", "runs") + " of each configuration"
		if ran, _ := c.roundCost(c.all.Expected); ran < planned {
			when = "before every configuration had run once"
		}
		fmt.Fprintf(c.reports, "\n%s %s\n", stopReason, when)
		command.PrintResumeCommand(c.reports, c.remote, SameFiles(flags, c.trial.Command))
		status = testbench.ExitCouldNot
	case stopReason == "" && c.capacity == nil:
		c.printNextCommands(redacted)
		c.suggestHeavierLoad(redacted)
	}

	if stopReason == configurations.Interrupted {
		status = testbench.ExitCouldNot
	}
	return command.KeepVerdict(command.StatusError(status), err)
}

// printSearchResult prints the conclusion of a search for a goal. stopReason is set if it has stopped early, and
// command holds the arguments of the search.
func (c *Command) printSearchResult(stopReason string, command []string) {
	if stopReason != "" {
		fmt.Fprintf(c.reports, "\nStopped early: %s.\n", stopReason)
	}
	if c.trial.Best() != nil {
		fmt.Fprintf(c.reports, "\n%s", c.trial.Scope())
		c.printNextCommands(command)
	}
}

// Prepare checks the flags and builds the configurations, without running them. args are the positional arguments, and
// given are those for the nodes.
func (c *Command) Prepare(flags *pflag.FlagSet, args, given []string) (err error) {
	// This comes first, because resolveFlags moves the programs of --bin into an axis.
	inputs := append(sweepFiles(c.against, c.replayed), outfile.ProgramInputs(c.options.Bin, given)...)

	if err := c.resolveFlags(flags, args, given); err != nil {
		return err
	}
	if err := c.resolveAxes(flags, given); err != nil {
		return err
	}

	c.reports, err = outfile.Prepare(flags, inputs...)
	if err != nil {
		return err
	}

	if err := c.buildRows(); err != nil {
		return err
	}
	c.warnOfUnused(flags)
	return nil
}

// SameFiles returns the command line of a comparison, extended by the output flags that are set in flags.
func SameFiles(flags *pflag.FlagSet, comparison []string) []string {
	files := givenFlags(flags, func(name string) bool {
		return slices.Contains(outputs, name) || name == "against" || name == "quiet"
	})
	return append([]string{"bench"}, cmdline.With(comparison, files...)...)
}

// givenFlags returns, as command-line arguments, the flags that were set and for which keep returns true.
func givenFlags(flags *pflag.FlagSet, keep func(name string) bool) (given []string) {
	flags.Visit(func(f *pflag.Flag) {
		if keep(f.Name) {
			given = append(given, "--"+f.Name+"="+cmdline.ValueOf(f))
		}
	})
	return given
}

// byFlagName compares two arguments that [givenFlags] has returned.
func byFlagName(a, b string) int {
	a, _, _ = strings.Cut(a, "=")
	b, _, _ = strings.Cut(b, "=")
	return strings.Compare(a, b)
}

// resolveFlags checks the flags, and determines the workload and the arguments of the nodes.
func (c *Command) resolveFlags(flags *pflag.FlagSet, args, given []string) error {
	if !flags.Changed("seed") {
		c.options.Seed = 1
	}
	if err := c.parseCapacity(flags); err != nil {
		return err
	}
	if err := c.parseGoal(flags); err != nil {
		return err
	}
	if c.benchstat != "" {
		c.trial.SeedsMin = seedsOfBenchstat
		if !flags.Changed("seeds") {
			c.seeds = max(c.seeds, seedsOfBenchstat)
		}
	}
	if err := c.resolvePrograms(); err != nil {
		return err
	}

	c.task.Processes = c.onProcesses()
	c.task.Purpose = command.Predict
	if c.capacity != nil {
		c.task.Purpose = command.Saturate
	}
	nodeArgs, err := c.task.Resolve(flags, args, given, &c.options, &c.meta)
	if err != nil {
		return err
	}

	c.recordPauses(flags)
	if !flags.Changed("jitter") && !c.onProcesses() {
		c.implied = append(c.implied, "--jitter="+machine.Format(c.options.Jitter))
	}

	c.all = configurations.Set{
		Program:     c.program,
		NodeArgs:    nodeArgs,
		Processes:   c.task.Processes,
		Capacity:    c.capacity,
		Combine:     c.combineWithChallenge(given),
		IsChallenge: c.task.Challenge != "",
		OwnArgs:     c.challengeStrategy(),
		Maelstrom:   c.engine == engine.NameMaelstrom,
	}

	if c.capacity != nil {
		c.trial.Goal = ranking.Goal{Objective: ranking.PerSecond, Chosen: true}
		c.trial.LoadBounds = ranking.LoadPoint{Median: c.capacity.Median, P99: c.capacity.P99, Max: c.capacity.Max}
		c.loadDefaults(flags)
	} else {
		c.applyTargets()
	}

	switch {
	case c.seeds < 1:
		return fmt.Errorf("--seeds %d: expected at least 1", c.seeds)
	case c.remote.Enabled() && c.engine != "sim":
		return fmt.Errorf("--on cannot be used with --engine %s: workers run only the simulator", c.engine)
	case c.goal != "" && c.remote.Resumes():
		return errors.New("--resume cannot be used with --goal: a search cannot be resumed; " +
			"start it again without --resume")
	}
	return cmp.Or(c.checkEngine(), c.remote.Check(flags))
}

// parseGoal parses --goal, if it is set, and applies the defaults of a search to --seeds and --budget.
func (c *Command) parseGoal(flags *pflag.FlagSet) (err error) {
	if c.goal == "" {
		return nil
	}
	c.trial.Goal, err = ranking.ParseGoal(c.goal)
	if err != nil {
		return fmt.Errorf("--goal: %w", err)
	}

	if !flags.Changed("seeds") {
		c.seeds = seedsOfGoal
	}
	if !flags.Changed("budget") {
		c.budget = budgetOfGoal
	}
	return nil
}

// resolvePrograms checks --mixed. Without that flag, several programs in --bin become the first axis.
func (c *Command) resolvePrograms() error {
	paths := programs.Paths(c.options.Bin)
	switch {
	case c.mixed && len(paths) < 2:
		return errors.New("--mixed needs several programs: name them with --bin A,B")
	case c.mixed && c.onProcesses():
		return fmt.Errorf("--mixed cannot be used with --engine %s: "+
			"only the simulator runs different programs in one cluster", c.engine)
	case c.mixed && slices.Contains(paths, ranking.OwnService):
		return fmt.Errorf("--mixed cannot put Eddy's own service into a cluster with other programs: "+
			"remove --mixed to compare them, or write ./%s for a program of that name", ranking.OwnService)
	case !c.mixed && len(paths) > 1:
		c.vary = slices.Insert(c.vary, 0, ranking.Axis{Flag: "bin", Values: paths, OfTest: true})
		isProgram := func(path string) bool { return path != ranking.OwnService }
		c.options.Bin = paths[max(0, slices.IndexFunc(paths, isProgram))]
	}
	return nil
}

// recordPauses makes the stored command state that a simulated program had no pauses. A stored command without --pauses
// is from an earlier release, and keeps the default of eddy sim, which it had.
func (c *Command) recordPauses(flags *pflag.FlagSet) {
	ofActors := func(a ranking.Axis) bool { return strings.Contains(a.Flag, ":") }
	overridesActors := len(c.options.Overrides) > 0 || slices.ContainsFunc(c.vary, ofActors)
	hadPauses := !c.options.WASM && c.capacity == nil && !overridesActors
	// Those releases had no pauses in WebAssembly, which other systems and workers use.
	keeps := hadPauses && c.replayed != "" && runtime.GOOS == "linux" && !c.remote.Enabled()

	switch {
	case c.options.Bin == "" || c.onProcesses() || flags.Changed("pauses"):
	case keeps:
		c.options.Pauses = c.task.Timing(command.Search, flags, c.options, c.meta).Pauses
	case hadPauses:
		c.implied = append(c.implied, "--pauses="+c.options.Pauses)
	}
}

// resolveAxes determines the axes of the sweep, that is, the flags that vary and their values.
func (c *Command) resolveAxes(flags *pflag.FlagSet, given []string) error {
	if c.goal != "" && len(c.vary) == 0 {
		if err := c.varySearched(given); err != nil {
			return err
		}
	}

	c.remote.BuildWASM(&c.options)
	axes, err := cmdline.PlaceAxes(c.program.Services, c.program.Workloads, &c.options, c.vary)
	if err != nil {
		return err
	}
	if c.capacity != nil && slices.ContainsFunc(axes, isRateAxis) {
		return errRateOfCapacity
	}
	command.Warn(slices.Concat(configurations.DropOverridden(axes), configurations.Repeated(axes)))

	for i, a := range axes {
		if !c.recommended && !c.vary[i].OfTest && c.hasNamesake(a, axes) {
			c.ambiguous = append(c.ambiguous, a)
		}
		c.vary[i].OfTest = a.OfTest // The stored command must show which axes are conditions of the test.
	}

	c.trial.Axes = axes
	c.all.Axes = axes
	c.all.Options = c.options
	return c.checkSize()
}

// The size of a comparison is limited because it validates all its configurations before it starts, and keeps the
// metrics of all runs in memory.
const (
	configurationsMax = 100_000
	runsMax           = 10_000_000
)

// checkSize rejects a comparison that has too many configurations or runs.
func (c *Command) checkSize() error {
	combinations := 1.0
	for _, a := range c.trial.Axes {
		combinations *= float64(len(a.Values))
	}

	runs := combinations * float64(c.seeds)
	switch {
	case combinations > configurationsMax:
		return fmt.Errorf("the values of --vary, --vary-test and --config give %.0f configurations, "+
			"but the limit is %d: vary fewer flags or values", combinations, configurationsMax)
	case c.goal == "" && runs > runsMax: // A search performs only the runs that it needs.
		return fmt.Errorf("--seeds %d gives %.0f runs in total, but the limit is %d: use fewer seeds or configurations",
			c.seeds, runs, runsMax)
	}
	return nil
}

// buildRows builds the rows of the trial. It returns an error if the user gave a value that is invalid in every
// combination.
func (c *Command) buildRows() (err error) {
	t := &c.trial
	t.Rows = ranking.Grid(t.Axes, func(values []string) string { return c.all.At(values).Wrong })

	for a, axis := range t.Axes {
		for _, value := range axis.Values {
			fits := func(r ranking.Row) bool { return r.Values[a] == value && r.Skipped == "" }
			if c.recommended || slices.ContainsFunc(t.Rows, fits) {
				continue
			}

			alone := slices.Repeat([]string{ranking.NotApplicable}, len(t.Axes))
			alone[a] = value
			if wrong := c.all.At(alone).Wrong; wrong != "" {
				return c.invalidValue(axis, value, wrong)
			}
		}
	}

	valid := slices.IndexFunc(t.Rows, func(r ranking.Row) bool { return r.Skipped == "" })
	if valid < 0 {
		return fmt.Errorf("no combination is valid: %s", t.Rows[0].Skipped)
	}
	checked := c.all.At(t.Rows[valid].Values).Options
	sim.CollectLess(&checked)

	t.Baseline, err = t.Sweep.Find(c.baseline)
	if err != nil {
		return fmt.Errorf("--baseline: %w", err)
	}
	return nil
}

// invalidValue returns the error for a value of an axis that is invalid even on its own. wrong is the reason.
func (c *Command) invalidValue(axis ranking.Axis, value, wrong string) error {
	axis.Values = []string{value}
	_, errWithoutChallenge := c.program.Services.Parse(c.options.Workload, cmdline.AxisArguments(axis, value))
	if len(c.meta.Strategy) > 0 && !axis.OfTest && errWithoutChallenge == nil {
		wrong += fmt.Sprintf(". Challenge %s sets the strategy: compare others with --vary strategy=…, "+
			"or select one with -- --strategy …", c.task.Challenge)
	}

	given := cmdline.Shell(cmdline.AxisFlags(axis)) + ": "
	wrong = strings.TrimPrefix(wrong, given)
	if name, text := cmdline.TestFlag(axis, value); name == "actor" { // The cause repeats the value twice.
		wrong = strings.TrimPrefix(wrong, "--actor "+text+": ")
		wrong = strings.TrimPrefix(wrong, text[strings.LastIndexByte(text, ':')+1:]+": ")
	}

	if c.isAmbiguous(axis) {
		return fmt.Errorf("--vary %s=%s: %s\n%s", axis.Flag, value, wrong, ownerNote(axis))
	}
	if axis.OfTest && c.nodesHave(axis.Flag) {
		wrong += "\nVarying the test's --" + axis.Flag + ". To vary the nodes', use --vary."
	}
	return errors.New(given + wrong)
}

// runTrial performs the runs. If it stops early, stopReason says why; otherwise it is empty.
func (c *Command) runTrial() (stopReason string, err error) {
	runs := configurations.Runs{
		Of:       &c.all,
		For:      &c.trial,
		On:       c.remote,
		Shown:    progress.New(c.quiet),
		Budget:   c.budget,
		Searches: c.goal != "",
	}
	var release func()
	runs.Interrupts, release = realtime.Interrupts()
	defer release()
	c.trial.Run = runs.Run

	fmt.Fprint(c.reports, c.programsNote())
	for _, a := range c.ambiguous {
		fmt.Fprintln(c.reports, ownerNote(a))
	}

	if c.goal == "" {
		fmt.Fprintf(c.reports, "%s\n\n", c.announcement())
		c.trial.SeedsMax = seedsOfBudget
		c.trial.Compare(c.seeds, c.budget > 0)
		return runs.Ended, c.explainPattern(configurations.AsVaried(runs.Failure(), c.trial.Axes))
	}

	if err := c.checkBudget(); err != nil {
		return "", err
	}
	fmt.Fprintf(c.reports, "Running %s, up to %d seeds from %d for each configuration.%s\n\n",
		c.enginePhrase(), c.seeds, c.options.Seed, c.unmeasuredNote())
	c.trial.SeedsMax = c.seeds
	c.trial.Open = c.recommended
	c.trial.Admit = func(values []string) bool { return c.all.At(values).Wrong == "" }
	c.trial.Find()
	return runs.Ended, configurations.AsVaried(runs.Failure(), c.trial.Axes)
}

// settings returns the flags that were set on the command line, except for the output flags and the flags that
// [Command.arguments] adds.
func (c *Command) settings(flags *pflag.FlagSet) []string {
	elsewhere := append(slices.Clone(addable), "seed", "seeds", "vary", "vary-test", "config")
	if c.goal == "" {
		elsewhere = append(elsewhere, "budget")
	}
	return givenFlags(flags, func(name string) bool { return !slices.Contains(elsewhere, name) })
}

// arguments returns the arguments that reproduce the sweep. They omit the output flags, and always include --seed and
// --seeds, because the defaults of those flags may change.
func (c *Command) arguments(args, settings []string, axes []ranking.Axis, nodeArgs []string) []string {
	seeds := c.seeds
	if c.goal == "" {
		seeds = max(seeds, c.trial.Seeds()) // The budget may have allowed additional seeds.
	}

	seedFlags := []string{fmt.Sprintf("--seed=%d", c.options.Seed), fmt.Sprintf("--seeds=%d", seeds)}
	all := slices.Concat(args, seedFlags, settings)
	for _, a := range axes {
		if !a.OfPrograms() {
			all = append(all, cmdline.AxisFlags(a)...)
		}
	}
	if len(nodeArgs) > 0 {
		all = append(all, "--")
		all = append(all, nodeArgs...)
	}
	return all
}

// withSetups returns a sweep of the trial in which each row has its setup.
func (c *Command) withSetups(s ranking.Sweep) ranking.Sweep {
	for i, r := range s.Rows {
		s.Rows[i].Setup = c.all.At(r.Values).Setup
	}
	return s
}

// forOutput returns a sweep of the trial as it is printed and stored: each row has its setup, the doubt about the
// source precedes those of the runs, and there are no credentials.
func (c *Command) forOutput(s ranking.Sweep, args []string, doubt string) ranking.Sweep {
	s = c.withSetups(s)
	if doubt != "" && s.Doubt != "" {
		doubt += ". Also, "
	}
	s.Doubt = doubt + s.Doubt
	return redactedSweep(s, args)
}

// writeResults prints the sweep and writes its output files, which record args as their command line. The --csv file
// also includes the rows that a search abandoned.
func (c *Command) writeResults(earlier ranking.Sweep, args []string, doubt string) (status int, err error) {
	result := c.forOutput(c.trial.Result(), args, doubt)
	all := c.forOutput(c.trial.All(), args, doubt)
	targets := ranking.TargetsOf(c.meta.Targets)

	if c.against != "" {
		result.Earlier = &ranking.Earlier{Sweep: earlier, Name: c.against}
		if result.Doubt != "" { // The headline, which also says so, comes only after the comparison.
			fmt.Fprintln(c.reports, strings.Join(prose.Paragraph("Caution: ", result.Doubt+".", ""), "\n")+"\n")
		}
		fmt.Fprintf(c.reports, "Against %s:\n\n%s\n", c.against, result.Against(earlier))
	}
	_, err = fmt.Fprint(c.reports, result.Table())

	hasFailure := slices.ContainsFunc(result.Rows, func(r ranking.Row) bool { return r.Failed > 0 })
	if hasFailure || result.ComparesNothing() {
		status = 1
	}
	hasTooFewRuns := func(r ranking.Row) bool { return r.Skipped == "" && r.Runs-r.Failed < seedsOfBenchstat }
	if c.benchstat != "" && slices.ContainsFunc(result.Rows, hasTooFewRuns) {
		command.Warn([]string{fmt.Sprintf("benchstat needs %d valid runs of a configuration "+
			"for its confidence intervals: raise --seeds.", seedsOfBenchstat)})
	}

	title := commandOf(result)
	return status, errors.Join(
		err,
		outfile.Write(c.json, result.WriteJSON),
		outfile.Write(c.csv, all.WriteCSV),
		outfile.Write(seedsFile(c.csv), all.WriteSeeds),
		outfile.Write(c.benchstat, func(w io.Writer) error {
			return result.WriteBenchstat(w, c.options.Workload)
		}),
		outfile.Write(c.markdown, func(w io.Writer) error { return result.Markdown(w, title) }),
		outfile.Write(c.html, func(w io.Writer) error { return result.HTML(w, title, targets) }),
		outfile.Write(c.svg, func(w io.Writer) error { return result.SVG(w, title, targets) }),
	)
}

// varySearched makes the search vary the flags that the service recommends, except for any that the command line sets.
func (c *Command) varySearched(given []string) error {
	c.recommended = true
	of, err := c.program.Services.Named(c.options.Workload)
	for _, text := range of.Search {
		flag, _, _ := strings.Cut(text, "=")
		if err == nil && c.options.Bin == "" && !nodeflags.Has(given, flag) {
			err = cmdline.Axes{To: &c.vary}.Set(text)
		}
	}

	if err == nil && len(c.vary) == 0 {
		err = errors.New("--goal has nothing to search: specify the flags to vary, such as --vary interval=50ms..1s")
	}
	return err
}

// printNextCommands prints the commands that follow from the result: those that reproduce the first run of the best
// rows, and one with more seeds if there were too few. command holds the arguments of the benchmark.
func (c *Command) printNextCommands(command []string) {
	result := c.withSetups(c.trial.Result()) // A recovery that is too short for a setup leaves the rows unranked.
	rows, seeds := result.Next()

	switch {
	case len(rows) == 1 && slices.Equal(result.Rows[rows[0]].Values, c.trial.Best()):
		fmt.Fprintln(c.reports, "\nTo run the configuration in the first row:")
	case len(rows) == 1:
		fmt.Fprintln(c.reports, "\nTo run the configuration that the headline names:")
	case len(rows) > 1:
		fmt.Fprintln(c.reports, "\nTo run the best configuration under each condition:")
	}
	for _, i := range rows {
		fmt.Fprintf(c.reports, "  %s\n", result.Rows[i].Setup.Command)
	}

	if seeds > 0 && c.goal == "" { // A search ends with its budget rather than with its seeds.
		more := withFlags(command, []string{fmt.Sprint("--seeds=", seeds)})
		fmt.Fprintf(c.reports, "\nTo run the benchmark with more seeds:\n  %s\n", more)
	}
}
