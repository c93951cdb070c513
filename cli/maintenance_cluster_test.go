package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/remote"
	"eddy/remote/client"
)

// servedCluster is a cluster of three eddy serve processes with disks.
type servedCluster struct {
	t             *testing.T
	bin, dir, url string
	service       string // the service and its flags
	ids           []string
	client        client.Cluster
	processes     map[string]*exec.Cmd
}

func startServedCluster(t *testing.T, service string) *servedCluster {
	server, err := remote.StartServer(remote.ServerOptions{Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	conn, err := remote.Connect(remote.Access{URL: server.URL()})
	if err != nil {
		t.Fatal(err)
	}
	c := &servedCluster{
		t: t, bin: eddyProgram(t), dir: t.TempDir(), url: server.URL(), service: service, ids: []string{"n1", "n2", "n3"},
		client: conn.Client("demo"), processes: map[string]*exec.Cmd{},
	}
	t.Cleanup(func() {
		for id := range c.processes {
			c.kill(id)
		}
		conn.Close()
	})
	for _, id := range c.ids {
		c.start(id)
	}
	return c
}

func (c *servedCluster) start(id string) {
	p := exec.Command(c.bin, append(strings.Fields("serve "+c.service), "--data", filepath.Join(c.dir, id),
		"--cluster", "demo", "--id", id, "--nodes", strings.Join(c.ids, ","), "--nats", c.url)...)
	p.Stderr = c.t.Output()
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
	var reply json.RawMessage
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		if c.call(id, request, &reply) == nil && strings.Contains(string(reply), want) {
			return
		}
	}
	c.t.Fatalf("%s replies to %s with %s, want %s", id, request, reply, want)
}

// The test runs the commands of docs/durability.md, with a write on the affected node before and after each.
func TestManualsStepsToBackUpRestoreAndReplaceANode(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/durability.md")
	if err != nil {
		t.Fatal(err)
	}
	steps := regexp.MustCompile("```sh\n(.*)\n```").FindAllStringSubmatch(string(page), -1)
	if len(steps) != 3 {
		t.Fatalf("found the steps %q, want three", steps)
	}
	const send, poll = `{"type":"send","key":"k","msg":"value %d"}`, `{"type":"poll","offsets":{"k":0}}`
	for _, each := range []struct{ service, write, read string }{
		{"broadcast", `{"type":"broadcast","message":"value %d"}`, `{"type":"read"}`},
		{"kafka", send, poll},
		{"kafka --strategy raft", send, poll},
	} {
		t.Run(each.service, func(t *testing.T) {
			t.Parallel()
			c := startServedCluster(t, each.service)
			writeAndVerify := func(number int) {
				c.await("n2", fmt.Sprintf(each.write, number), "_ok")
				for _, id := range c.ids {
					for earlier := range number + 1 {
						c.await(id, each.read, fmt.Sprint("value ", earlier))
					}
				}
			}
			writeAndVerify(0)
			for i, step := range steps {
				c.kill("n2")
				command := exec.Command("sh", "-c", step[1])
				command.Dir = c.dir
				if out, err := command.CombinedOutput(); err != nil {
					t.Fatalf("%s: %v\n%s", step[1], err, out)
				}
				c.start("n2")
				writeAndVerify(i + 1)
			}
		})
	}
}
