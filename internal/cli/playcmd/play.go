// Package playcmd implements eddy play. It chooses the run that the page shows first, connects the page to the
// program's services, and serves or exports the page.
package playcmd

import (
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/actorkit/inspect"
	"eddy/internal/base/shellwords"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/newcmd"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/reproduce"
	"eddy/internal/cli/rundir"
	"eddy/internal/cli/scaffold"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/trust"
	"eddy/internal/cluster/action"
	"eddy/internal/show/local"
	"eddy/internal/show/play"
	"eddy/internal/stored"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// playCommand holds the flags of eddy play.
type playCommand struct {
	program *program.Program
	options testbench.Options
	task    command.Task
	port    int
	export  string
	remove  func() // deletes the temporary files of a stored run; may be nil
}

// Command returns the command eddy play.
func Command(p *program.Program) *cobra.Command {
	c := &playCommand{program: p}
	cmd := &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE:              c.run,
	}

	flags := cmd.Flags()
	c.task.Declare(c.program, cmd, &c.options)
	flags.Lookup("seed").Usage = "seed for all random choices (default 1)"
	flags.Lookup("bin").Usage = command.SimulatedBin
	flags.Lookup("node-count").Usage = "number of nodes, named from n0"
	flags.Lookup("node-count").DefValue = "5"
	flags.Lookup("rate").DefValue = "10"
	flags.Lookup("time-limit").DefValue = "20"

	flags.IntVar(&c.port, "port", 0, "port to serve the page on (default: any free port)")
	outfile.Var(flags, &c.export, "export", outfile.Site.WithFiles(exportedFiles),
		"write a static site to this `directory` instead of serving the page; needs Go and Eddy's source")
	return cmd
}

// run serves or exports the page.
func (c *playCommand) run(cmd *cobra.Command, args []string) error {
	if _, err := outfile.Prepare(cmd.Flags()); err != nil {
		return err
	}

	args, nodeArgs := command.SplitAtDash(cmd, args)
	open, err := c.open(cmd.Flags(), args, nodeArgs)
	if c.remove != nil {
		defer c.remove()
	}
	if err != nil {
		return err
	}

	bench := Bench(c.program, open)
	if c.export != "" {
		if err := c.exportPage(open); err != nil {
			return err
		}
		fmt.Fprintf(os.Stdout, "%s contains the page. Any file server can serve it, such as: "+
			"python3 -m http.server --bind 127.0.0.1 -d %s\n", c.export, cmdline.Shell([]string{c.export}))
		return nil
	}

	listener, err := local.Listen(c.port)
	if err != nil {
		return err
	}
	server := local.New(listener, rand.Text(), local.NewPage(bench))
	fmt.Fprintf(os.Stdout, "%s\n\nOpen this address in a browser. Ctrl-C stops the server.\n", server.Address())
	return server.Serve()
}

// Bench returns the back end of the page. It can run the program's services and the program given with --bin.
func Bench(p *program.Program, open Opened) *play.Bench {
	return &play.Bench{
		Workloads: cmdline.PlayWorkloads(p.Services),
		Start:     open.start,
		Stored:    open.stored,
		Local:     true,
		Lessons:   play.LessonsFor(p.Services.Names()),
		Make:      func(arguments []string) (sim.Simulation, error) { return played(p, arguments, open.bin) },
		Parse:     func(line string) (play.Start, error) { return parseLine(p, line) },
	}
}

// parseLine returns the run that the arguments of eddy sim in line describe. It builds no program, because [played]
// must first accept that.
func parseLine(p *program.Program, line string) (play.Start, error) {
	words, err := shellwords.Split(line)
	if err != nil {
		return play.Start{}, err
	}

	var o testbench.Options
	task := command.Task{Purpose: command.Watch}
	cmd := new(cobra.Command)
	task.Declare(p, cmd, &o)
	flags := cmd.Flags()
	serve.DeclareTrace(flags) // A command from a report may have these flags. The page traces the run anyway.
	if err := flags.Parse(words); err != nil {
		return play.Start{}, flagset.ExplainUnknown(err, flags)
	}

	args, nodeArgs := command.SplitAtDash(cmd, flags.Args())
	nodeArgs, err = task.Resolve(flags, args, nodeArgs, &o, new(report.Meta))
	if err != nil {
		return play.Start{}, err
	}
	return start(sim.Simulation{Options: o, NodeArgs: nodeArgs}), nil
}

// played creates a simulation from the arguments of a scene. The scene may come from an untrusted link, so the only
// program that it may name is the one given on this command line.
func played(p *program.Program, arguments []string, bin string) (sim.Simulation, error) {
	o, nodeArgs, err := cmdline.ParseGiven(p.Workloads, arguments)
	if err != nil {
		return sim.Simulation{}, err
	}
	if o.Bin != "" && o.Bin != bin {
		return sim.Simulation{}, fmt.Errorf("--bin %s is not the program that eddy play was started with: "+
			"restart eddy play with this program", o.Bin)
	}
	return p.NewSimulation(o, nodeArgs, report.Meta{})
}

// Opened describes the run that the page shows first.
type Opened struct {
	start  play.Start
	bin    string       // the value of --bin on the command line
	stored *play.Stored // set if the run cannot be reproduced and is shown from its files
}

// open returns the run that the command line specifies: a stored run, or a simulation of a workload or a challenge.
func (c *playCommand) open(flags *pflag.FlagSet, args, nodeArgs []string) (Opened, error) {
	workloads := c.program.Workloads.Names()
	if len(args) == 1 && !slices.Contains(workloads, args[0]) {
		if rundir.Exists(args[0]) {
			return c.openStored(flags, rundir.Chosen("", args)[0])
		}
		if strings.ContainsRune(args[0], filepath.Separator) {
			return Opened{}, fmt.Errorf("there is no run %s: eddy runs lists the stored runs", args[0])
		}
	}

	if len(args) == 0 && c.task.Challenge == "" {
		args = workloads[:1]
		if slices.Contains(workloads, "broadcast") {
			args = []string{"broadcast"}
		}
	}
	return c.openSimulation(flags, args, nodeArgs)
}

// openSimulation returns a new simulation of the workload or the challenge that the command line specifies.
func (c *playCommand) openSimulation(flags *pflag.FlagSet, args, nodeArgs []string) (Opened, error) {
	p := c.program
	o := &c.options

	var meta report.Meta
	c.task.Purpose = command.Watch
	nodeArgs, err := c.task.Resolve(flags, args, nodeArgs, o, &meta)
	if err != nil {
		return Opened{}, err
	}

	meta.Warnings = append(meta.Warnings, cmdline.Unused(p.Workloads, flags, o)...)
	if c.task.Challenge == "" {
		if err := c.watchable(flags); err != nil {
			return Opened{}, err
		}
	}
	if !flags.Changed("seed") {
		o.Seed = 1
	}

	s, err := p.NewSimulation(*o, nodeArgs, meta)
	if err != nil {
		return Opened{}, err
	}
	if err := play.CheckSize(&s.Options); err != nil {
		return Opened{}, err
	}

	command.Warn(s.Meta.Warnings)
	return Opened{start: start(s), bin: o.Bin}, nil
}

// watchable gives the flags that were not set defaults that make the run easy to follow on screen.
func (c *playCommand) watchable(flags *pflag.FlagSet) error {
	w, err := c.program.Workloads.Named(c.options.Workload)
	if err != nil {
		return err
	}

	values := cmdline.WatchedFlags(*w)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		isSetByNames := name == "node-count" && flags.Changed("nodes")
		if flags.Changed(name) || isSetByNames {
			continue
		}
		if err := flags.Set(name, values[name]); err != nil {
			return err
		}
	}
	return nil
}

// OpenStored opens the stored run in dir, as eddy play does without flags. Unless remove is nil, it deletes the run's
// temporary files.
func OpenStored(p *program.Program, dir string) (open Opened, remove func(), err error) {
	c := playCommand{program: p, options: testbench.Defaults(p.Workloads)}
	open, err = c.openStored(pflag.NewFlagSet("play", pflag.ContinueOnError), dir)
	return open, c.remove, err
}

// openStored opens a stored run. A run of eddy sim is simulated again; any other run is shown from its files.
func (c *playCommand) openStored(flags *pflag.FlagSet, dir string) (Opened, error) {
	given := ""
	flags.Visit(func(f *pflag.Flag) {
		if f.Name != "port" && f.Name != "export" && f.Name != "bin" {
			given = f.Name
		}
	})
	if given != "" {
		return Opened{}, fmt.Errorf("--%s cannot be used with %s: a stored run keeps its own flags", given, dir)
	}

	files, remove, err := rundir.WithEddyFiles(c.program, dir, rundir.Page)
	if err != nil {
		return Opened{}, err
	}
	c.remove = remove
	run := model.Open(files)
	if files != dir && run.Ending().Kind == ending.CouldNotStart {
		return Opened{}, fmt.Errorf("%s has no results to show; for the reason, run: %s", dir,
			program.Command([]string{"check", dir}))
	}

	made := run.Manifest()
	ok, err := run.HasManifest()
	switch {
	case err != nil:
		return Opened{}, err
	case !ok:
		return Opened{}, fmt.Errorf("%s is not a run directory, or was written by an older version: "+
			"specify a workload or a run directory", dir)
	case len(made.Again) > 0:
		open, isReproduced, err := c.simulateAgain(dir)
		if err != nil || isReproduced {
			return open, err
		}
	}
	return c.openFiles(dir, files, made)
}

// simulateAgain opens a stored run of eddy sim as a simulation. If its program is not trusted or gives a different run,
// simulateAgain prints a warning, and reports that the run is not reproduced.
func (c *playCommand) simulateAgain(dir string) (open Opened, isReproduced bool, err error) {
	s, err := c.program.StoredSimulationOf(dir, c.options.Bin)
	if _, ok := errors.AsType[*trust.Error](err); ok {
		reason := reproduce.SuggestBin(err, []string{"play", dir})
		command.Warn([]string{"The page shows only the stored files, because " + reason.Error()})
		return Opened{}, false, nil
	}
	if err != nil {
		return Opened{}, false, err
	}

	out := s.Run()
	if out.Err != nil {
		return Opened{}, false, out.Err
	}

	err = program.CheckSame(dir, out.History)
	if errors.Is(err, program.ErrOtherRun) {
		command.Warn([]string{dir + " cannot be reproduced, so the page shows its stored files: " + err.Error() + "."})
		return Opened{}, false, nil
	}
	if err != nil {
		return Opened{}, false, err
	}
	return Opened{start: start(s), bin: s.Options.Bin}, true, nil
}

// openFiles opens the run in dir. It reads the results and messages from the directory files, which differs from dir
// if the run was converted from Maelstrom's store.
func (c *playCommand) openFiles(dir, files string, made *runfiles.Manifest) (Opened, error) {
	results, err := stored.Results(files, c.program.Workloads)
	if err != nil {
		return Opened{}, fmt.Errorf("%s has no results: %w", dir, err)
	}

	o := testbench.Options{
		Workload:    made.Workload,
		NodeCount:   made.Nodes,
		NodeNames:   made.NodeNames,
		Concurrency: made.Concurrency,
	}
	run, err := play.OpenStored(dir, files, o, results)
	if err != nil {
		return Opened{}, err
	}

	if reproduce.HasRecordings(dir) {
		run.Recordings = recordingsIn{dir, c.options.Bin}
	}
	return Opened{start: run.Start(), stored: run}, nil
}

// recordingsIn gives access to the recordings of a live run.
type recordingsIn struct {
	dir string
	bin string // program that replays the recordings instead of the recorded one; may be empty
}

// Actors returns the actors of a node at the given time of the live run. An actor that has no view is described by its
// fields.
func (r recordingsIn) Actors(node string, at time.Duration) (views []play.ActorView, err error) {
	actors, err := reproduce.ReplayedActors(r.dir, r.bin, node, at)
	for _, a := range actors {
		if a.View == "" {
			for _, row := range inspect.Rows(a.Fields) {
				a.View += strings.TrimPrefix(row.Parent+"."+row.Name, ".") + " " + row.Value + "\n"
			}
		}
		view := play.ActorView{Name: a.Path, Mailbox: a.Queued, Handled: a.Handled, View: strings.TrimSpace(a.View)}
		views = append(views, view)
	}
	return views, reproduce.SuggestBin(err, []string{"play", r.dir})
}

// start returns the scene, the seed and the actions with which the page reproduces s.
func start(s sim.Simulation) play.Start {
	o := s.Options
	return play.Start{Scene: cmdline.Scene(o, s.NodeArgs), Seed: o.Seed, Actions: action.Format(o.Actions)}
}

// exportedFiles returns the existing files that --export would replace. Their directory may still have to be created.
func exportedFiles(dir string) (paths []string) {
	for _, name := range append(slices.Sorted(maps.Keys(play.Site())), "eddy.wasm", "wasm_exec.js") {
		if path := filepath.Join(dir, name); rundir.Exists(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// exportPage writes the page as a static site, which simulates in the browser.
func (c *playCommand) exportPage(open Opened) error {
	if !newcmd.Offered(c.program) {
		return errors.New("--export supports only eddy's own services: run it with eddy itself")
	}
	if open.stored != nil {
		return errors.New("--export: a run of real processes cannot be reproduced in the browser; " +
			"specify a run of eddy sim")
	}
	if open.bin != "" {
		return errors.New("--export cannot be used with --bin: an exported page cannot run programs")
	}

	source, err := scaffold.FindSource("")
	if err != nil {
		return err
	}
	if source.Checkout == "" {
		return errors.New("--export needs Eddy's source, which is no longer where this program was built: " +
			"clone it, and run go run ./cmd/eddy play --export there")
	}
	return local.Export(c.export, source.Checkout, open.start)
}
