package clusters

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"eddy/internal/remote"
	"eddy/internal/test/eddytest"
	"eddy/remote/client"
)

// servedCluster is a cluster of three eddy serve processes.
type servedCluster struct {
	t             testing.TB
	bin, dir, url string
	service       string // the service and its flags; ID stands for the node's ID
	name          string
	ids           []string
	host          string   // the node that starts the embedded server at url; empty if the test has started the server
	env           []string // further environment variables of the nodes
	client        client.Cluster
	processes     map[string]*exec.Cmd
}

// startServedCluster starts a cluster with disks.
func startServedCluster(t testing.TB, service string) *servedCluster {
	return startServed(t, service+" --data ID")
}

func startServed(t testing.TB, service string) *servedCluster {
	server, err := remote.StartServer(remote.ServerOptions{Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	conn, err := remote.Connect(remote.Access{URL: server.URL()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)

	c := newServed(t, service, []string{"n1", "n2", "n3"})
	c.url = server.URL()
	c.client = conn.Client(c.name)
	for _, id := range c.ids {
		c.start(id)
	}
	return c
}

// newServed returns a cluster that has no server and no processes yet.
func newServed(t testing.TB, service string, ids []string) *servedCluster {
	c := &servedCluster{
		t: t, bin: eddytest.Executable(t), dir: t.TempDir(), service: service, name: "demo", ids: ids,
		processes: map[string]*exec.Cmd{},
	}
	t.Cleanup(func() {
		for id := range c.processes {
			c.kill(id)
		}
		for _, id := range c.ids {
			if t.Failed() {
				t.Logf("the log of %s:\n%s", id, c.log(id))
			}
		}
	})
	return c
}

// command returns the command that runs a node.
func (c *servedCluster) command(id string) *exec.Cmd {
	server := "--nats"
	if id == c.host {
		server = "--listen"
	}

	p := exec.Command(c.bin, append(strings.Fields("serve "+strings.ReplaceAll(c.service, "ID", id)),
		"--cluster", c.name, "--id", id, "--nodes", strings.Join(c.ids, ","), server, c.url)...)
	p.Dir = c.dir
	p.Env = append(os.Environ(), c.env...)
	return p
}

// startMark is the line in a log before the output of each process.
const startMark = "--- start"

func (c *servedCluster) start(id string) {
	log, err := os.OpenFile(filepath.Join(c.dir, id+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		c.t.Fatal(err)
	}
	defer log.Close()
	if _, err := log.WriteString(startMark + "\n"); err != nil {
		c.t.Fatal(err)
	}

	p := c.command(id)
	p.Stdout = log
	p.Stderr = log
	if err := p.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.processes[id] = p
}

func (c *servedCluster) kill(id string) {
	_ = c.processes[id].Process.Kill()
	_ = c.processes[id].Wait()
	delete(c.processes, id)
}

// stop sends SIGTERM to nodes, and waits for them to exit.
func (c *servedCluster) stop(ids ...string) {
	for _, id := range ids {
		if err := c.processes[id].Process.Signal(syscall.SIGTERM); err != nil {
			c.t.Fatal(err)
		}
	}
	for _, id := range ids {
		if err := c.processes[id].Wait(); err != nil {
			c.t.Errorf("%s: %v", id, err)
		}
		delete(c.processes, id)
	}
}

// log returns what all processes of a node have printed.
func (c *servedCluster) log(id string) string {
	text, err := os.ReadFile(filepath.Join(c.dir, id+".log"))
	if err != nil && !os.IsNotExist(err) {
		c.t.Error(err)
	}
	return string(text)
}

// expectLastLine checks the last line of a node's log.
func expectLastLine(t testing.TB, log, want string) {
	t.Helper()
	log = strings.TrimSpace(log)
	if last := log[strings.LastIndexByte(log, '\n')+1:]; !strings.Contains(last, want) {
		t.Fatalf("the last line is %q, want %q", last, want)
	}
}

// shell runs a command in the directory that holds the nodes' data.
func (c *servedCluster) shell(line string) {
	command := exec.Command("sh", "-c", line)
	command.Dir = c.dir
	if out, err := command.CombinedOutput(); err != nil {
		c.t.Fatalf("%s: %v\n%s", line, err, out)
	}
}

func (c *servedCluster) call(id, request string, reply any) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), 2*time.Second)
	defer cancel()
	err := c.client.Call(ctx, id, json.RawMessage(request), reply)
	if err != nil {
		time.Sleep(20 * time.Millisecond)
	}
	return err
}

// await repeats a request until it succeeds with a reply that contains want.
func (c *servedCluster) await(id, request, want string) {
	c.awaitReply(id, request, func(reply string) bool { return strings.Contains(reply, want) })
}

// awaitReply repeats a request until it succeeds with a reply that satisfies a condition.
func (c *servedCluster) awaitReply(id, request string, condition func(reply string) bool) {
	var reply json.RawMessage
	var err error
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		if err = c.call(id, request, &reply); err == nil && condition(string(reply)) {
			return
		}
	}
	c.t.Fatalf("%s replies to %s with %s (error: %v)", id, request, reply, err)
}
