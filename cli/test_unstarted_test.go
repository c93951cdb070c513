package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/engine/maelstrom"
	"eddy/internal/test/eddytest"
)

func TestRunThatCannotStartStopsTheCommandAndKeepsItsLog(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	run, dir := eddytest.Shell(t), t.TempDir()
	program, calls := filepath.Join(dir, "broken"), filepath.Join(dir, "calls")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho >>'"+calls+"'\necho 'java: not found' >&2\nexit 127\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv(maelstrom.Variable, program)
	var logs []string
	commands := []string{
		"bench broadcast --engine maelstrom --vary 'gossip/link/*:mailbox=1,256'",
		"bench broadcast --engine maelstrom --vary interval=50ms,1s --goal request-p99 --time-limit 1",
		"test echo --no-store",
		"bench echo --engine builtin --node-count 1 --bin '" + program + "'",
	}
	for i, command := range commands {
		text, status := run("TMPDIR='" + dir + "' 'my tools/eddy' " + command + " --quiet")
		called, _ := os.ReadFile(calls)
		if status != 2 || !strings.Contains(text, "java: not found") || strings.Contains(text, "invalid") || len(called) != i+1 {
			t.Errorf("%s: exit status %d after %d starts in total\n%s", command, status, len(called), text)
		}
		if i == 0 && !strings.Contains(text, "mailbox=1") {
			t.Errorf("the error does not name the configuration:\n%s", text)
		}
		logs = append(logs, regexp.MustCompile(`/\S+\.log`).FindAllString(text, -1)...)
	}
	if len(logs) < 3 {
		t.Errorf("the errors name only the logs %q", logs)
	}
	for _, log := range logs { // Later commands must not have removed them either.
		if _, err := os.Stat(log); err != nil {
			t.Error(err)
		}
	}
}

func TestTraceOfARunThatCouldNotStartGivesTheReason(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	text, _ := run("'my tools/eddy' test echo --engine builtin --bin false --quiet >/dev/null 2>&1; 'my tools/eddy' trace")
	if !strings.Contains(text, "test could not run: node n") || strings.Contains(text, "\n  nothing") {
		t.Errorf("want the reason why the test could not run, and no line that says \"nothing\", got:\n%s", text)
	}
}
