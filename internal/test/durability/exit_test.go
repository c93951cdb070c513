//go:build check

package durability

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/cli/builtin"
	simdisk "eddy/internal/nodekit/disk"
	"eddy/internal/test/strategies"
)

// sampleRequests holds the fields of some requests for each service.
var sampleRequests = map[string][]string{
	"echo":            {`"type":"echo","echo":1`},
	"unique-ids":      {`"type":"generate"`},
	"broadcast":       {`"type":"broadcast","message":1`, `"type":"read"`},
	"g-set":           {`"type":"add","element":1`, `"type":"read"`},
	"g-counter":       {`"type":"add","delta":1`, `"type":"read"`},
	"pn-counter":      {`"type":"add","delta":-1`, `"type":"read"`},
	"txn-rw-register": {`"type":"txn","txn":[["w",1,1],["r",2,null]]`},
	"txn-list-append": {`"type":"txn","txn":[["append",1,1]]`, `"type":"txn","txn":[["r",1,null]]`},
	"lin-kv":          {`"type":"write","key":1,"value":1`, `"type":"read","key":1`, `"type":"cas","key":1,"from":1,"to":2`},
	"lock":            {`"type":"acquire","lock":"a","ttl_ms":1000`, `"type":"release","lock":"a","token":1`},
	"kafka": {
		`"type":"send","key":"a","msg":1`, `"type":"send","key":"b","msg":2`, `"type":"poll","offsets":{"a":0,"b":0}`,
		`"type":"commit_offsets","offsets":{"a":0}`, `"type":"list_committed_offsets","keys":["a","b"]`,
	},
}

// forEachExitRow runs a test with each row of the table and each strategy, for a single node and for a cluster.
func forEachExitRow(t *testing.T, test func(t *testing.T, r row, built node.Service, size int)) {
	for _, s := range builtin.Services() {
		name := s.Workload.Name
		if sampleRequests[name] == nil {
			t.Errorf("sampleRequests has no requests for %s", name)
		}
		rows := rowsOf(name)
		for _, each := range strategies.All() {
			isListed := slices.ContainsFunc(rows, func(r row) bool { return r.flags == each.Flag() })
			if each.Workload == name && !isListed {
				rows = append(rows, row{name, each.Flag(), memory})
			}
		}
		for _, r := range rows {
			for _, size := range []int{1, 3} {
				if size == 1 || name != "kafka" || !strings.Contains(r.flags, "local") {
					t.Run(fmt.Sprint(name, "/", r.name(), "/", size), func(t *testing.T) { test(t, r, r.build(t, s), size) })
				}
			}
		}
	}
}

func TestEveryRequestGetsOneReplyAtTheEndOfTheInput(t *testing.T) {
	forEachExitRow(t, func(t *testing.T, r row, built node.Service, size int) {
		ids, _ := json.Marshal([]string{"n0", "n1", "n2"}[:size])
		requests := append([]string{`"type":"init","node_id":"n0","node_ids":` + string(ids)}, sampleRequests[r.service]...)
		var in, out bytes.Buffer
		for i, fields := range requests {
			fmt.Fprintf(&in, `{"src":"c1","dest":"n0","body":{%s,"msg_id":%d}}`+"\n", fields, i)
		}
		synctest.Test(t, func(t *testing.T) {
			options := node.Options{In: &in, Out: &out, Log: zap.NewNop(), Disk: new(simdisk.Simulated).Open()}
			if err := node.Run(built, options); err != nil {
				t.Error(err)
			}
		})
		replies := make([]int, len(requests))
		for line := range bytes.Lines(out.Bytes()) {
			var m nodetest.Message
			if err := json.Unmarshal(line, &m); err != nil {
				t.Fatal(err)
			}
			if m.Dest == "c1" {
				replies[m.Int("in_reply_to")]++
			}
		}
		if slices.ContainsFunc(replies, func(count int) bool { return count != 1 }) {
			t.Errorf("the numbers of replies are %v:\n%s", replies, &out)
		}
	})
}

func TestEveryRequestGetsOneReplyAtAStop(t *testing.T) {
	forEachExitRow(t, func(t *testing.T, r row, built node.Service, size int) {
		for _, isCut := range []bool{false, true} {
			for _, timeout := range []time.Duration{5 * time.Second, -1} {
				c := &cluster{Cluster: nodetest.Empty(t, 1, built)}
				c.IDs, c.Options.ClientTimeout = []string{"n0", "n1", "n2"}[:size], timeout
				c.StartAll()
				if c.Run(time.Second); isCut {
					c.Cut = cutAll
				}
				replies := make(map[int64]int)
				c.OnReply = func(number int64, _ *nodetest.Message) { replies[number]++ }
				var numbers []int64
				for _, fields := range sampleRequests[r.service] {
					numbers = append(numbers, c.Ask("n0", fields))
				}
				c.Run(time.Millisecond)
				exited := false
				c.Nodes["n0"].Stop(func() { exited = true })
				c.Simulator.RunWhile(func() bool { return !exited })
				for i, number := range numbers {
					if replies[number] != 1 {
						t.Errorf("cut %v, client timeout %v: %s got %d replies", isCut, timeout, sampleRequests[r.service][i], replies[number])
					}
				}
			}
		}
	})
}
