//go:build check

package released

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eddy/internal/test/testscale"
)

// Each release sends a large snapshot in its own way: e3a42382 whole, and 5f6bc854 in bursts of parts.
func TestSnapshotsTravelBetweenReleasesInBothDirections(t *testing.T) {
	all := releases(t)
	for _, r := range []release{all[len(all)-1], {commit: "e3a42382"}} {
		t.Run(r.commit, func(t *testing.T) {
			if r.commit != all[len(all)-1].commit {
				testscale.DeepOnly(t) // It builds another release.
			}
			old := r.eddy(t)
			t.Run("from", func(t *testing.T) { catchUp(t, old, today(t)) })
			t.Run("to", func(t *testing.T) { catchUp(t, today(t), old) })
		})
	}
}

// catchUp cuts off a follower until the majority has discarded the entries that it is missing.
func catchUp(t *testing.T, majority, follower string) {
	const keys = 20
	c := connect(t, majority, majority, follower)
	value := func(key int) string { return fmt.Sprintf(`"%d%s"`, key, strings.Repeat("x", 20_000)) }
	c.expect("n2", `"type":"write","key":0,"value":0`, "write_ok")
	c.isCutOff.Store(true)
	for key := range keys {
		c.expect("n0", fmt.Sprintf(`"type":"write","key":%d,"value":%s`, key, value(key)), "write_ok")
	}
	c.isCutOff.Store(false)
	for key := range keys {
		c.expect("n2", fmt.Sprintf(`"type":"read","key":%d`, key), value(key))
	}
}

// trio is a cluster of three lin-kv processes, with one client.
type trio struct {
	t        *testing.T
	inputs   map[string]chan string // the lines for each node, and for the client c1
	isCutOff atomic.Bool            // n2 neither gets its peers' messages nor reaches them
	lastID   int
}

// connect starts the programs as n0, n1 and n2. They are killed at the end of the test.
func connect(t *testing.T, programs ...string) *trio {
	c := &trio{t: t, inputs: make(map[string]chan string)}
	for _, id := range []string{"n0", "n1", "n2", "c1"} {
		c.inputs[id] = make(chan string, 1<<16)
	}
	for i, program := range programs {
		id := fmt.Sprint("n", i)
		c.inputs[id] <- fmt.Sprintf(`{"src":"c0","dest":%q,"body":{"type":"init","msg_id":1,"node_id":%[1]q,"node_ids":["n0","n1","n2"]}}`, id)
		command := exec.CommandContext(t.Context(), program, "serve", "lin-kv", "--snapshot-every", "5", "--snapshot-behind", "1", "--data", t.TempDir())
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
		t.Cleanup(func() { _ = command.Wait() }) // The context has killed it.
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
		go c.route(id, bufio.NewReader(out))
	}
	return c
}

// route delivers the messages of a node.
func (c *trio) route(src string, out *bufio.Reader) {
	for {
		var m struct{ Dest string }
		line, err := out.ReadBytes('\n')
		if err != nil || json.Unmarshal(line, &m) != nil {
			return
		}
		isCut := c.isCutOff.Load() && m.Dest != "c1" && (src == "n2" || m.Dest == "n2")
		if to := c.inputs[m.Dest]; to != nil && !isCut {
			to <- strings.TrimSpace(string(line))
		}
	}
}

// expect repeats a request until a reply to it contains a text.
func (c *trio) expect(id, body, want string) {
	c.t.Helper()
	reply := "none"
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		c.lastID++
		c.inputs[id] <- fmt.Sprintf(`{"src":"c1","dest":%q,"body":{"msg_id":%d,%s}}`, id, c.lastID, body)
		select {
		case reply = <-c.inputs["c1"]:
		case <-time.After(time.Until(end)):
		}
		if strings.Contains(reply, want) {
			return
		}
	}
	c.t.Fatalf("%s replies to %.60s with %.200s", id, body, reply)
}
