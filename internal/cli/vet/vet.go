// Package vet checks the rules for actors in the source of simulated nodes: in the programs of --bin, whose memory and
// handlers the simulator cannot see, and in the running program.
package vet

import (
	"bytes"
	"errors"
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

// Applies reports whether one of a simulation's programs is a Go package with actors.
func Applies(s sim.Simulation) bool {
	return slices.ContainsFunc(programs.Paths(s.Options.Bin), func(path string) bool {
		_, err := sourceOf(s, path)
		return err == nil
	})
}

// Check returns what eddyvet finds in the programs of a simulation with --strict-actors, and a warning for each program
// that it cannot check.
func Check(s sim.Simulation) (found []checker.Problem, warnings []string) {
	if !s.Options.StrictActors {
		return nil, nil
	}
	defer announce().Stop()

	paths := slices.Sorted(slices.Values(programs.Paths(s.Options.Bin)))
	for _, path := range slices.Compact(paths) {
		src, err := sourceOf(s, path)
		if err == nil {
			found, err = appendFindings(found, src)
		}
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("--strict-actors cannot check %s with eddyvet: %v.", path, err))
		}
	}
	return found, warnings
}

// announce says what the command is waiting for, unless the timer is stopped soon.
func announce() *time.Timer {
	return time.AfterFunc(3*time.Second, func() {
		fmt.Fprintln(os.Stderr, "Checking the source with eddyvet. The first check can take a minute.")
	})
}

func sourceOf(s sim.Simulation, path string) (*vet.Source, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return nil, errors.New("it needs the source, so give --bin the directory of a Go package")
	}

	src := &vet.Source{Dir: path}
	if loaded, _ := s.Programs.(programs.Programs); loaded.HaveWASM() {
		src.Env = []string{"GOOS=wasip1", "GOARCH=wasm"}
	}

	// The directory is a main package, or else has exactly one below it.
	if name, _ := src.Go("list", "-e", "-f", "{{.Name}}", "."); string(bytes.TrimSpace(name)) == "main" {
		return src, src.List(".")
	}
	return src, src.List("./...")
}

// appendFindings appends eddyvet's findings to a list.
func appendFindings(found []checker.Problem, src *vet.Source) ([]checker.Problem, error) {
	own, _ := scaffold.FindSource("")
	tool, err := src.BuildTool(own.Checkout)
	if err != nil {
		return found, err
	}

	findings, err := src.Findings(tool)
	for _, f := range findings {
		if !f.OnlyInProcess() {
			found = append(found, checker.Problem{Kind: "eddyvet", Text: f.Position() + ": " + f.Message})
		}
	}

	slices.SortFunc(found, func(a, b checker.Problem) int { return strings.Compare(a.Text, b.Text) })
	return slices.CompactFunc(found, func(a, b checker.Problem) bool { return a.Text == b.Text }), err
}
