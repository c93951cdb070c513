// Package eddytest runs the eddy command and its services in tests.
//
// The command runs in a subprocess, so that tests can be parallel. That process is the test program itself, whose
// TestMain must call cli.Main if [IsCommand] reports true.
package eddytest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/built"
	"eddy/internal/test/inputs"
	"eddy/testbench"
)

// IsCommand reports whether the test program was started as the command.
func IsCommand() bool { return filepath.Base(os.Args[0]) == "eddy" }

// Command returns the command with the given arguments. It declares those that name files of the module as inputs.
func Command(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	for _, arg := range args {
		if _, err := os.Stat(arg); err == nil && !filepath.IsAbs(arg) {
			inputs.Declare(arg)
		}
	}

	command := exec.CommandContext(t.Context(), Executable(t), args...)
	command.Args[0] = "eddy" // This name appears in the commands that it suggests.
	return command
}

// Finish runs a command to its end.
func Finish(t *testing.T, command *exec.Cmd) (stdout, stderr string, status int) {
	t.Helper()
	var out, remarks strings.Builder
	command.Stdout = &out
	command.Stderr = &remarks
	err := command.Run()
	if command.ProcessState == nil {
		t.Fatal(err)
	}

	status = command.ProcessState.ExitCode()
	// A panic has the same exit status as an ordinary error.
	if status == 2 && strings.Contains(remarks.String(), "\ngoroutine ") {
		t.Fatalf("%s has crashed:\n%s", command, &remarks)
	}
	return out.String(), remarks.String(), status
}

// Run runs eddy with the given arguments.
func Run(t *testing.T, args ...string) (stdout, stderr string, status int) {
	t.Helper()
	return Finish(t, Command(t, args...))
}

// Output runs eddy with the words of a line and further arguments, and returns its standard output.
func Output(t *testing.T, line string, more ...string) string {
	t.Helper()
	stdout, stderr, status := Run(t, append(strings.Fields(line), more...)...)
	if status == testbench.ExitCouldNot && stderr != "" {
		t.Log(stderr)
	}
	return stdout
}

// Stderr runs eddy, and returns its standard error.
func Stderr(t *testing.T, args ...string) string {
	t.Helper()
	_, stderr, _ := Run(t, args...)
	return stderr
}

// Executable returns the path of an eddy executable. It is a link to the test binary, because a build would take up to
// half a minute.
func Executable(t testing.TB) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return built.Named(t, self, "eddy")
}

// Shell returns a function that runs shell commands in a new directory. That directory holds eddy under a path that
// contains a space.
func Shell(t *testing.T) (run func(command string) (output string, status int)) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "my tools"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(Executable(t), filepath.Join(dir, "my tools", "eddy")); err != nil {
		t.Fatal(err)
	}

	return func(command string) (string, int) {
		t.Helper()
		cmd := exec.Command("sh", "-c", command)
		cmd.Dir = dir
		text, err := cmd.CombinedOutput()
		var exitErr *exec.ExitError
		if err != nil && !errors.As(err, &exitErr) {
			t.Fatal(err)
		}
		return string(text), cmd.ProcessState.ExitCode()
	}
}

// TracedRun simulates a short run with a full trace and returns its directory.
func TracedRun(t *testing.T, flags, strategy string) string {
	t.Helper()
	store := t.TempDir()
	line := "sim --node-count 3 --rate 50 --time-limit 3 --latency 10 --seed 1 --trace full --quiet " + flags
	Output(t, line+" --store "+store+" -- "+strategy)
	return filepath.Join(store, "latest")
}
