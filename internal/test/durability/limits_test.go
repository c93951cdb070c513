//go:build check

package durability

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/cli/builtin"
	simulated "eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/limits"
	"eddy/internal/test/testscale"
)

// eachSeed runs a test for the seeds of every line of the table. If a line is tested both with and without --data, one
// seed in four has no disk.
func eachSeed(t *testing.T, sample uint64, test func(t *testing.T, r row, built node.Service, seed uint64)) {
	if *runs > 0 {
		sample = uint64(*runs)
	}
	for _, s := range builtin.Services() {
		for _, line := range table {
			if line.service != s.Workload.Name {
				continue
			}
			variants := line.variants()
			t.Run(line.service+"/"+row{flags: line.flags}.name(), func(t *testing.T) {
				for seed := testscale.Offset() + 1; seed <= testscale.Offset()+sample && !t.Failed(); seed++ {
					r := variants[len(variants)-1]
					if seed%4 == 0 {
						r = variants[0]
					}
					t.Run(fmt.Sprint(seed), func(t *testing.T) { test(t, r, r.build(t, s), seed) })
				}
			})
		}
	}
}

// TestSmallLimits sends bursts of requests to nodes with small limits, uneven latencies, and disks that are slow,
// stalled, full or failing. Afterwards every acknowledged write must exist, and no write that got a definite error.
func TestSmallLimits(t *testing.T) { eachSeed(t, testscale.Size(1, 1, 4, 12), trySmallLimits) }

// With these seeds, the queue of a link is smaller than a transfer's usual backlog. The transfer must not overflow it
// again and again.
func TestKafkaTransferFitsIntoASmallQueue(t *testing.T) {
	t.Run("entries", func(t *testing.T) {
		r, built := kafkaRow(t, "owner", memory)
		trySmallLimits(t, r, built, 9320108)
	})
	t.Run("commits", func(t *testing.T) {
		r, built := kafkaRow(t, "leaderless,acks,all", disk)
		trySmallLimits(t, r, built, 9320201)
	})
}

// kafkaRow returns the named line of the table with the given storage, which is memory or disk, and its service.
func kafkaRow(t *testing.T, name string, storage trait) (row, node.Service) {
	t.Helper()
	rows := rowsOf("kafka")
	r := rows[slices.IndexFunc(rows, func(r row) bool {
		flags := strings.TrimSuffix(r.flags, " --data simulated")
		return r.has(storage) && row{flags: flags}.name() == name
	})]
	return r, r.build(t, builtin.Kafka())
}

func trySmallLimits(t *testing.T, r row, built node.Service, seed uint64) {
	t.Log(limits.Shrink(t, seed))
	random := rand.New(rand.NewPCG(seed, 2))
	c := newCluster(t, seed, r, built)
	if r.has(disk) && random.IntN(4) == 0 {
		c.Options.Actors = []string{"journal-records:mailbox=1"}
		c.restartAll()
	}
	c.Latency = func() time.Duration { return time.Duration(random.ExpFloat64() * float64(nodetest.HopUsual)) }
	c.Run(time.Second)

	b := &burst{cluster: c, load: loads[r.service]}
	for range 8 {
		c.drawFaults(random)
		for range random.IntN(24) {
			b.send(c.IDs[random.IntN(len(c.IDs))])
			c.Run(time.Duration(random.IntN(2)*random.IntN(10)) * time.Millisecond)
		}
		c.Run(time.Duration(random.IntN(700)) * time.Millisecond)
		for _, id := range c.IDs {
			if r.has(disk) && (c.Disks[id].Failed() || random.IntN(16) == 0) {
				c.Healthy()
				c.Disks[id].Faults = simulated.Faults{}
				c.Restart(id)
				c.Run(time.Millisecond) // A node does not start on a faulty disk.
			}
		}
	}
	c.Cut, c.Latency = nil, nil
	for _, id := range c.IDs {
		c.Disks[id].Faults = simulated.Faults{}
	}
	c.Run(4 * time.Second) // A stalled sync ends.
	for _, id := range c.IDs {
		if c.Disks[id].Failed() {
			c.Restart(id)
		}
	}
	c.settle()
	b.verify("after the faults")
	if r.has(disk) {
		// Each node must have its copies on its own disk. Raft and kafka serve nothing without their peers.
		if !r.has(heartbeats|needsAll) && !strings.Contains(r.flags, "seq-kv") {
			c.Cut = func(string, string) bool { return true }
		}
		c.restartAll()
		c.Run(3 * time.Second)
		b.verify("after a restart of all nodes")
		c.Cut = nil
	}
	c.verifySilence()
}

// drawFaults sets the faults of the disks and of the network for the next burst.
func (c *cluster) drawFaults(random *rand.Rand) {
	diskFaults := []simulated.Faults{{}, {}, {}, {Slow: 100}, {Slow: 100}, {Slow: 1500}, {Full: true}, {Full: true}, {SyncFails: true}}
	for _, id := range c.IDs {
		c.Disks[id].Faults = diskFaults[random.IntN(len(diskFaults))]
	}
	switch c.Cut = nil; random.IntN(5) {
	case 0:
		c.isolate(c.IDs[random.IntN(len(c.IDs))])
	case 1:
		c.Cut = func(string, string) bool { return random.IntN(5) == 0 }
	}
}

// burst sends numbered writes without waiting for their replies.
type burst struct {
	*cluster
	load     load
	requests []int64 // by the number of the write
}

// load describes the writes of a service.
type load struct {
	write func(n int) string
	// read returns the numbers of the writes that have taken effect on a node. It fails the test if it finds an error.
	read func(b *burst, id string) []int
}

func (b *burst) send(id string) {
	n := len(b.requests)
	b.requests = append(b.requests, int64(firstBurstID+n))
	b.AskAs(fmt.Sprint("c", firstBurstID+n), id, b.requests[n], b.load.write(n))
}

// firstBurstID is above the numbers of all other requests. Each write has its own client, as concurrent requests do.
const firstBurstID = 1_000_000

func (b *burst) acknowledged(n int) bool {
	m := b.Reply(b.requests[n])
	return m != nil && m.Type() != "error"
}

func (b *burst) rejected(n int) bool {
	m := b.Reply(b.requests[n])
	return m != nil && m.Type() == "error" && node.Definite(int(m.Int("code")))
}

// where returns the numbers of the writes that satisfy a condition.
func (b *burst) where(condition func(n int) bool) (numbers []int) {
	for n := range b.requests {
		if condition(n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

func (b *burst) verify(when string) {
	b.Healthy()
	for _, id := range b.IDs {
		found := b.load.read(b, id)
		for n, request := range b.requests {
			if has := slices.Contains(found, n); has && b.rejected(n) || !has && b.acknowledged(n) {
				b.t.Fatalf("%s, on %s: %s got %s, and has taken effect: %v", when, id, b.load.write(n), b.Reply(request).Data, has)
			}
		}
	}
}

// manyKeys is the number of keys in a request that names more than the small limits allow.
const manyKeys = 20

// list formats each number below count, and joins the results with commas.
func list(count int, format func(i int) string) string {
	items := make([]string, count)
	for i := range items {
		items[i] = format(i)
	}
	return strings.Join(items, ",")
}

func formatted(format string) func(int) string {
	return func(n int) string { return fmt.Sprintf(format, n) }
}

func setLoad(add, field string) load {
	return load{formatted(add), func(b *burst, id string) []int { return listField(field)(b.cluster, id) }}
}

var loads = map[string]load{
	"broadcast":  setLoad(`"type":"broadcast","message":%d`, "messages"),
	"g-set":      setLoad(`"type":"add","element":%d`, "value"),
	"g-counter":  {func(int) string { return `"type":"add","delta":1` }, readSum},
	"pn-counter": {func(int) string { return `"type":"add","delta":1` }, readSum},
	"unique-ids": {func(int) string { return `"type":"generate"` }, readIDs},
	"kafka":      {writeLogs, readLogs},
	"lin-kv": {formatted(`"type":"write","key":%[1]d,"value":%[1]d`), func(b *burst, id string) []int {
		return b.askEach(id, formatted(`"type":"read","key":%d`))
	}},
	"lock": {formatted(`"type":"acquire","lock":"%d","ttl_ms":600000`), func(b *burst, id string) []int {
		return b.askEach(id, func(n int) string {
			if !b.acknowledged(n) {
				return ""
			}
			return fmt.Sprintf(`"type":"renew","lock":"%d","token":%d`, n, b.Reply(b.requests[n]).Int("token"))
		})
	}},
	"txn-rw-register": txnLoad("w"),
	"txn-list-append": txnLoad("append"),
}

// askEach returns the writes for which a request succeeds. An empty request is skipped, and error 11 is retried.
func (b *burst) askEach(id string, request func(n int) string) (found []int) {
	for left := b.where(func(n int) bool { return request(n) != "" }); len(left) > 0; {
		var asked []int64
		for _, n := range left {
			asked = append(asked, b.Ask(id, request(n)))
		}
		var again []int
		for i, n := range left {
			switch m := b.Await(asked[i]); {
			case m == nil || m.Int("code") == 11:
				again = append(again, n)
			case m.Type() != "error":
				found = append(found, n)
			}
		}
		if len(again) == len(left) {
			b.t.Fatalf("%s serves nothing: %v", id, b.Reply(asked[0]))
		}
		left = again
	}
	return found
}

func readSum(b *burst, id string) []int {
	least, most := len(b.where(b.acknowledged)), len(b.requests)-len(b.where(b.rejected))
	if sum := int(b.Must(id, `"type":"read"`).Int("value")); sum < least || sum > most {
		b.t.Fatalf("the sum on %s is %d, want %d to %d", id, sum, least, most)
	}
	return b.where(b.acknowledged)
}

func readIDs(b *burst, id string) []int {
	seen := map[string]bool{b.Must(id, `"type":"generate"`).Text("id"): true}
	return b.where(func(n int) bool {
		if !b.acknowledged(n) {
			return false
		}
		generated := b.Reply(b.requests[n]).Text("id")
		if seen[generated] {
			b.t.Fatalf("the ID %s was generated twice", generated)
		}
		seen[generated] = true
		return true
	})
}

// txnLoad returns transactions that write two keys of their own, which must both exist or both be missing.
func txnLoad(op string) load {
	return load{formatted(`"type":"txn","txn":[["` + op + `","a%[1]d",1],["` + op + `","b%[1]d",1]]`), func(b *burst, id string) []int {
		reads := list(len(b.requests), formatted(`["r","a%[1]d",null],["r","b%[1]d",null]`))
		ops := decode[[][3]any](b.cluster, b.Must(id, `"type":"txn","txn":[`+reads+`]`).Text("txn"))
		return b.where(func(n int) bool {
			first, second := fmt.Sprint(ops[2*n][2]), fmt.Sprint(ops[2*n+1][2])
			if first != second && b.acknowledged(n) || first == "[1 1]" {
				b.t.Fatalf("on %s, the keys of transaction %d are %s and %s", id, n, first, second)
			}
			return strings.Contains(first+second, "1")
		})
	}}
}

// isCommit reports whether a kafka write commits offsets. The others send a message.
func isCommit(n int) bool { return n%16 == 15 }

func writeLogs(n int) string {
	if isCommit(n) {
		return `"type":"commit_offsets","offsets":{` + list(manyKeys, formatted(fmt.Sprintf(`"%d-%%d":0`, n))) + `}`
	}
	return fmt.Sprintf(`"type":"send","key":"%d","msg":%d`, n%manyKeys, n)
}

func readLogs(b *burst, id string) (found []int) {
	all := b.Must(id, `"type":"poll","offsets":{`+list(manyKeys, formatted(`"%d":0`))+`}`)
	for key := range manyKeys {
		for _, e := range poll(b.cluster, id, fmt.Sprint(key)) {
			n := int(e[1])
			if slices.Contains(found, n) || b.acknowledged(n) && b.Reply(b.requests[n]).Int("offset") != e[0] {
				b.t.Fatalf("on %s, message %d is a duplicate or has the wrong offset %d", id, n, e[0])
			}
			if !strings.Contains(all.Text("msgs"), fmt.Sprintf(`"%d":[[`, key)) {
				b.t.Fatalf("on %s, a poll omits key %d: %s", id, key, all.Data)
			}
			found = append(found, n)
		}
	}
	for _, n := range b.where(isCommit) {
		keys := list(manyKeys, formatted(fmt.Sprintf(`"%d-%%d"`, n)))
		offsets := decode[map[string]int64](b.cluster, b.Must(id, `"type":"list_committed_offsets","keys":[`+keys+`]`).Text("offsets"))
		if len(offsets) == manyKeys || len(offsets) > 0 && !b.acknowledged(n) {
			found = append(found, n)
		}
	}
	return found
}
