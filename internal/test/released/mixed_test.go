//go:build check

package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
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
	testscale.WideOnly(t)
	all := releases(t)
	last := all[len(all)-1].eddy(t)
	otherStrategies := []string{"broadcast --strategy flood", "broadcast --strategy push-pull", "kafka --strategy raft"}
	services := []string{
		"broadcast", "broadcast --strategy paced", "g-set", "g-counter", "pn-counter", "kafka", "kafka --strategy owner",
		"lin-kv", "lock", "txn-rw-register", "txn-list-append", "unique-ids",
	}
	for _, service := range append(services, otherStrategies...) {
		t.Run("half/"+service, func(t *testing.T) {
			t.Parallel()
			cluster(t, last, "even", service)
		})
	}
	// Every node starts with the release. After a kill it starts with today's eddy, on the data that the release stored.
	durable := slices.Clone(otherStrategies)
	for _, j := range journals {
		durable = append(durable, j.service)
	}
	for _, service := range durable {
		t.Run("upgrade/"+service, func(t *testing.T) {
			t.Parallel()
			cluster(t, last, "3", service+" --data "+t.TempDir(), "--time-limit", "15", "--nemesis", "kill", "--nemesis-interval", "4", "--kill-targets", "one", "--kill-duration", "300ms")
		})
	}
}

// An upgrade stops an old node among old and new ones, and a downgrade stops a new node.
func TestStoppingNodeHandsItsDataToTheOtherRelease(t *testing.T) {
	testscale.WideOnly(t)
	type data struct{ write, read, want string }
	set := data{`"type":"broadcast","message":7`, `"type":"read"`, `"messages":[7]`}
	sum := data{`"type":"add","delta":7`, `"type":"read"`, `"value":7`}
	log := data{`"type":"send","key":"k","msg":7`, `"type":"poll","offsets":{"k":0}`, `,7]`}
	txn := data{`"type":"txn","txn":[["w",1,7]]`, `"type":"txn","txn":[["r",1,null]]`, `["r",1,7]`}
	register := data{`"type":"write","key":1,"value":7`, `"type":"read","key":1`, `"value":7`}

	for _, s := range []struct {
		service string
		data
		writesAlone bool // a node accepts the write while it is cut off, so that no peer has it before the stop
	}{
		{"broadcast", set, true},
		{"broadcast --strategy paced", set, true},
		{"broadcast --strategy flood --topology mesh", set, true},
		{"broadcast --strategy push-pull", set, true},
		{"g-counter", sum, true},
		{"txn-rw-register", txn, true},
		{"kafka", log, false},
		{"kafka --strategy raft", log, false},
		{"lin-kv", register, false},
	} {
		inBothRoles(t, s.service, func(t *testing.T, stopping, staying string) {
			c := connect(t, s.service, staying, staying, stopping)
			if s.writesAlone {
				c.isolate("n2")
			}
			c.expect("n2", s.write, `_ok"`)
			c.heal()

			if logged := c.stop("n2"); !strings.Contains(logged, "Nothing remains only on this node") {
				t.Error("no peer has confirmed the data of n2")
			}
			c.expect("n0", s.read, s.want)
			c.expect("n1", s.read, s.want)
		})
	}
}

// The hubs are n0, n3 and n6, and every group has nodes of both releases. While a hub is cut off, its leaves must find
// another parent.
func TestGroupsOfBothReleasesRouteAroundTheirHubs(t *testing.T) {
	testscale.WideOnly(t)
	inBothRoles(t, "paced", func(t *testing.T, even, odd string) {
		programs := slices.Repeat([]string{even, odd}, 5)[:9]
		c := connect(t, "broadcast --strategy paced --topology clusters:3", programs...)

		for round, isolated := range []string{"", "n3", "n0", ""} {
			c.isolate(isolated)
			for _, origin := range []string{"n4", "n5", "n7"} {
				c.expect(origin, fmt.Sprintf(`"type":"broadcast","message":"%d from %s"`, round, origin), "broadcast_ok")
			}
			for i := range programs {
				id := fmt.Sprint("n", i)
				for _, origin := range []string{"n4", "n5", "n7"} {
					if id != isolated {
						c.expect(id, `"type":"read"`, fmt.Sprintf(`"%d from %s"`, round, origin))
					}
				}
			}
		}
	})
}

func TestCountersOfBothReleasesRouteAroundTheirHub(t *testing.T) {
	testscale.WideOnly(t)
	inBothRoles(t, "g-counter", func(t *testing.T, even, odd string) {
		c := connect(t, "g-counter --interval 200ms", even, odd, even, odd)
		c.expect("n1", `"type":"add","delta":1`, "add_ok")
		c.expect("n2", `"type":"read"`, `"value":1`)

		c.isolate("n0")
		c.expect("n2", `"type":"add","delta":2`, "add_ok")
		c.expect("n3", `"type":"add","delta":4`, "add_ok")
		for _, id := range []string{"n1", "n2", "n3"} {
			c.expect(id, `"type":"read"`, `"value":7`)
		}

		c.heal()
		c.expect("n0", `"type":"read"`, `"value":7`)
	})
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
