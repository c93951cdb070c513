package clusters

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/trace"
)

// pipedCluster connects the processes of three nodes through their standard input and output. Unlike the test bench,
// which kills its nodes, it lets them exit, so that they log the metrics of their last interval.
type pipedCluster struct {
	t       *testing.T
	ctx     context.Context
	nodes   map[string]*pipedNode
	logs    []string
	replies chan string // the lines for the client
	lastID  int
}

type pipedNode struct {
	process *exec.Cmd
	stdin   io.WriteCloser
	drained chan struct{} // closed when all its output has been read
}

var pipedIDs = []string{"n0", "n1", "n2"}

// startPiped starts and initialises nodes that have a journal, a full trace and frequent metrics.
func startPiped(t *testing.T, service string) *pipedCluster {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	c := &pipedCluster{t: t, ctx: ctx, nodes: make(map[string]*pipedNode), replies: make(chan string, 1)}
	bin := eddytest.Executable(t)
	dir := t.TempDir()

	outputs := make(map[*pipedNode]io.Reader)
	for _, id := range pipedIDs {
		log, err := os.Create(filepath.Join(dir, id+".log"))
		c.check(err)
		defer log.Close()
		c.logs = append(c.logs, log.Name())

		args := append(strings.Fields("serve "+service), "--data", filepath.Join(dir, id))
		n := &pipedNode{process: exec.CommandContext(ctx, bin, args...), drained: make(chan struct{})}
		n.process.Env = append(os.Environ(), "EDDY_TRACE=full", "EDDY_METRICS=50ms", "EDDY_CLIENT_TIMEOUT=none")
		n.process.Stderr = log
		n.stdin, err = n.process.StdinPipe()
		c.check(err)
		outputs[n], err = n.process.StdoutPipe()
		c.check(err)
		c.check(n.process.Start())
		c.nodes[id] = n
	}

	for n, output := range outputs {
		go c.forward(n, output)
	}
	for _, id := range pipedIDs {
		c.call(id, fmt.Sprintf(`"type":"init","node_id":%q,"node_ids":["n0","n1","n2"]`, id))
	}
	return c
}

func (c *pipedCluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// forward delivers the lines of a node until it exits.
func (c *pipedCluster) forward(from *pipedNode, output io.Reader) {
	defer close(from.drained)
	for lines := bufio.NewScanner(output); lines.Scan(); {
		var m struct{ Dest string }
		_ = json.Unmarshal(lines.Bytes(), &m) // The client gets a malformed line, and fails the test.
		if to := c.nodes[m.Dest]; to != nil {
			_, _ = fmt.Fprintln(to.stdin, lines.Text()) // The receiver may have exited.
		} else {
			c.replies <- lines.Text()
		}
	}
}

// call sends a request with the given fields, and returns the reply.
func (c *pipedCluster) call(id, fields string) string {
	c.lastID++
	_, err := fmt.Fprintf(c.nodes[id].stdin, `{"src":"c0","dest":%q,"body":{"msg_id":%d,%s}}`+"\n", id, c.lastID, fields)
	c.check(err)

	select {
	case reply := <-c.replies:
		return reply
	case <-c.ctx.Done():
		c.t.Fatalf("%s has not replied to %s", id, fields)
		return ""
	}
}

// stop closes the input of all nodes, and waits until they have exited.
func (c *pipedCluster) stop() {
	for _, n := range c.nodes {
		c.check(n.stdin.Close())
	}
	for _, n := range c.nodes {
		<-n.drained
		c.check(n.process.Wait())
	}
}

// handlerKey identifies the messages of one type that one actor has handled.
type handlerKey struct{ node, actor, typ string }

// countHandlers returns the numbers of messages according to the metrics and to the records in some logs.
func countHandlers(logs []string) (measured, traced map[handlerKey]int64, err error) {
	watcher, err := trace.Watch(logs...)
	if err != nil {
		return nil, nil, err
	}

	measured = make(map[handlerKey]int64)
	traced = make(map[handlerKey]int64)
	addRecord := func(e *trace.Record) {
		if e.Level == "" && (e.Handled() || e.Kind == trace.Send) {
			traced[handlerKey{e.Node, e.Actor, e.Type}]++
		}
	}
	addMetrics := func(line *trace.MetricsLine) {
		for _, m := range line.Actors {
			if m.Types == nil {
				continue
			}
			for _, of := range *m.Types {
				measured[handlerKey{line.Node, m.Path, of.Type}] += of.Handled
			}
		}
	}
	return measured, traced, watcher.Poll(addRecord, addMetrics)
}

func TestMetricsAndFullTraceCountTheSameMessagesOfEachType(t *testing.T) {
	t.Parallel()
	for _, s := range []struct {
		service, actor string
		update         string // the fields of a request, with a place for a number
		read           string
	}{
		{"broadcast --strategy paced", "gossip", `"type":"broadcast","message":%d`, `"type":"read"`},
		{"g-counter", "counter", `"type":"add","delta":%d`, `"type":"read"`},
		{"kafka", "kafka", `"type":"send","key":"k","msg":%d`, `"type":"poll","offsets":{"k":0}`},
	} {
		t.Run(s.actor, func(t *testing.T) {
			t.Parallel()
			c := startPiped(t, s.service)
			for i := range 30 {
				c.call(pipedIDs[i%len(pipedIDs)], fmt.Sprintf(s.update, i))
				c.call(pipedIDs[i%len(pipedIDs)], s.read)
				time.Sleep(20 * time.Millisecond) // Let timers fire, and intervals of the metrics end.
			}
			c.stop()

			measured, traced, err := countHandlers(c.logs)
			c.check(err)
			if traced[handlerKey{"n0", s.actor, "answer"}] == 0 {
				t.Errorf("the trace has no reply to the actor %s of n0, want some: %v", s.actor, traced)
			}

			all := maps.Clone(measured)
			maps.Copy(all, traced)
			for key := range all {
				if measured[key] != traced[key] {
					t.Errorf("%v: the metrics count %d, want %d as in the trace", key, measured[key], traced[key])
				}
			}
		})
	}
}
