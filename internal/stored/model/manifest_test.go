package model

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/tracetest"
	"eddy/internal/workloadkit/runfiles"
	"eddy/trace"
)

// withManifest returns the directory of a run with one log and the given run.json.
func withManifest(t *testing.T, text string) string {
	t.Helper()
	dir := tracetest.RunOf(t, map[string]string{"n0": "a line\n"}, "").Dir
	if err := os.WriteFile(filepath.Join(dir, runfiles.ManifestFile), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestManifestIsReadWithoutOpeningTheOtherFiles(t *testing.T) {
	m := Open(withManifest(t, `{"workload":"echo","nodes":2,"concurrency":"1n"}`))
	if found, err := m.HasManifest(); !found || err != nil {
		t.Fatalf("HasManifest returns %v, %v", found, err)
	}
	if node := m.NodeOf()(3); node != "n1" {
		t.Errorf("process 3 has the node %s, want n1", node)
	}
	if m.files != nil {
		t.Error("the logs have been opened")
	}
}

func TestLogsStayReadableIfTheLayoutIsInvalid(t *testing.T) {
	m := Open(withManifest(t, `{"workload":"echo","nodes":-1,"concurrency":"1n"}`))
	if found, err := m.HasManifest(); found || err == nil {
		t.Errorf("HasManifest returns %v, %v, want an error", found, err)
	}
	if m.NodeOf() != nil {
		t.Error("the clients have nodes")
	}
	if err := m.Err(); err != nil {
		t.Error(err)
	}
}

func TestNewerFormatIsNamedEvenIfAKeyHasAnotherType(t *testing.T) {
	m := Open(withManifest(t, `{"nodes":["n0"],"version":1000}`))
	_, manifestErr := m.HasManifest()
	for _, err := range []error{manifestErr, m.Err()} {
		if err == nil || !strings.Contains(err.Error(), "use a newer eddy") {
			t.Errorf("got %v, want the advice to use a newer eddy", err)
		}
	}
}

func TestDirectoryOfTheLogsOpensTheirRun(t *testing.T) {
	m := Open(filepath.Join(withManifest(t, `{"workload":"echo"}`), trace.LogDir))
	if err := m.Err(); err != nil {
		t.Fatal(err)
	}
	if name := m.Manifest().Workload; name != "echo" {
		t.Errorf("the workload is %q, want echo", name)
	}
}
