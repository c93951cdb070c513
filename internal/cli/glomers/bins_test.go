package glomers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/test/testscale"
)

func TestGlomersTakesAProgramForEachWorkload(t *testing.T) {
	t.Parallel()
	own := glomersCommand{program: eddy, bins: []string{"broadcast=./b", "kafka=python3 'my k.py' -x"}}
	if err := own.assignBins(); err != nil {
		t.Fatal(err)
	}
	chosen, err := own.chosen()
	if err != nil || len(chosen) != 8 || strings.Join(own.programOf(chosen[7]), "|") != "python3|my k.py|-x" {
		t.Errorf("%d challenges, %q, %v", len(chosen), own.programs, err)
	}
	path := filepath.Join(t.TempDir(), "it's my node")
	if err := os.Mkdir(path, 0o700); err != nil {
		t.Fatal(err)
	}
	own = glomersCommand{program: eddy, bins: []string{"./all", "broadcast=./b", "3b=" + path}}
	if err := own.assignBins(); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"./all", "./all", "./b", path, "./b"} {
		if got := own.programOf(eddy.Challenges[i]); len(got) != 1 || got[0] != want {
			t.Errorf("challenge %s runs %q, want %s", eddy.Challenges[i].Number, got, want)
		}
	}
	for _, c := range []struct{ bin, want string }{
		{"kafak=./k", `there is no workload "kafak"; did you mean kafka?`},
		{"3f=./k", `there is no challenge "3f"; choose one of 1, 2, 3a,`},
		{"kafka=", "expected the path of a program"},
		{"kafka='x", "--bin kafka='x: "},
	} {
		if err := (&glomersCommand{program: eddy, bins: []string{c.bin}}).assignBins(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("--bin %s: %v", c.bin, err)
		}
	}
	if err := (&glomersCommand{program: eddy, bins: []string{"kafka=./k"}, args: []string{"-v"}}).assignBins(); err == nil || !strings.Contains(err.Error(), "put a single workload's arguments into --bin") {
		t.Errorf("got the error %v, want one that says to put the arguments into --bin", err)
	}
}

func TestTheCommandOfGlomersWithBinHasNoCredentials(t *testing.T) {
	of := program.Challenge{Number: "3d", Workload: "broadcast"}
	args := withBins([]attempt{{Challenge: of, nodeArgs: []string{"--token", "hunter2"}}}, "my node")
	if got, want := args[len(args)-1], "3d='my node' serve broadcast --token REDACTED"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestChallengesRunWithAProgram(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	own := glomersCommand{program: eddy, engine: "sim", bins: []string{"echo=../../engine/wasi/testdata/echo"}, seed: 1, to: command.Outputs{Quiet: true}, only: []string{"1"}}
	if err := own.assignBins(); err != nil {
		t.Fatal(err)
	}
	if err := own.run(); err != nil {
		t.Error(err)
	}
}
