package cli

import (
	"os"
	"path/filepath"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
)

func TestBenchOffersProcessesForProgramsThatCannotBeSimulated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	files := map[string]string{"native": "\x7fELF\x02", "script": "#!/bin/sh\n", "node.py": "print()"}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}

	native := filepath.Join(dir, "native")
	bins := []string{native, native + "," + native, filepath.Join(dir, "script"), filepath.Join(dir, "node.py"), dir}
	for _, bin := range bins {
		_, stderr, status := eddytest.Run(t, "bench", "echo", "--bin", bin, "--quiet")
		if status != testbench.ExitCouldNot {
			t.Errorf("--bin %s: the status is %d, want %d", bin, status, testbench.ExitCouldNot)
		}
		eddytest.ExpectMatches(t, stderr, `--engine\s+builtin`)
		eddytest.ExpectNone(t, stderr, `eddy\s+test`)
	}
}

// failsToStart is a program that exits before it replies to init.
const failsToStart = "#!/bin/sh\necho 'no such flag' >&2\nexit 2\n"

func TestBenchReportsAProgramThatCannotStart(t *testing.T) {
	t.Parallel()
	script := filepath.Join(t.TempDir(), "broken")
	if err := os.WriteFile(script, []byte(failsToStart), 0o755); err != nil {
		t.Fatal(err)
	}

	stdout, stderr, status := eddytest.Run(t, "bench", "echo", "--engine", "builtin", "--bin", script+",eddy", "--quiet")
	if status != testbench.ExitCouldNot {
		t.Errorf("the status is %d, want %d", status, testbench.ExitCouldNot)
	}
	eddytest.ExpectMatches(t, stderr, `no such flag`)
	eddytest.ExpectNone(t, stdout, `rank`)
}

func TestBenchRanksAProgramBesideEddysOwnService(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	args := []string{"bench", "g-set", "--bin", "../examples/gset,eddy", "--time-limit", "2", "--seeds", "2", "--quiet"}
	stdout, stderr, status := eddytest.Run(t, append(args, "--vary", "set:mailbox=1,64")...)
	if status != 0 {
		t.Fatalf("the status is %d, want 0:\n%s%s", status, stdout, stderr)
	}
	eddytest.ExpectMatches(t, stdout, ` \d\S* eddy - `, ` \d\S* \.\./examples/gset 64 `)

	_, stderr, _ = eddytest.Run(t, append(args, "--actor", "set:service-time=1ms")...)
	eddytest.ExpectMatches(t, stderr, `matched no actor`)

	args[3] = "testdata/ownnode,eddy" // It has several services, so it cannot start without arguments.
	stdout, stderr, status = eddytest.Run(t, args...)
	if status != testbench.ExitCouldNot {
		t.Errorf("the status is %d, want %d", status, testbench.ExitCouldNot)
	}
	eddytest.ExpectMatches(t, stderr, `before replying to init`, `bin=testdata/ownnode`)
	eddytest.ExpectNone(t, stdout, `rank`)
}
