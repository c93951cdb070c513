package cli

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/searches"
	"eddy/internal/findings/goroutines"
	"eddy/internal/sweeps"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/report"
)

func TestSweepReportsWhatMostOfItsRunsDidNotTest(t *testing.T) {
	t.Parallel()
	r := &sweeps.Result{All: []sweeps.Verdict{
		{Untested: []string{"For 4.9s of 5s all clients waited.", "The action had no effect."}},
		{Untested: []string{"For 900ms of 5s all clients waited."}},
		{},
	}}
	var out strings.Builder
	searches.PrintUntested(&out, r)
	if want := "  not tested      in 2 of 3 seeds, for example: For 4.9s of 5s all clients waited.\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestSweepReportsEvenOneRunInWhichAFaultHitNoNode(t *testing.T) {
	t.Parallel()
	o := eddytest.ShortOptions("echo", 3)
	o.Nemesis, o.Faults.Kill.Targets = []string{"kill"}, []string{"minority-third"}
	var out strings.Builder
	searches.PrintUntested(&out, &sweeps.Result{All: []sweeps.Verdict{{Untested: eddytest.Simulation(t, o, "").Run().Untested}, {}, {}}})
	eddytest.ExpectMatches(t, out.String(), "in 1 of 3 seeds: The run does not test --nemesis kill")
}

func TestChallengesWithLatencyTargetsChooseRarePausesAndSaySo(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--challenge 3d":                goroutines.PausesRarely,
		"--challenge 3d --pauses often": goroutines.PausesOften,
		"--challenge 3c":                goroutines.PausesOften,
	} {
		var task command.Task
		var o testbench.Options
		var meta report.Meta
		cmd := &cobra.Command{}
		task.Declare(eddy, cmd, &o)
		if err := cmd.ParseFlags(strings.Fields(args + " --bin .")); err != nil {
			t.Fatal(err)
		}
		if _, err := task.Resolve(cmd.Flags(), nil, nil, &o, &meta); err != nil {
			t.Fatal(err)
		}
		said := strings.Contains(strings.Join(meta.Warnings, " "), "--pauses rarely")
		if o.Pauses != want || said != (want == goroutines.PausesRarely) {
			t.Errorf("%s: pauses %s, warnings %q", args, o.Pauses, meta.Warnings)
		}
	}
}

// The program blocks in its first step, so the simulation never sees the interrupt.
func TestOneInterruptEndsASimulationWithinAStep(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module stuck\n\ngo 1.27.0\n",
		"main.go": `package main

import "syscall"

func main() {
	println("stuck")
	var pipe [2]int
	syscall.Pipe(pipe[:])
	syscall.RawSyscall(syscall.SYS_READ, uintptr(pipe[0]), 0, 1)
}
`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command(eddytest.Executable(t), "sim", "echo", "--seed", "1", "--bin", dir, "--node-count", "1", "--no-store", "--log-stderr", "--quiet")
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	last := ""
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		if last = lines.Text(); strings.HasSuffix(last, "stuck") {
			_ = cmd.Process.Signal(os.Interrupt)
		}
	}
	var exit *exec.ExitError
	if err := cmd.Wait(); !errors.As(err, &exit) || exit.ExitCode() != testbench.ExitCouldNot || !strings.HasPrefix(last, "Interrupted.") {
		t.Errorf("%v, with the last line %q", err, last)
	}
}
