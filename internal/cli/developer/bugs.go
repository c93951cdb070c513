package developer

import (
	"fmt"
	"slices"
	"strings"

	"eddy/cli/service"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/program"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// Bugs returns the deliberate bugs of the named services, or of all services if names is empty. If only is not empty,
// the result is restricted to the bugs that it lists.
func Bugs(p *program.Program, names, only []string) ([]Bug, error) {
	for _, name := range names {
		if _, err := p.Services.Named(name); err != nil {
			return nil, err
		}
	}

	var all []Bug
	var known []string
	for _, s := range p.Services {
		isSelected := len(names) == 0 || slices.Contains(names, s.Workload.Name)
		if len(s.Bugs) == 0 || !isSelected {
			continue
		}

		correct := service.Bug{Name: NoBug, Flags: s.Bugs[0].Flags}
		for _, b := range append([]service.Bug{correct}, s.Bugs...) {
			known = append(known, b.Name)
			if len(only) > 0 && !slices.Contains(only, b.Name) {
				continue
			}
			made, err := withBug(p, s, b)
			if err != nil {
				return nil, fmt.Errorf("hunt %s of %s: %w", b.Name, s.Workload.Name, err)
			}
			all = append(all, Bug{Service: s.Workload.Name, Name: b.Name, Run: made})
		}
	}

	for _, name := range only {
		if !slices.Contains(known, name) {
			slices.Sort(known)
			return nil, fmt.Errorf("--bug %s: the services have no such bug; expected one of %s",
				name, strings.Join(slices.Compact(known), ", "))
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no deliberate bugs to hunt for", strings.Join(names, ", "))
	}

	sim.CollectLess(&all[0].Run.Options)
	return all, nil
}

// withBug returns the simulation that runs a service with a bug.
func withBug(p *program.Program, s service.Service, b service.Bug) (sim.Simulation, error) {
	o := testbench.Defaults(p.Workloads)
	flags := flagset.New("hunt")
	cmdline.Declare(flags, &o)
	if err := flags.Parse(replaced(s.Hunt, b.Run)); err != nil {
		return sim.Simulation{}, err
	}

	o.Workload = s.Workload.Name
	nodeArgs := slices.Clone(b.Flags)
	if b.Name != NoBug {
		nodeArgs = append(nodeArgs, "--bug", b.Name)
	}

	return p.NewSimulation(o, nodeArgs, report.Meta{})
}

// replaced merges two lists of flags, with the flags in given replacing those of the same name. Parsing both lists
// would instead concatenate the values of list flags.
func replaced(flags, given []string) []string {
	var kept []string
	keep := true
	for _, field := range flags {
		if strings.HasPrefix(field, "--") {
			keep = !slices.Contains(given, field)
		}
		if keep {
			kept = append(kept, field)
		}
	}
	return append(kept, given...)
}
