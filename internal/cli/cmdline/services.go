package cmdline

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/cli/service"
	"eddy/internal/base/setting"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/runsize"
	"eddy/internal/cli/serve"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/vet"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/report"
)

// Services lists the services of a program, including entries for workloads that have no service.
type Services []service.Service

// Workloads returns the workloads of all services.
func (all Services) Workloads() (workloads workload.Workloads) {
	for _, s := range all {
		workloads = append(workloads, s.Workload)
	}
	return workloads
}

// Names calls [serve.Names].
func (all Services) Names() []string { return serve.Names(all) }

// Named calls [serve.Named].
func (all Services) Named(name string) (service.Service, error) { return serve.Named(all, name) }

// served is like [Services.Named], but its error suggests an alternative.
func (all Services) served(workload string) (service.Service, error) {
	s, err := all.Named(workload)
	if err != nil {
		return s, fmt.Errorf("%w; to run your own program, use --bin", err)
	}
	return s, nil
}

// Strategy declares the flags of `eddy serve` for a workload, as [serve.DeclareStrategy] does.
func (all Services) Strategy(workload string) (serve.Strategy, error) {
	s, err := all.served(workload)
	if err != nil {
		return serve.Strategy{}, err
	}
	return serve.DeclareStrategy(flagset.New("serve "+workload), s), nil
}

// Parse calls [serve.Parse] for the service of a workload.
func (all Services) Parse(workload string, args []string) (serve.Nodes, error) {
	s, err := all.served(workload)
	if err != nil {
		return serve.Nodes{}, err
	}
	return serve.Parse(s, args)
}

// Nodes is like [Services.Parse], but also checks the initial members and the actor settings against the run.
func (all Services) Nodes(o *testbench.Options, args []string) (serve.Nodes, error) {
	nodes, err := all.Parse(o.Workload, args)
	if err != nil {
		return nodes, err
	}
	if served, _ := all.Named(o.Workload); served.Builtin {
		err = overrides.RejectShards(slices.Concat(nodes.Overrides, o.Overrides))
	}
	return nodes, cmp.Or(err, checkMembers(nodes, o))
}

// Simulation validates the options and node arguments, and returns the simulation of a service that they describe.
// program is the name by which the user invoked this program.
func (all Services) Simulation(
	program string, o testbench.Options, nodeArgs []string, meta report.Meta,
) (sim.Simulation, error) {
	if err := o.Validate(); err != nil {
		return sim.Simulation{}, err
	}
	nodes, err := all.Nodes(&o, nodeArgs)
	if err != nil {
		return sim.Simulation{}, err
	}

	warnings, err := runsize.Check(&o, runsize.Simulator, runsize.Cluster{Pair: all.pairBytes(&o, nodeArgs)})
	for _, i := range nodes.Intervals {
		err = cmp.Or(err, runsize.CheckTimer(&o, i.Flag, i.Period))
	}
	if err != nil {
		return sim.Simulation{}, err
	}

	meta.Warnings = slices.Concat(meta.Warnings, nodes.Warnings, warnings)
	simulation := sim.Simulation{NodeArgs: nodeArgs, Meta: meta, Written: Written(program), Actors: actorsOf(nodes)}
	if served, _ := all.Named(o.Workload); !served.Builtin {
		simulation.Actors.SharedVariable = vet.SharedVariable
	}
	return simulation.With(o), checkDisks(nodes, &o)
}

// pairBytes returns [setting.Setup.PairBytes] for valid node arguments, or 0 unless the service is Eddy's own.
func (all Services) pairBytes(o *testbench.Options, nodeArgs []string) int {
	served, _ := all.Named(o.Workload)
	if !served.Builtin || served.Resolve == nil {
		return 0
	}
	return served.Resolve(nodeArgs, setting.Cluster{Nodes: len(o.Nodes()), Topology: o.Topology}).PairBytes
}

// Written returns the function for the Written field of a [sim.Simulation]. It formats a run as an eddy sim command.
func Written(program string) func(o testbench.Options, nodeArgs, more []string) (arguments []string, line string) {
	words := Invocation(program)
	return func(o testbench.Options, nodeArgs, more []string) ([]string, string) {
		arguments := Repeat(o, nodeArgs)
		if slices.Contains(more, "--seeds") {
			arguments = repeatFrom(o, nodeArgs, true)
		}
		arguments = With(arguments, more...)
		return arguments, Shell(slices.Concat(words, arguments))
	}
}
