package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/progress"
	"eddy/internal/cli/searches"
	"eddy/internal/engine/programs"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

const floodNode = "../internal/engine/wasi/testdata/flood"

// guestOptions returns the options of a short run on a lossy network, with nodes that send each value only once.
func guestOptions() testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Bin, o.NodeCount, o.Rate, o.TimeLimit, o.Seed = "broadcast", floodNode, 3, 20, 2*time.Second, 1
	o.Loss = 0.5
	return o
}

func TestReplayOfAProgramNamesIt(t *testing.T) {
	t.Parallel()
	made, err := eddy.SimulationWith(guestOptions(), []string{"-once"}, report.Meta{}, func(string, programs.Build) (programs.Programs, error) { return nil, nil })
	if err != nil {
		t.Fatal(err)
	}
	got := made.Command()
	for _, want := range []string{"--bin " + floodNode, "--seed 1", "--p-loss 0.5", " -- -once"} {
		if !strings.Contains(got, want) {
			t.Errorf("command %q lacks %q", got, want)
		}
	}
}

func TestFailureOfAProgramIsShrunk(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	// A count of 0 means the five nodes n1 to n5, whereas the names in smaller clusters begin with n0.
	for _, nodeCount := range testscale.Cases([]int{3, 0}, 1) {
		o := guestOptions()
		o.NodeCount = nodeCount
		s, err := eddy.NewSimulation(o, []string{"-once"}, report.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		out := s.Run()
		failure := sim.Failure(&out)
		if failure != "values lost" {
			t.Fatalf("node count %d: failure %q, err %v", nodeCount, failure, out.Err)
		}
		smallest, tries := searches.Shrink(s, failure, progress.New(true))
		if o := smallest.Options; o.TimeLimit >= s.Options.TimeLimit && o.Rate >= s.Options.Rate {
			t.Errorf("node count %d: %d tries shrank nothing: %s", nodeCount, tries, smallest.Command())
		}
		again := smallest.Run()
		if got := sim.Failure(&again); got != failure {
			t.Errorf("node count %d: the smallest run fails with %q", nodeCount, got)
		}
	}
}

func TestProgramThatIsNoneIsRefusedWithTheFlag(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	for file, want := range map[string]string{"../go.mod": "this is not a WebAssembly module", "sim_guests_test.go": "this is a source file"} {
		o := guestOptions()
		o.Bin = floodNode + "," + file
		if _, err := eddy.NewSimulation(o, nil, report.Meta{}); err == nil || !strings.HasPrefix(err.Error(), "--bin "+file+": "+want) {
			t.Errorf("%s: error %v, want %q", file, err, want)
		}
	}
}

func TestARunThatDiffersFromItsFirstTimeIsNamed(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	bin := eddytest.WriteNode(t)
	for argument, differs := range map[string]bool{"": false, "clock": true} {
		o := guestOptions()
		o.Workload, o.Loss, o.Bin = "echo", 0, bin
		s, err := eddy.NewSimulation(o, strings.Fields(argument), report.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		store := t.TempDir()
		s.Record(store, nil)
		// An interrupted run must not be used for the comparison.
		s.Record(store, func(c *testbench.Runner) { c.Interrupt() })
		out := s.Record(store, nil)
		if got := strings.Contains(strings.Join(out.Meta.Warnings, "\n"), "This run differs from "+store); got != differs {
			t.Errorf("a node with the argument %q: named is %v, want %v; err %v, warnings %q", argument, got, differs, out.Err, out.Meta.Warnings)
		}
	}
}

func TestCompileErrorNamesTheUsersFileAndColumn(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	o := guestOptions()
	o.Bin = eddytest.WriteNode(t)
	source := "package main\n\nfunc main() {\n\tprintln(missing)\n}\n"
	if err := os.WriteFile(filepath.Join(o.Bin, "main.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := eddy.NewSimulation(o, nil, report.Meta{})
	if want := "./main.go:4:10: undefined: missing"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error %v, want %q", err, want)
	}
}

// The node divides by the time that its own code has taken, less the nanosecond that a reading of the clock adds. So it
// fails only if there are no pauses.
func TestSingleSeedUsesTheDefaultPauses(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	bin := eddytest.WriteNode(t)
	main := filepath.Join(bin, "main.go")
	source, err := os.ReadFile(main)
	if err != nil {
		t.Fatal(err)
	}
	timed := strings.NewReplacer(`"os")`, `"os"; "time")`,
		"directory, _ :=", `if t := time.Now(); m.Body["echo"] != nil { println(1 / int(time.Since(t)-1)) }; directory, _ :=`).Replace(string(source))
	if err := os.WriteFile(main, []byte(timed), 0o600); err != nil {
		t.Fatal(err)
	}
	line := "sim echo --node-count 1 --time-limit 1 --seed 1 --no-store --quiet --bin"
	if text := eddytest.Output(t, line, bin, "--pauses", "never"); !strings.Contains(text, "INVALID") {
		t.Fatalf("without pauses the node must fail, but the report is:\n%s", text)
	}
	if text := eddytest.Output(t, line, bin); !strings.Contains(text, "VALID") || strings.Contains(text, "INVALID") {
		t.Errorf("with the default pauses the run must be valid, but the report is:\n%s", text)
	}
}
