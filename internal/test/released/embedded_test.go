//go:build check && unix

package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The nodes have no flags for data or credentials. The node with the embedded server is upgraded last, as
// docs/upgrade.md says, because the others could not find its token before their own upgrade.
func TestClusterWithAnEmbeddedServerUpgradesNodeByNode(t *testing.T) {
	t.Parallel()
	all := releases(t)
	last := all[len(all)-1].eddy(t)
	current := today(t)
	dir := t.TempDir()
	cluster := "demo" + fmt.Sprint(time.Now().UnixNano())
	// The port is below the ephemeral range, so no other test takes it while the server restarts.
	address := fmt.Sprint("127.0.0.1:", 4_300+os.Getpid()%1_000)

	retry := func(attempt func() (output []byte), want string) {
		t.Helper()
		deadline := time.Now().Add(10 * time.Minute) // Each program may have to build its server.
		for output := attempt(); !regexp.MustCompile(want).Match(output); output = attempt() {
			if time.Now().After(deadline) || strings.Contains(string(output), "address already in use") {
				t.Fatalf("got %s, want %s", output, want)
			}
			time.Sleep(50 * time.Millisecond)
		}
	}

	nodes := map[string]*exec.Cmd{}
	stop := func(id string) {
		if node := nodes[id]; node != nil {
			_ = node.Process.Signal(syscall.SIGTERM) // It may have exited.
			_ = node.Wait()
		}
	}
	restart := func(program, id string) {
		stop(id)
		log, err := os.Create(filepath.Join(dir, id))
		if err != nil {
			t.Fatal(err)
		}
		defer log.Close()

		server := "--nats"
		if id == "n1" {
			server = "--listen"
		}
		node := exec.CommandContext(t.Context(), program,
			"serve", "lin-kv", "--cluster", cluster, "--id", id, "--nodes", "n1,n2,n3", server, address)
		node.Stderr = log
		if err := node.Start(); err != nil {
			t.Fatal(err)
		}
		nodes[id] = node
		retry(func() []byte {
			text, _ := os.ReadFile(log.Name())
			return text
		}, "is ready")
	}
	call := func(program, id, body, want string) {
		t.Helper()
		retry(func() []byte {
			output, _ := exec.Command(program, "call", cluster, id, body, "--nats", address).CombinedOutput()
			return output
		}, want)
	}

	for _, id := range []string{"n1", "n2", "n3"} {
		defer stop(id)
		restart(last, id)
	}
	call(last, "n1", `{"type":"write","key":1,"value":7}`, "write_ok")

	const read = `{"type":"read","key":1}`
	for _, id := range []string{"n3", "n2", "n1"} {
		restart(current, id)
		call(current, id, read, `"value":7`)
	}

	// A client of the last release needs the token.
	tokens := filepath.Join(os.Getenv("XDG_STATE_HOME"), "eddy", "tokens")
	token, err := os.ReadFile(filepath.Join(tokens, strings.Replace(address, ":", "-", 1)))
	if err != nil {
		t.Fatal(err)
	}
	retry(func() []byte {
		client := exec.Command(last, "call", cluster, "n2", read, "--nats", address)
		client.Env = append(os.Environ(), "EDDY_NATS_TOKEN="+strings.TrimSpace(string(token)))
		output, _ := client.CombinedOutput()
		return output
	}, `"value":7`)
}
