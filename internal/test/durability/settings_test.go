//go:build check

package durability

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/cli/builtin"
	"eddy/cli/service"
)

// eachRow runs a test for the rows that keep their data on the disks of all nodes.
func eachRow(t *testing.T, test func(t *testing.T, r row, s service.Service)) {
	for _, s := range builtin.Services() {
		for _, r := range rowsOf(s.Workload.Name) {
			if r.has(disk) && r.service != "unique-ids" && !strings.Contains(r.flags, "seq-kv") {
				t.Run(r.service+"/"+r.name(), func(t *testing.T) { test(t, r, s) })
			}
		}
	}
}

// logErrors restarts the nodes, and returns the errors that they log from then on.
func (c *cluster) logErrors() *observer.ObservedLogs {
	core, logs := observer.New(zap.ErrorLevel)
	c.Options.Log = zap.New(core)
	c.restartAll()
	c.settle()
	return logs
}

// expectDisagreement checks that both n1 and a peer have logged that they disagree on a subject.
func expectDisagreement(t *testing.T, logs *observer.ObservedLogs, subject string) {
	t.Helper()
	for _, field := range []string{"node", "peer"} {
		if logs.FilterMessageSnippet(subject).FilterField(zap.String(field, "n1")).Len() == 0 {
			t.Errorf("no error about the %s has the %s n1: %v", subject, field, logs.All())
		}
	}
}

func TestNodesWithDifferentListsSaySo(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		c := newCluster(t, 1, r, r.build(t, s))
		logs := c.logErrors()
		c.writeEverywhere()
		if logs.Len() > 0 {
			t.Fatalf("nodes that agree have logged %v", logs.All())
		}
		list := c.IDs
		c.IDs = []string{"n0", "n2", "n1"}
		c.replace("n1")
		c.settle()
		expectDisagreement(t, logs, "node list")

		c.IDs = list
		c.replace("n1")
		c.settle()
		c.writeEverywhere()
		c.verify("after the list was corrected")
	})
}

func TestNodesWithDifferentStrategiesSaySo(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		strategy := func(r row) string { return strings.Fields(r.flags)[1] }
		for _, other := range rowsOf(r.service) {
			if !other.has(memory) || !strings.HasPrefix(other.flags, "--strategy") || strategy(other) == strategy(r) {
				continue
			}
			t.Run(other.name(), func(t *testing.T) {
				c := newCluster(t, 1, r, r.build(t, s))
				logs := c.logErrors()
				c.Service = other.build(t, s)
				c.replace("n1")
				c.write("n0")
				c.settle()
				expectDisagreement(t, logs, "strategy")
			})
		}
	})
}

func TestRestartWithAnotherListKeepsTheDataOrIsRejected(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		c := newCluster(t, 1, r, r.build(t, s))
		c.writeEverywhere()
		c.writeToPair("n0", "n1")
		list := c.IDs
		c.IDs, c.Cut = []string{"n2", "n0", "n1"}, nil
		c.restartAll()
		c.settle()
		if r.has(heartbeats) { // A Raft ID contains the index of its node.
			if err := c.Nodes["n0"].Err(); err == nil || !strings.Contains(err.Error(), "n0,n1,n2") {
				t.Errorf("got %v, want an error with the list of the journal", err)
			}
			c.IDs = list
			c.restartAll()
			c.settle()
		}
		c.writeEverywhere()
		c.verify("after the restart")
	})
}

// longValues holds, by service, a request that stores a string under a number, and one that reads it.
var longValues = map[string][2]string{
	"broadcast":       {`"type":"broadcast","message":[%d,%q]`, `"type":"read","unused":%d`},
	"g-set":           {`"type":"add","element":[%d,%q]`, `"type":"read","unused":%d`},
	"kafka":           {`"type":"send","key":"%d","msg":%q`, `"type":"poll","offsets":{"%d":0}`},
	"lin-kv":          {`"type":"write","key":%d,"value":%q`, `"type":"read","key":%d`},
	"txn-rw-register": {`"type":"txn","txn":[["w",%d,%q]]`, `"type":"txn","txn":[["r",%d,null]]`},
	"txn-list-append": {`"type":"txn","txn":[["append",%d,%q]]`, `"type":"txn","txn":[["r",%d,null]]`},
}

func TestValueNearTheLineLimitIsReplicatedOrRejected(t *testing.T) {
	for _, s := range builtin.Services() {
		if requests, found := longValues[s.Workload.Name]; found {
			for _, r := range rowsOf(s.Workload.Name) {
				t.Run(r.service+"/"+r.name(), func(t *testing.T) {
					storeLongValues(newCluster(t, 1, r, r.build(t, s)), requests[0], requests[1])
				})
			}
		}
	}
}

func storeLongValues(c *cluster, write, read string) {
	const lineMax = 5000
	c.Options.LineMax = lineMax
	c.restartAll()
	c.settle()
	c.OnMessage = func(m *nodetest.Message) {
		if slices.Contains(c.IDs, m.Dest) && len(m.Data) > lineMax+1 {
			c.t.Fatalf("a line has %d bytes: %.300s", len(m.Data), m.Data)
		}
	}
	var stored []int
	for _, spare := range []int{4000, 3000, 900, 700, 640, 600, 530, 300, 130} {
		size := lineMax - spare
		switch m := c.Call("n1", fmt.Sprintf(write, size, strings.Repeat("x", size))); {
		case m != nil && m.Type() != "error":
			stored = append(stored, size)
		case m == nil || len(stored) == 0 || !node.Definite(int(m.Int("code"))):
			c.t.Fatalf("a value of %d bytes got neither a reply nor a definite error: %v", size, m)
		}
	}
	c.Run(10 * time.Second)
	c.replace("n2")
	c.settle()
	for _, size := range stored {
		if !strings.Contains(string(c.Must("n2", fmt.Sprintf(read, size)).Data), `"`+strings.Repeat("x", size)+`"`) {
			c.t.Errorf("n2 is missing the value of %d bytes", size)
		}
	}
}
