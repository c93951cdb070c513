package scaffold

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The adapter is short and is the same for every server; only server.go differs.
func TestExamplesHaveTheAdapterOfServers(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "mine")
	if _, err := Write(Project{Dir: dir, Lang: Server, Workload: "lin-kv", Eddy: Source{Command: "eddy"}}); err != nil {
		t.Fatal(err)
	}
	code := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		_, after, _ := strings.Cut(string(text), "\npackage main\n")
		return after
	}
	want := code(filepath.Join(dir, "main.go"))
	if lines := strings.Count(want, "\n"); lines < 30 || lines > 60 {
		t.Errorf("the adapter has %d lines", lines)
	}
	for _, example := range []string{"etcd", "hashicorp-raft"} {
		if code(filepath.Join("../../examples", example, "main.go")) != want {
			t.Errorf("examples/%s has another adapter than eddy new --server writes", example)
		}
	}
}
