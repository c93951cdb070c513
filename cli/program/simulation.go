package program

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/cli/cmdline"
	"eddy/cli/internal/runsize"
	"eddy/cli/internal/trust"
	"eddy/testbench"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/engine/native"
	"eddy/testbench/engine/programs"
	"eddy/testbench/engine/sim"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// NewSimulation validates the options and node arguments, and returns the simulation that they describe.
func (p *Program) NewSimulation(o testbench.Options, nodeArgs []string, meta report.Meta) (sim.Simulation, error) {
	return p.SimulationWith(o, nodeArgs, meta, p.Loader.Load)
}

// SimulationWith is like [Program.NewSimulation], but calls load to load the programs given with --bin.
func (p *Program) SimulationWith(o testbench.Options, nodeArgs []string, meta report.Meta, load func(bin string, how programs.Build) (programs.Programs, error)) (sim.Simulation, error) {
	if o.Bin == "" {
		return p.Services.Simulation(Name(), o, nodeArgs, meta)
	}
	if err := o.Validate(); err != nil {
		return sim.Simulation{}, err
	}
	warnings, err := runsize.Check(&o, runsize.Simulator)
	if err != nil {
		return sim.Simulation{}, err
	}
	meta.Warnings = slices.Concat(meta.Warnings, warnings)
	loaded, err := load(o.Bin, programs.Build{WASM: o.WASM, Build: native.Build{Race: o.Race, PauseModules: strings.Join(o.PauseModules, ",")}})
	switch {
	case err != nil:
		return sim.Simulation{}, fmt.Errorf("--bin %w", err)
	case loaded.HaveWASM() && slices.Contains(o.Nemesis, nemesis.FaultDisk):
		return sim.Simulation{}, fmt.Errorf("--nemesis %s does not support WebAssembly programs; specify the directory of a Go package, without --wasm", nemesis.FaultDisk)
	}
	for i, path := range programs.Paths(o.Bin) {
		if len(o.Overrides) > 0 && loaded.NoActors(i) != "" {
			return sim.Simulation{}, fmt.Errorf("--actor cannot be used with --bin %s: %s", path, loaded.NoActors(i))
		}
		trust.Remember(path)
	}
	return sim.Simulation{NodeArgs: nodeArgs, Meta: meta, Written: cmdline.Written(Name()), Programs: loaded}.With(o), nil
}

// StoredSimulation returns the simulation that produced the run in dir. It returns an error if the run names an
// untrusted program, that is, one that may have been supplied together with the run.
func (p *Program) StoredSimulation(dir string) (sim.Simulation, error) {
	return p.StoredSimulationOf(dir, "")
}

// StoredSimulationOf is like [Program.StoredSimulation]. If bin is not empty, it runs bin instead of the program that
// the run names.
func (p *Program) StoredSimulationOf(dir, bin string) (sim.Simulation, error) {
	made, ok, err := stored.ReadManifest(dir)
	switch {
	case err != nil:
		return sim.Simulation{}, err
	case !ok:
		return sim.Simulation{}, fmt.Errorf("%s is not a run, or was written by an older version: specify the directory of a failed run of eddy sim", dir)
	case len(made.Again) == 0:
		return sim.Simulation{}, fmt.Errorf("%s ran on %s: eddy cause can reproduce only runs of eddy sim", dir, cmp.Or(made.Engine, "another engine"))
	}
	o, nodeArgs, err := cmdline.Parse(p.Workloads, made.Again)
	if err != nil {
		return sim.Simulation{}, fmt.Errorf("%s was produced by %s, and this version cannot reproduce it: %w", dir, cmdline.Shell(made.Again), err)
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
		o.WASM = true // The run comes from a release that built all programs as WebAssembly.
	}
	return p.NewSimulation(o, nodeArgs, report.Meta{})
}

// ErrOtherRun indicates that a stored run cannot be reproduced.
var ErrOtherRun = errors.New("this version of the simulator produces a different run from the same seed")

// CheckSame returns [ErrOtherRun] if the operations and faults in the simulated history differ from the run that is
// stored in dir.
func CheckSame(dir string, made history.History) error {
	files, err := trace.Open(dir)
	if err != nil {
		return err
	}
	h, err := files.OpsSharing()
	if err != nil {
		return err
	}
	// The stored history is shorter if its run was interrupted.
	if !slices.EqualFunc(made[:min(len(made), len(h))], h, func(a, b history.Op) bool {
		return a.Time == b.Time && a.Type == b.Type && a.Process == b.Process && a.F == b.F
	}) {
		return ErrOtherRun
	}
	return nil
}
