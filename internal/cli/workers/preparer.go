package workers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"eddy/internal/base/setting"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/program"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/wasi"
	"eddy/internal/remote"
	"eddy/internal/sweeps"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// textMax limits the length of the strings in a verdict, so that the results of a range of jobs fit in one message.
const textMax = 4 << 10

// verdictText encodes a verdict in the form in which workers send it.
func verdictText(v sweeps.Verdict) json.RawMessage {
	v.Failure = v.Failure[:min(len(v.Failure), textMax)]
	v.Trouble = v.Trouble[:min(len(v.Trouble), textMax)]

	text, err := json.Marshal(v)
	if err != nil { // JSON cannot represent an infinite metric.
		text, _ = json.Marshal(sweeps.Verdict{
			Seed:    v.Seed,
			Failure: "could not run",
			Trouble: err.Error(),
			Status:  testbench.ExitCouldNot,
		})
	}
	return text
}

// SweepWorker returns a worker that simulates the jobs of sweeps. It downloads their WASI programs through conn.
func SweepWorker(
	p *program.Program, conn *remote.Conn, name, build string, cores int, allowWASM bool, log func(string),
) remote.Worker {
	fetch := func(hash string) ([]byte, error) { return conn.Program(context.Background(), hash) }
	prepare := &Preparer{Program: p, AllowWASM: allowWASM, Fetch: fetch}
	return remote.Worker{Name: name, Build: build, Cores: cores, Programs: allowWASM, Log: log, Prepare: prepare.Jobs}
}

// Preparer converts sweep descriptions into simulations. It is not safe for concurrent use.
type Preparer struct {
	Program   *program.Program
	AllowWASM bool
	Fetch     func(hash string) ([]byte, error)
	host      *wasi.Host
}

// Jobs parses a sweep description and returns its jobs. It accepts only the flags of eddy sim, and WASI programs that
// are identified by their hashes.
func (p *Preparer) Jobs(text json.RawMessage) (remote.Jobs, error) {
	var work Work
	if err := json.Unmarshal(text, &work); err != nil {
		return nil, fmt.Errorf("its sweep description is not valid JSON: %w", err)
	}
	if work.Seeds < 1 || len(work.Runs) < 1 {
		return nil, errors.New("it has no runs")
	}

	all := jobs{work: work}
	loaded := make(map[string]programs.Programs) // keyed by the value of --bin
	for _, args := range work.Runs {
		s, err := p.simulation(args, &work, loaded)
		if err != nil {
			return nil, fmt.Errorf("its flags are invalid: %w", setting.Flags(err))
		}
		s.Options.Seed = work.First
		plans, err := search.New(work.Search, s.Options)
		if err != nil {
			return nil, err
		}
		all.simulations = append(all.simulations, s)
		all.plans = append(all.plans, plans)
	}

	sim.CollectLess(&all.simulations[0].Options)
	return all, nil
}

// simulation parses arguments in the form that [cmdline.Arguments] returns. Formatting the result must yield the same
// arguments; otherwise they have a different meaning in this build.
func (p *Preparer) simulation(args []string, work *Work, loaded map[string]programs.Programs) (sim.Simulation, error) {
	o, nodeArgs, err := cmdline.Parse(p.Program.Workloads, args)
	if err != nil {
		return sim.Simulation{}, err
	}
	if here := cmdline.Arguments(o, nodeArgs); !slices.Equal(here, args) {
		const format = "this worker interprets %s as %s: run the same build of the program on all machines"
		return sim.Simulation{}, fmt.Errorf(format, cmdline.Shell(args), cmdline.Shell(here))
	}

	if o.Bin != "" && loaded[o.Bin] == nil {
		loaded[o.Bin], err = p.guests(o.Bin, work.Programs)
		if err != nil {
			return sim.Simulation{}, err
		}
	}

	var meta report.Meta
	if work.Challenge != "" {
		of, err := p.Program.Challenge(work.Challenge)
		if err != nil {
			return sim.Simulation{}, err
		}
		meta.Targets = of.Targets
	}

	load := func(bin string, _ programs.Build) (programs.Programs, error) { return loaded[bin], nil }
	return p.Program.SimulationWith(o, nodeArgs, meta, load)
}

// guests fetches and compiles the programs listed in a --bin value. The paths serve only as names, and no local file is
// opened.
func (p *Preparer) guests(bin string, hashes map[string]string) (all programs.Programs, err error) {
	if !p.AllowWASM {
		return nil, errors.New("--bin: this worker runs only its own services; " +
			"--allow-wasm lets it run programs built for WASI")
	}
	if p.host == nil {
		p.host, err = program.NewWASIHost()
		if err != nil {
			return nil, err
		}
	}

	for _, path := range programs.Paths(bin) {
		code, err := p.Fetch(hashes[path])
		if err != nil {
			return nil, fmt.Errorf("--bin %s: %w", path, err)
		}
		program, err := p.host.Compile(path, code)
		if err != nil {
			return nil, fmt.Errorf("--bin %w", err)
		}
		all = append(all, program)
	}
	return all, nil
}

type jobs struct {
	work        Work
	simulations []sim.Simulation
	plans       []*search.Search // one for each simulation
}

func (s jobs) Do(job int) json.RawMessage {
	run, seed := s.work.Job(job)
	if seed >= s.work.Seeds {
		return s.failed(job, fmt.Errorf("the sweep has no run %d", job))
	}
	planned := s.simulations[run].With(s.plans[run].Plan(seed))
	out := planned.Run()
	return verdictText(sweeps.Conclude(s.work.Seed(job), planned, &out, nil))
}

func (s jobs) GiveUp(job, deliveries int) json.RawMessage {
	err := fmt.Errorf("%d workers started this run and did not finish it: it may need more memory than they have",
		deliveries)
	return s.failed(job, err)
}

func (s jobs) failed(job int, err error) json.RawMessage {
	return verdictText(sweeps.VerdictOf(s.work.Seed(job), &testbench.Outcome{Err: err}))
}
