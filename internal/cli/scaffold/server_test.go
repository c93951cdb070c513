package scaffold

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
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
		_, after, _ := strings.Cut(string(text), "package main\n")
		return after
	}
	want := code(filepath.Join(dir, "main.go"))
	if lines := strings.Count(want, "\n"); lines < 30 || lines > 60 {
		t.Errorf("the adapter has %d lines", lines)
	}
	for _, example := range []string{"etcd", "hashicorp-raft"} {
		if code(filepath.Join("../../../examples", example, "main.go")) != want {
			t.Errorf("examples/%s has another adapter than eddy new --server writes", example)
		}
	}

	for _, example := range []string{"etcd", "hashicorp-raft", "nats", "serf"} {
		for _, file := range []string{"hosts.go", "simulated.go"} {
			if code("../../../examples/"+example+"/"+file) != code(filepath.Join(dir, file)) {
				t.Errorf("examples/%s has another %s than eddy new --server writes", example, file)
			}
		}
	}
}

func TestServerListensOnLoopbackAsARealProcess(t *testing.T) {
	testscale.CheckOnly(t) // It links another program.
	dir := filepath.Join(t.TempDir(), "mine")
	if _, err := Write(Project{Dir: dir, Lang: Server, Workload: "lin-kv", Eddy: Source{Command: "eddy"}}); err != nil {
		t.Fatal(err)
	}

	// The starter's port may be in use on this machine.
	source := filepath.Join(dir, "server.go")
	text, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(source, []byte(strings.Replace(string(text), "= 8000", "= 0", 1)), 0o644); err != nil {
		t.Fatal(err)
	}

	node := exec.Command("go", "run", ".")
	node.Dir = dir
	node.Stdin = strings.NewReader(
		`{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}` + "\n")
	if out, err := node.CombinedOutput(); err != nil || !strings.Contains(string(out), "listening on 127.0.0.1:") {
		t.Errorf("got the error %v, want a server on 127.0.0.1:\n%s", err, out)
	}
}
