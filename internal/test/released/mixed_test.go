//go:build check

package released

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// launcher starts a node with the last release or today's eddy. OLD says which of the starts get the release: "even", or a
// number for the first ones.
const launcher = `#!/bin/sh
i=0
until mkdir "$STARTS/$i" 2>/dev/null; do i=$((i + 1)); done
if [ "$OLD" = even ] && [ $((i % 2)) = 0 ] || [ "$OLD" != even ] && [ "$i" -lt "$OLD" ]; then exec "$EDDY_OLD" "$@"; fi
exec "$EDDY" "$@"
`

// Users upgrade their clusters node by node.
func TestNodesOfTheLastReleaseAndOfTodayAgree(t *testing.T) {
	all := releases(t)
	last := all[len(all)-1].eddy(t)
	for _, service := range []string{"broadcast", "broadcast --strategy paced", "g-set", "g-counter", "pn-counter", "kafka", "kafka --strategy owner",
		"lin-kv", "lock", "txn-rw-register", "txn-list-append", "unique-ids"} {
		t.Run("half/"+service, func(t *testing.T) {
			t.Parallel()
			cluster(t, last, "even", service)
		})
	}
	// Every node starts with the release. After a kill it starts with today's eddy, on the data that the release stored.
	for _, j := range journals {
		t.Run("upgrade/"+j.service, func(t *testing.T) {
			t.Parallel()
			cluster(t, last, "3", j.service+" --data "+t.TempDir(), "--time-limit", "15", "--nemesis", "kill", "--nemesis-interval", "4", "--kill-targets", "one", "--kill-duration", "300ms")
		})
	}
}

// cluster runs three nodes, which must be valid.
func cluster(t *testing.T, last, old, service string, faults ...string) {
	t.Helper()
	dir := t.TempDir()
	script := filepath.Join(dir, "node")
	if err := os.WriteFile(script, []byte(launcher), 0o755); err != nil {
		t.Fatal(err)
	}
	name, _, _ := strings.Cut(service, " ")
	args := append([]string{"test", name, "--engine", "builtin", "--bin", script, "--node-count", "3", "--concurrency", "2n", "--rate", "20",
		"--time-limit", "4", "--latency", "5", "--seed", "1", "--quiet", "--store", filepath.Join(dir, "store")}, faults...)
	if name == "txn-rw-register" {
		args = append(args, "--consistency-models", "read-committed")
	}
	command := exec.Command(today(t), append(append(args, "--", "serve"), strings.Fields(service)...)...)
	command.Env = append(os.Environ(), "OLD="+old, "STARTS="+dir, "EDDY="+today(t), "EDDY_OLD="+last)
	if said, err := command.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", service, err, said)
	}
	if _, err := os.Stat(filepath.Join(dir, "3")); old != "even" && err != nil {
		t.Error("no node was upgraded")
	}
}
