//go:build check

package released

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// network connects the processes of a cluster and one client. The test chooses the program of each node.
type network struct {
	t      *testing.T
	inputs map[string]chan string // the lines for each node, and for the client c1
	nodes  map[string]*exec.Cmd
	lastID int

	mu       sync.Mutex
	isolated string         // the node that neither gets its peers' messages nor reaches them; "" for none
	carried  map[string]int // the number of delivered messages, by type
}

// connect starts the programs as n0, n1 and so on, each with a data directory, and waits until they have replied to
// init. They are killed at the end of the test.
func connect(t *testing.T, service string, programs ...string) *network {
	t.Helper()
	c := &network{
		t:       t,
		inputs:  map[string]chan string{"c1": make(chan string, 1<<10)},
		nodes:   make(map[string]*exec.Cmd),
		carried: make(map[string]int),
	}
	var ids []string
	for i := range programs {
		ids = append(ids, fmt.Sprint("n", i))
		c.inputs[ids[i]] = make(chan string, 1<<14)
	}

	list := `["` + strings.Join(ids, `","`) + `"]`
	for _, id := range ids {
		c.send(id, fmt.Sprintf(`"type":"init","node_id":%q,"node_ids":%s`, id, list))
	}
	for i, id := range ids {
		c.start(id, programs[i], strings.Fields("serve "+service))
	}
	for range ids {
		if reply := c.reply(time.After(time.Minute)); !strings.Contains(reply, "init_ok") {
			t.Fatalf("the reply to init is %q", reply)
		}
	}
	return c
}

func (c *network) start(id, program string, args []string) {
	t := c.t
	command := exec.CommandContext(t.Context(), program, append(args, "--data", t.TempDir())...)
	command.Stderr = new(bytes.Buffer)
	in, err := command.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	c.nodes[id] = command
	t.Cleanup(func() {
		_ = command.Wait() // The context has killed it, unless the test has stopped it.
		if t.Failed() {
			t.Logf("the log of %s:\n%s", id, command.Stderr)
		}
	})

	go func() {
		for {
			select {
			case line := <-c.inputs[id]:
				_, _ = fmt.Fprintln(in, line) // If the node has exited, a request fails.
			case <-t.Context().Done():
				return
			}
		}
	}()
	go c.route(id, out)
}

// route delivers the messages of a node.
func (c *network) route(src string, out io.Reader) {
	lines := bufio.NewReader(out)
	for {
		var m struct {
			Dest string
			Body struct{ Type string }
		}
		line, err := lines.ReadBytes('\n')
		if err != nil || json.Unmarshal(line, &m) != nil {
			return
		}
		if to := c.inputs[m.Dest]; to != nil && c.carries(src, m.Dest, m.Body.Type) {
			to <- strings.TrimSpace(string(line))
		}
	}
}

// carries reports whether c delivers a message, and counts it if so.
func (c *network) carries(src, dest, messageType string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if dest != "c1" && (src == c.isolated || dest == c.isolated) {
		return false
	}
	c.carried[messageType]++
	return true
}

// count returns the number of delivered messages of a type.
func (c *network) count(messageType string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.carried[messageType]
}

// isolate cuts off one node from its peers, in place of any other.
func (c *network) isolate(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isolated = id
}

func (c *network) heal() { c.isolate("") }

// stop sends a node SIGTERM, waits for it to exit, and returns its log.
func (c *network) stop(id string) string {
	c.t.Helper()
	command := c.nodes[id]
	if err := command.Process.Signal(syscall.SIGTERM); err != nil {
		c.t.Fatal(err)
	}
	if err := command.Wait(); err != nil {
		c.t.Errorf("%s exits with %v", id, err)
	}
	return fmt.Sprint(command.Stderr)
}

func (c *network) send(id, body string) {
	c.lastID++
	c.inputs[id] <- fmt.Sprintf(`{"src":"c1","dest":%q,"body":{"msg_id":%d,%s}}`, id, c.lastID, body)
}

// reply returns the next message to the client, or "" if none arrives in time.
func (c *network) reply(timeout <-chan time.Time) string {
	select {
	case line := <-c.inputs["c1"]:
		return line
	case <-timeout:
		return ""
	}
}

// call sends a request and returns its reply, or "" if there is none. A node drops a reply that has taken more than
// 5 s, which an election can take on a busy machine.
func (c *network) call(id, body string) string {
	c.send(id, body)
	timeout := time.After(10 * time.Second)
	for {
		var m struct {
			Body struct {
				InReplyTo int `json:"in_reply_to"`
			}
		}
		reply := c.reply(timeout)
		if err := json.Unmarshal([]byte(reply), &m); err != nil || m.Body.InReplyTo == c.lastID {
			return reply
		}
	}
}

// expect repeats a request until a reply to it contains a text.
func (c *network) expect(id, body, want string) {
	c.t.Helper()
	var reply string
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		reply = c.call(id, body)
		if strings.Contains(reply, want) {
			return
		}
	}
	c.t.Fatalf("%s replies to %.60s with %.200q", id, body, reply)
}

// inBothRoles runs a test twice: with the last release as the first program and today's eddy as the second, and the
// other way round.
func inBothRoles(t *testing.T, name string, test func(t *testing.T, first, second string)) {
	all := releases(t)
	last := all[len(all)-1].eddy(t)
	t.Run(name+"/old,new", func(t *testing.T) {
		t.Parallel()
		test(t, last, today(t))
	})
	t.Run(name+"/new,old", func(t *testing.T) {
		t.Parallel()
		test(t, today(t), last)
	})
}
