// Package vet checks the rules for actors in the source of simulated nodes: in the programs of --bin, whose memory and
// handlers the simulator cannot see, and in the running program.
package vet

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"eddy/internal/cli/scaffold"
	"eddy/internal/engine/programs"
	"eddy/internal/vet"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

// Check returns what eddyvet finds in the programs of a simulation with --strict-actors, and a warning for each program
// that it cannot check.
func Check(s sim.Simulation) (found []checker.Problem, warnings []string) {
	if !s.Options.StrictActors {
		return nil, nil
	}
	defer announce().Stop()

	paths := slices.Sorted(slices.Values(programs.Paths(s.Options.Bin)))
	for _, path := range slices.Compact(paths) {
		findings, err := vet.Program{Dir: path, WASM: hasWASM(s), Checkout: checkout}.Check()
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("--strict-actors cannot check %s with eddyvet: %v.", path, err))
		}
		for _, f := range findings {
			found = append(found, checker.Problem{Kind: "eddyvet", Text: f.Position() + ": " + f.Message})
		}
	}

	slices.SortFunc(found, func(a, b checker.Problem) int { return strings.Compare(a.Text, b.Text) })
	return slices.CompactFunc(found, func(a, b checker.Problem) bool { return a.Text == b.Text }), warnings
}

// announce says what the command is waiting for, unless the timer is stopped soon.
func announce() *time.Timer {
	return time.AfterFunc(3*time.Second, func() {
		fmt.Fprintln(os.Stderr, "Checking the source with eddyvet. The first check can take a minute.")
	})
}

func hasWASM(s sim.Simulation) bool {
	loaded, _ := s.Programs.(programs.Programs)
	return loaded.HaveWASM()
}

// checkout returns the clone of Eddy from which this program was built, or "".
func checkout() string {
	own, _ := scaffold.FindSource("")
	return own.Checkout
}
