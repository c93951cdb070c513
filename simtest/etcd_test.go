package simtest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/gset"
)

// Up to etcd 3.5.2, a member could save that it had applied an entry before it did. If its process ended in between, it
// never got the entry: https://github.com/etcd-io/etcd/blob/main/Documentation/postmortems/v3.5-data-inconsistency.md. Here
// n1 pauses in between, saves meanwhile, and is killed.
func TestOldEtcdLacksAnEntryAfterAKill(t *testing.T) {
	testscale.DeepOnly(t) // etcd takes long to build.
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/etcd352")); err != nil {
		t.Fatal(err)
	}
	command := func(args ...string) string {
		c := exec.Command("go", args...)
		c.Dir = dir
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
	// Only statements of modules in a directory of their own can pause.
	const server = "go.etcd.io/etcd/server/v3"
	command("mod", "download", server)
	if err := os.CopyFS(filepath.Join(dir, "server"), os.DirFS(command("list", "-m", "-f", "{{.Dir}}", server))); err != nil {
		t.Fatal(err)
	}
	command("mod", "edit", "-replace", server+"=./server")
	actions, err := testbench.ParseActions("6s kill n1; 7s restart n1")
	if err != nil {
		t.Fatal(err)
	}
	// The member saves during the pause only if it has uncommitted writes, which is so in about four seeds of ten.
	simtest.Finds(t, simtest.Cluster{
		Program: dir, Workload: gset.New(), Nodes: 3, Rate: 100, LatencyMs: 5, Seeds: 20,
		Options: func(o *testbench.Options) {
			o.Concurrency, o.KillProcess, o.Actions = "4n", true, actions
			o.Pauses = "n1 " + server + "/etcdserver/server.go:2164#150 3s"
		},
	}, "values lost")
}
