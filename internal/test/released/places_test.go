//go:build check && unix

package released

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"eddy/internal/test/testscale"
)

// startOnce runs a node and its embedded server with the state directory home, and returns its output. If the node
// becomes ready, startOnce sends it the request, and stops it; the output then includes the reply.
func startOnce(t *testing.T, program, home, service, request string) string {
	t.Helper()
	env := append(os.Environ(), "XDG_STATE_HOME="+home)
	args := strings.Fields("serve " + service + " --cluster demo --id n1 --nodes n1 --listen 127.0.0.1:0")
	node := exec.CommandContext(t.Context(), program, args...)
	node.Env = env
	out, err := node.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	node.Stderr = node.Stdout
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}

	var log string
	for lines := bufio.NewScanner(out); lines.Scan(); {
		log += lines.Text() + "\n"
		if !strings.Contains(lines.Text(), " is ready") {
			continue
		}

		url := regexp.MustCompile(`nats://[\d.]+:\d+`).FindString(log)
		call := exec.Command(program, "call", "demo", "n1", request, "--nats", url)
		call.Env = env
		reply, _ := call.CombinedOutput()
		log += string(reply)
		_ = node.Process.Signal(syscall.SIGTERM) // It may have exited.
	}
	_ = node.Wait() // The log shows any failure.
	return log
}

// The record of a node's places is a stored format: the empty files NODE.SERVICE.in-journal and NODE.SERVICE.in-stores,
// and NODE.SERVICE.recorded. 39e3d4e1 is the last release without it, and has written the directories in testdata.
func TestDirectoryWithoutARecordOfItsPlacesOpens(t *testing.T) {
	t.Parallel()
	const journal, stores = "g-counter", "g-counter --strategy seq-kv"
	const add, read = `{"type":"add","delta":7}`, `{"type":"read"}`
	const served, rejected, warned = `"value":7`, "would ignore", "an earlier version has left data"
	old := release{"39e3d4e1"}
	current := today(t)

	for name, c := range map[string]struct {
		written []string // the last one is the strategy with which the cluster continues
		other   string
		record  string
	}{
		"journal": {[]string{journal}, stores, "n1/n1.g-counter.in-journal"},
		"stores":  {[]string{stores}, journal, "n1.g-counter.in-stores"},
		"both":    {[]string{journal, stores}, "", "n1.g-counter.in-stores"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			home := t.TempDir()
			expect := func(t *testing.T, program, service, request, want string) string {
				t.Helper()
				log := startOnce(t, program, home, service, request)
				if !strings.Contains(log, want) {
					t.Fatalf("%s %s does not print %q:\n%s", program, service, want, log)
				}
				return log
			}

			clusters := filepath.Join(home, "eddy", "clusters")
			stored := filepath.Join("testdata", old.commit, "clusters", name)
			from, to := stored, clusters
			if _, err := os.Stat(stored); err != nil && *record {
				for _, service := range c.written {
					expect(t, old.eddy(t), service, add, "add_ok")
				}
				from, to = clusters, stored
			}
			if err := os.CopyFS(to, os.DirFS(from)); err != nil {
				t.Fatal(err)
			}

			if c.other != "" {
				expect(t, current, c.other, read, rejected)
			}

			service := c.written[len(c.written)-1]
			log := expect(t, current, service, read, served)
			if got, want := strings.Contains(log, warned), len(c.written) > 1; got != want {
				t.Errorf("the node warns: %t, want %t:\n%s", got, want, log)
			}
			for _, file := range []string{c.record, "n1.g-counter.recorded"} {
				if _, err := os.Stat(filepath.Join(clusters, "demo", "g-counter", file)); err != nil {
					t.Error(err)
				}
			}

			t.Run("downgrade", func(t *testing.T) {
				testscale.WideOnly(t) // It builds that release.
				expect(t, old.eddy(t), service, read, served)
			})
		})
	}
}
