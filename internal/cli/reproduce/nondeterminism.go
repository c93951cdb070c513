package reproduce

// This file tells the user when a stored run cannot be reproduced because its program is not deterministic. The run may
// come from someone else, so the source is never checked here; the advice has a command for that.
//
// A run stores no states, so eddy trace --state computes those of a user's nodes twice. That misses a value that is the
// same both times: a time that is coarser than a second, or that is in seconds but neither Unix time nor hh:mm:ss; by
// chance, a random choice among few values; and, in a simulation, the initial value of a package-level variable.

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/actorkit/recording"
	"eddy/internal/cli/program"
	"eddy/internal/findings/nondeterminism"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

var errNotDeterministic = errors.New("the program is not deterministic, so the same seed gives different runs")

// determinismAdvice names the usual causes of nondeterminism, and a command that runs eddyvet and stores no run. source
// is the directory of the node's package, or empty if this program is the node.
func determinismAdvice(workload, source string) string {
	args := []string{"sim", cmp.Or(workload, "WORKLOAD"), "--time-limit", "1", "--no-store"}
	if source != "" {
		args = append(args, "--bin", source, "--strict-actors")
	}
	return nondeterminism.UsualCauses + " To find the line, run:\n  " + report.OneLine(program.Command(args))
}

// advice returns the [determinismAdvice] for the program that made the recordings.
func (r *recordedRun) advice() string {
	if r.isOfThisProgram() {
		return determinismAdvice(r.workload(), "")
	}
	return determinismAdvice(r.workload(), packageDir(r.firstReadable().Header.Program))
}

// isOfThisProgram reports whether a build of this program made the recordings.
func (r *recordedRun) isOfThisProgram() bool {
	return r.firstReadable().Header.Program.Package == recording.Self("").Package
}

// workload returns the name of the workload that the recorded nodes served, or "" if that is unknown.
func (r *recordedRun) workload() string {
	args := r.firstReadable().Header.Program.Args
	if len(args) > 1 && args[0] == "serve" && !strings.HasPrefix(args[1], "-") {
		return args[1]
	}

	return r.model.Manifest().Workload // A directory of recordings has no manifest.
}

// isBuiltin reports whether the program serves a workload with one of Eddy's own services, which are deterministic.
func isBuiltin(p *program.Program, workload string) bool {
	served, err := p.Services.Named(workload)
	return err == nil && served.Builtin
}

// packageDir returns the directory of a program's main package, or a placeholder if that is unknown.
func packageDir(p recording.Program) string {
	path := p.Package
	for more := p.Source != ""; more; {
		_, path, more = strings.Cut(path, "/") // The module's path has an unknown number of elements.
		dir := filepath.Join(p.Source, path)
		if info, err := os.Stat(dir); err == nil && info.IsDir() {
			return dir
		}
	}
	return "PACKAGE_DIR"
}

// checkReproduced is like [program.CheckSame] for a run of s, but returns [errNotDeterministic] if that is why the runs
// differ.
func checkReproduced(s sim.Simulation, dir string, run *testbench.Run) error {
	err := program.CheckSame(dir, run.History)
	if errors.Is(err, program.ErrOtherRun) && rerunDiffers(s, run) {
		return errNotDeterministic
	}
	return err
}

// rerunDiffers simulates s again, and reports whether the result differs from run.
func rerunDiffers(s sim.Simulation, run *testbench.Run) bool {
	again := sim.Run(s.Options, s.Config(nil))
	return sim.Differs(run.Digest, &again)
}

// withRemedy adds the remedy to an error from [checkReproduced].
func withRemedy(s sim.Simulation, err error) error {
	switch {
	case errors.Is(err, errNotDeterministic) && s.Programs == nil:
		return fmt.Errorf("%w. %s", err, determinismAdvice(s.Options.Workload, ""))
	case errors.Is(err, program.ErrOtherRun):
		return fmt.Errorf("%w. %s", err, useItsVersion)
	}
	return err
}

// confirmedStates calls compute twice, and returns the first result. The states that it cannot confirm get a warning.
func confirmedStates(compute func() (clusterStates, error)) (clusterStates, error) {
	began := time.Now()
	all, err := compute()
	if err != nil {
		return nil, err
	}

	if all.containTimeSince(began) { // A value in whole seconds differs only in the next second.
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
	}

	again, err := compute()
	const warning = "The program is not deterministic, so the run may have had other values: " +
		"a second attempt to reproduce it "
	for i := range all {
		s := &all[i]
		if err != nil {
			reason, _, _ := strings.Cut(err.Error(), ". ") // The rest is advice.
			s.Warning = "The run may have had other values, because a second attempt to reproduce it failed: " +
				reason + "."
		} else if fields := s.differences(&again[i]); len(fields) > 0 {
			s.Warning = warning + "differs in " + report.Clip(strings.Join(fields, ", ")) + "."
		} else if s.digest != again[i].digest {
			s.Warning = warning + "sent other messages."
		}
	}
	return all, nil
}

// containTimeSince reports whether a state appears to contain one of the seconds from began until now.
func (all clusterStates) containTimeSince(began time.Time) bool {
	var seconds []string
	for t := began.Truncate(time.Second); !t.After(time.Now()); t = t.Add(time.Second) {
		seconds = append(seconds, strconv.FormatInt(t.Unix(), 10), t.Format(":04:05"), t.UTC().Format(":04:05"))
	}

	for _, s := range all {
		for _, a := range slices.Concat(s.Before, s.Actors) {
			text := a.View + string(a.Fields)
			if slices.ContainsFunc(seconds, func(second string) bool { return strings.Contains(text, second) }) {
				return true
			}
		}
	}
	return false
}

// differences returns the sorted names of the fields whose values differ in other. Each begins with its actor's path.
func (s *nodeStates) differences(other *nodeStates) (names []string) {
	rows := func(states []actor.State) (all []inspect.Row) {
		for _, a := range states {
			for _, row := range stateRows(a) {
				row.Parent = strings.TrimSuffix(a.Path+"."+row.Parent, ".")
				all = append(all, row)
			}
		}
		return all
	}

	before := inspect.Changes(rows(s.Before), rows(other.Before))
	after := inspect.Changes(rows(s.Actors), rows(other.Actors))
	for _, row := range slices.Concat(before, after) {
		names = append(names, row.Parent+"."+row.Name)
	}

	slices.Sort(names)
	return slices.Compact(names)
}
