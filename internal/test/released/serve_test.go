//go:build check

package released

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/cli"
	"eddy/cli/builtin"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testhome"
)

// eddy returns the program of the release. It lasts, like the source.
func (r release) eddy(t *testing.T) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	source := r.source(t)
	program := filepath.Join(source, "bin", "eddy")
	if _, err := os.Stat(program); err != nil {
		run(t, source, "go", "build", "-o", program+".new", "./cmd/eddy")
		// Otherwise, each of the tests that start the release's server in parallel would compile it.
		if _, err := os.Stat(filepath.Join(source, "cmd", "eddy-nats")); err == nil {
			run(t, source, "go", "list", "-export", "./cmd/eddy-nats")
		}
		if err := os.Rename(program+".new", program); err != nil {
			t.Fatal(err)
		}
	}
	return program
}

// today returns the program of this source: a link to the test binary, or a build if that is on another file system.
func today(t *testing.T) string {
	t.Helper()
	inputs.Module()
	program := filepath.Join(t.TempDir(), "eddy")
	if self, err := os.Executable(); err != nil || os.Link(self, program) != nil {
		run(t, "../../..", "go", "build", "-o", program, "./cmd/eddy")
	}
	return program
}

// TestMain runs the command eddy instead of the tests if the test binary is called eddy.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "eddy" {
		cli.Main(builtin.Services()...)
	}
	os.Exit(testhome.Run(m))
}

var building sync.Mutex

// node is a cluster of one.
type node struct {
	in  io.Writer
	out *bufio.Scanner
	id  int
}

// serve starts a node with a directory for its data. It is killed at the end of the test.
func serve(t *testing.T, program, data, service string) *node {
	t.Helper()
	command := exec.Command(program, append(append([]string{"serve"}, strings.Fields(service)...), "--data", data)...)
	in, err := command.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	command.Stderr = &log
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = command.Process.Kill()
		_ = command.Wait()
		if t.Failed() {
			t.Log(log.String())
		}
	})
	limit := time.AfterFunc(time.Minute, func() { _ = command.Process.Kill() })
	t.Cleanup(func() { limit.Stop() })
	n := &node{in: in, out: bufio.NewScanner(out)}
	n.expect(t, `"type":"init","node_id":"n1","node_ids":["n1"]`, "init_ok")
	return n
}

// expect repeats a request until the reply contains a text: a node may need a moment to become leader.
func (n *node) expect(t *testing.T, body, want string) {
	t.Helper()
	reply := "none"
	for range 1000 {
		n.id++
		if _, err := fmt.Fprintf(n.in, `{"src":"c1","dest":"n1","body":{"msg_id":%d,%s}}`+"\n", n.id, body); err != nil || !n.out.Scan() {
			t.Fatalf("the node ended; its last reply was %s", reply)
		}
		if reply = n.out.Text(); strings.Contains(reply, want) {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Errorf("%s is answered with %s, not with %s", body, reply, want)
}
