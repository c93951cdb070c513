package program

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/runsize"
	"eddy/internal/cli/trust"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/engine/guest"
	"eddy/internal/engine/native"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/wasi"
	"eddy/internal/findings/goroutines"
	"eddy/internal/recheck"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/history"
	"eddy/workload/report"
)

// NewSimulation validates the options and node arguments, and returns the simulation that they describe.
func (p *Program) NewSimulation(o testbench.Options, nodeArgs []string, meta report.Meta) (sim.Simulation, error) {
	return p.SimulationWith(o, nodeArgs, meta, p.Loader.Load)
}

// SimulationWith is like [Program.NewSimulation], but calls load to load the programs given with --bin.
func (p *Program) SimulationWith(
	o testbench.Options, nodeArgs []string, meta report.Meta,
	load func(bin string, how programs.Build) (programs.Programs, error),
) (sim.Simulation, error) {
	if o.Bin == "" {
		return p.Services.Simulation(Name(), o, nodeArgs, meta)
	}

	if err := o.Validate(); err != nil {
		return sim.Simulation{}, err
	}
	if _, err := runsize.Check(&o, runsize.Simulator, runsize.Cluster{}); err != nil { // This may save a long build.
		return sim.Simulation{}, err
	}

	build := native.Build{Race: o.Race, PauseModules: strings.Join(o.PauseModules, ",")}
	loaded, err := load(o.Bin, programs.Build{WASM: o.WASM, Build: build})
	switch {
	case err != nil:
		return sim.Simulation{}, fmt.Errorf("--bin %w", err)
	case loaded.HaveWASM() && slices.Contains(o.Nemesis, nemesis.FaultDisk):
		return sim.Simulation{}, fmt.Errorf("--nemesis %s does not support WebAssembly programs; "+
			"it needs the directory of a Go package, on Linux and without --wasm. "+
			"To test power cuts instead, use --nemesis kill", nemesis.FaultDisk)
	}

	warnings, err := runsize.Check(&o, runsize.Simulator, runsize.Cluster{Programs: guestBytes(loaded)})
	if err != nil {
		return sim.Simulation{}, err
	}
	meta.Warnings = slices.Concat(meta.Warnings, warnings)

	for i, path := range programs.Paths(o.Bin) {
		if len(o.Overrides) > 0 && loaded.NoActors(i) != "" {
			return sim.Simulation{}, fmt.Errorf("--actor cannot be used with --bin %s: %s", path, loaded.NoActors(i))
		}
		trust.Remember(path)
		if i < len(loaded) && !slices.Contains(programs.Paths(o.Bin)[:i], path) {
			meta.Warnings = append(meta.Warnings, unchecked(o, nodeArgs, path, loaded[i])...)
		}
	}

	simulation := sim.Simulation{NodeArgs: nodeArgs, Meta: meta, Written: cmdline.Written(Name()), Programs: loaded}
	return simulation.With(o), nil
}

// guestBytes returns the least memory of a node for each program, or 0 for one that does not run as WebAssembly.
func guestBytes(loaded programs.Programs) []int {
	sizes := make([]int, len(loaded))
	for i, program := range loaded {
		if module, isWASM := program.(*wasi.Program); isWASM {
			sizes[i] = module.MemoryBytesMin()
		}
	}
	return sizes
}

// unchecked returns a warning for each check that o requests, but that is not possible because the program at path runs
// as WebAssembly.
func unchecked(o testbench.Options, nodeArgs []string, path string, loaded guest.Executable) (warnings []string) {
	module, isWASM := loaded.(*wasi.Program)
	if !isWASM {
		return nil
	}

	if o.Race {
		bin := path
		if !module.CanPause() {
			bin = "PACKAGE"
		}
		warnings = append(warnings, fmt.Sprintf("--race has no effect: %s runs as WebAssembly, "+
			"which has no race detector. To look for data races, run real processes, "+
			"best with a high --rate and --concurrency: GOFLAGS=-race %s", path, testCommand(o, nodeArgs, bin)))
	}

	switch {
	case o.Pauses == "" || o.Pauses == goroutines.PausesNever:
	case !module.CanPause():
		warnings = append(warnings, fmt.Sprintf("--pauses has no effect on %s, "+
			"because a prebuilt module has no pause points. "+
			"To look for races in a Go program, give --bin the directory of its package.", path))
	case o.Pauses == goroutines.PausesByPriority:
		warnings = append(warnings, fmt.Sprintf("--pauses %s makes only a few long pauses in %s, "+
			"because goroutines have no priorities in WebAssembly. "+
			"To look for races, use --pauses often.", o.Pauses, path))
	}
	return warnings
}

// testCommand returns the eddy test command that runs bin as real processes, with the cluster size and the load of o.
func testCommand(o testbench.Options, nodeArgs []string, bin string) string {
	live := testbench.Defaults(o.Workloads)
	live.Workload = o.Workload
	live.Bin = bin
	live.Strict = o.Strict
	live.Lenient = o.Lenient
	live.NodeCount = o.NodeCount
	live.Concurrency = o.Concurrency
	live.Rate = o.Rate
	live.TimeLimit = o.TimeLimit
	return Command(append([]string{"test"}, cmdline.Arguments(live, nodeArgs)...))
}

// StoredSimulation returns the simulation that produced the run in dir. It returns an error if the run names an
// untrusted program, that is, one that may have been supplied together with the run.
func (p *Program) StoredSimulation(dir string) (sim.Simulation, error) {
	return p.StoredSimulationOf(dir, "")
}

// StoredSimulationOf is like [Program.StoredSimulation]. If bin is not empty, it runs bin instead of the program that
// the run names.
func (p *Program) StoredSimulationOf(dir, bin string) (sim.Simulation, error) {
	run := model.Open(dir)
	made := run.Manifest()
	ok, err := run.HasManifest()
	switch {
	case err != nil:
		return sim.Simulation{}, err
	case !ok && recheck.IsForeign(dir):
		return sim.Simulation{}, fmt.Errorf("%s ran on Maelstrom: eddy cause can reproduce only runs of eddy sim", dir)
	case !ok:
		return sim.Simulation{}, fmt.Errorf("%s is not a run, or was written by an older version: "+
			"specify the directory of a failed run of eddy sim", dir)
	case len(made.Again) == 0:
		engine := cmp.Or(prose.EngineName(made.Engine), "another engine")
		return sim.Simulation{}, fmt.Errorf("%s ran on %s: eddy cause can reproduce only runs of eddy sim", dir, engine)
	}

	o, nodeArgs, err := cmdline.Parse(p.Workloads, p.Services.Translate(made.Again))
	if err != nil {
		return sim.Simulation{}, fmt.Errorf("%s was produced by %s, and this version cannot reproduce it: %w",
			dir, cmdline.Shell(made.Again), err)
	}

	switch {
	case bin != "" && o.Bin == "":
		return sim.Simulation{}, fmt.Errorf("--bin cannot be used with %s, which was simulated without it", dir)
	case bin != "":
		o.Bin = bin
	case o.Bin != "":
		for _, path := range programs.Paths(o.Bin) {
			if err := trust.Check(path, dir); err != nil {
				return sim.Simulation{}, &trust.Error{Program: o.Bin, Reason: err}
			}
		}
	}

	if _, err := os.Stat(filepath.Join(dir, sim.RepeatFile)); err != nil && o.Bin != "" {
		o.WASM = true // Only runs of native programs have that file.
	}
	return p.NewSimulation(o, nodeArgs, report.Meta{})
}

// ErrOtherRun indicates that a stored run cannot be reproduced.
var ErrOtherRun = errors.New("the same seed now gives a different run: " +
	"either the program or Eddy has changed, or the program is not deterministic")

// CheckSame returns [ErrOtherRun] if the operations and faults in the simulated history differ from the run that is
// stored in dir.
func CheckSame(dir string, made history.History) error {
	run := model.Open(dir)
	h := run.History()
	if err := cmp.Or(run.Err(), run.Damage()); err != nil {
		return err
	}

	sameOp := func(a, b history.Op) bool {
		return a.Time == b.Time && a.Type == b.Type && a.Process == b.Process && a.F == b.F
	}
	prefix := made[:min(len(made), len(h))] // The stored history is shorter if its run was interrupted.
	if !slices.EqualFunc(prefix, h, sameOp) {
		return ErrOtherRun
	}
	return nil
}
