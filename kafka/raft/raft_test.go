package raft

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/services/kv"
	"eddy/internal/test/testscale"
	"eddy/kafka"
	"eddy/kafka/internal/protocol"
)

func sendTo(key, msg string) string { return fmt.Sprintf(`"type":"send","key":%q,"msg":%s`, key, msg) }

func pollFrom(key string, offset int) string {
	return fmt.Sprintf(`"type":"poll","offsets":{%q:%d}`, key, offset)
}

func startCluster(t *testing.T, seed uint64, config Config) *nodetest.Cluster {
	c := nodetest.New(t, seed, Service(config), 3)
	c.Run(time.Second)
	return c
}

// leaderOf returns the node that asks its peers for immediate replies during a send.
func leaderOf(c *nodetest.Cluster) (leader string) {
	c.OnMessage = func(m *nodetest.Message) {
		if m.Text("reply_now") == "true" {
			leader = m.Src
		}
	}
	c.Must("n0", sendTo("probe", "0"))
	c.OnMessage = nil
	return leader
}

func TestRepliesEqualThoseOfTheLocalStrategy(t *testing.T) {
	const requests, restartEvery, pollCount, pollBytes = 2500, 500, 9, 300
	keys := []string{`"a"`, `"\u0061"`, `""`, `"é \"{\n\\"`}
	values := []string{
		`1.50`, `null`, `{ "b": [1e3, "<\u00e9\n>"], "a": {} }`, `"\ud800"`, `"` + strings.Repeat("x", 90) + `"`,
	}
	malformed := []string{
		`"type":"send","key":"a"`, `"type":"send","key":1,"msg":1`,
		`"type":"poll"`, `"type":"poll","offsets":{"a":1.5}`,
		`"type":"commit_offsets","offsets":{}`, `"type":"list_committed_offsets","keys":[1]`,
		`"type":"commit_offsets","offsets":{"none":9223372036854775807}`,
	}

	for _, retention := range []int{0, 5} {
		local := nodetest.New(t, 1, kafka.Service(kafka.Config{
			Strategy: kafka.Local, PollCount: pollCount, PollBytes: pollBytes, Retention: retention,
		}), 1)
		c := nodetest.New(t, 1, Service(Config{
			PollCount: pollCount, PollBytes: pollBytes, Retention: retention, Raft: stressed("simulated", ""),
		}), 1)
		rng := rand.New(rand.NewPCG(1, 2))
		pick := func(all ...string) string { return all[rng.IntN(len(all))] }

		for i := range requests {
			offsets := fmt.Sprintf(`"offsets":{%s:%d,%s:%d}`,
				pick(keys...), rng.IntN(i/20+2)-1, pick(keys...), rng.IntN(i/20+2))
			send := fmt.Sprintf(`"type":"send","key":%s,"msg":%s`, pick(keys...), pick(values...))
			request := pick(send, send, `"type":"poll",`+offsets, `"type":"commit_offsets",`+offsets,
				pick(malformed...),
				fmt.Sprintf(`"type":"list_committed_offsets","keys":[%s,"none",%s]`, pick(keys...), pick(keys...)))
			// Keep the commits behind the ends of the logs, where both strategies trim at the same time.
			if i < 4*len(keys) {
				request = fmt.Sprintf(`"type":"send","key":%s,"msg":0`, keys[i%len(keys)])
			}

			if i%restartEvery == restartEvery-1 {
				c.Restart("n0")
				c.Run(time.Second)
			}

			got := c.Call("n0", request)
			want := local.Call("n0", request)
			if string(got.Data) != string(want.Data) {
				t.Fatalf("retention %d, request %d: %s\n got %s\nwant %s", retention, i, request, got.Data, want.Data)
			}
		}
	}
}

func TestClientMayPipelineRequestsAndReuseTheirIDs(t *testing.T) {
	const sends, maxMessages = 600, 60
	c := startCluster(t, 1, Config{})
	offsets := map[int64]bool{}
	c.OnReply = func(_ int64, m *nodetest.Message) { offsets[m.Int("offset")] = true }

	before := c.Sent
	for i := range sends {
		c.AskAs("c1", c.IDs[i%3], int64(1000-i%100), sendTo("k", "1"))
	}
	c.Run(200 * time.Millisecond)

	if len(offsets) != sends {
		t.Errorf("the sends got %d different offsets, want %d", len(offsets), sends)
	}
	if !offsets[sends-1] {
		t.Errorf("no send got offset %d, want dense offsets", sends-1)
	}
	if sent := c.Sent - before; sent > maxMessages {
		t.Errorf("the sends took %d messages, want at most %d for a few batches", sent, maxMessages)
	}
}

// The follower hears nothing from the leader, so it proposes its send repeatedly, before and after snapshots.
func TestSendThatIsProposedAgainIsAppendedOnce(t *testing.T) {
	for bug, once := range map[kv.Bug]bool{"": true, kv.CASTwice: false} {
		c := startCluster(t, 1, Config{Raft: kv.Config{SnapshotEvery: 1, SnapshotBehind: 1, Bug: bug}})
		leader := leaderOf(c)
		follower := c.Others(leader)[0]

		c.Cut = func(_, dest string) bool { return dest == follower }
		request := c.Ask(follower, sendTo("k", "7"))
		for range 30 {
			c.Must(leader, sendTo("other", "0"))
		}

		c.Cut = nil
		reply := c.Await(request)
		log := c.Must(follower, pollFrom("k", 0)).Text("msgs")
		if got := reply.Text("offset") == "0" && log == `{"k":[[0,7]]}`; got != once {
			t.Errorf("bug %q: appended once = %v, want %v; the reply is %s and the log is %s",
				bug, got, once, reply.Data, log)
		}
	}
}

func TestSendsAndPollsResumeAfterTheLossOfTheLeader(t *testing.T) {
	const maxOutage = 2 * time.Second
	var longest time.Duration
	for seed := range testscale.Seeds(4, 20, 100) {
		c := startCluster(t, seed, Config{Raft: kv.Config{Data: "simulated"}})
		leader := leaderOf(c)
		c.Run(time.Duration(seed) * 37 * time.Millisecond) // an idle leader is missed later
		c.Kill(leader)
		killed := c.Simulator.Elapsed()

		left := c.Others(leader)
		c.Must(left[0], sendTo("k", "7"))
		got := c.Must(left[1], pollFrom("k", 0)).Text("msgs")
		if want := `{"k":[[0,7]]}`; got != want {
			t.Fatalf("seed %d: the poll returns %s, want %s", seed, got, want)
		}
		longest = max(longest, c.Simulator.Elapsed()-killed)
	}

	t.Log("longest outage in simulated time:", longest)
	if longest > maxOutage {
		t.Errorf("the longest outage is %v, want at most %v", longest, maxOutage)
	}
}

func TestIsolatedNodeStopsServingPolls(t *testing.T) {
	c := startCluster(t, 1, Config{Refresh: time.Second})
	c.Must("n0", sendTo("k", "7"))

	c.Cut = func(src, dest string) bool { return src == "n0" || dest == "n0" }
	for range 4 {
		c.Must("n0", pollFrom("k", 0))
		c.Run(250 * time.Millisecond)
	}

	if got := c.Call("n0", pollFrom("k", 0)); got.Int("code") != maelstrom.TemporarilyUnavailable {
		t.Errorf("a poll after Refresh gets %s, want error %d", got.Data, maelstrom.TemporarilyUnavailable)
	}
}

// The log is large enough for the journal to write its snapshots in several pieces.
func TestDownloadSurvivesLossAndKillsInBoundedMessages(t *testing.T) {
	const entries, batchBytes = 100, 256 << 10
	const chunksBeforeKill, minChunks, maxChunks = 8, 30, 70
	value := func(i int) string { return fmt.Sprintf(`"%s%d"`, strings.Repeat("x", 100_000), i) }
	config := Config{PollCount: 1, Raft: kv.Config{Data: "simulated", BatchBytes: batchBytes, SnapshotBehind: 1}}
	c := startCluster(t, 1, config)
	leader := leaderOf(c)
	late := c.Others(leader)[0]

	c.Kill(late)
	for i := range entries {
		c.Must(leader, sendTo("k", value(i)))
	}

	var chunks, longest int
	c.Route = func(m *nodetest.Message) []time.Duration {
		longest = max(longest, len(m.Data))
		if m.Type() != "raft_chunk" {
			return nil
		}
		chunks++
		if chunks%10 == 0 {
			return []time.Duration{}
		}
		return nil
	}

	c.Start(late)
	for step := 0; chunks < chunksBeforeKill && step < 1000; step++ {
		c.Run(10 * time.Millisecond)
	}

	c.Restart(late)
	c.Run(10 * time.Second)
	downloaded := chunks

	c.Restart(late)
	for i := range entries {
		got := c.Must(late, pollFrom("k", i)).Text("msgs")
		if want := fmt.Sprintf(`{"k":[[%d,%s]]}`, i, value(i)); got != want {
			t.Fatalf("offset %d holds %.40s (%d bytes), want %.40s (%d bytes)", i, got, len(got), want, len(want))
		}
	}

	if downloaded < minChunks || downloaded > maxChunks {
		t.Errorf("the download took %d chunks, want %d to %d", downloaded, minChunks, maxChunks)
	}
	if chunks != downloaded {
		t.Errorf("%d more chunks were sent after a restart, want none", chunks-downloaded)
	}
	if longest > batchBytes*3/2 {
		t.Errorf("the longest message has %d bytes, want at most %d", longest, batchBytes*3/2)
	}
}

func TestSnapshotSharesTheEntriesAndStaysUnchanged(t *testing.T) {
	const sendsPerFill = 700
	config := Config{PollCount: 1000, PollBytes: 1 << 20, Retention: 10}
	m := newMachine(config)
	fill := func(m *machine, value string) {
		for range sendsPerFill {
			m.Execute(nil, sendCommand(protocol.Send{Key: "k", Msg: []byte(value)}))
		}
	}
	poll := offsetsCommand(verbPoll, map[string]int64{"k": 0})

	fill(m, "1")
	snapshot := m.Snapshot()
	want := m.Execute(nil, poll)
	if &snapshot[1][0] != &m.logs[0].blocks[0].data[0] {
		t.Error("the snapshot has a copy of the entries, want it to share them")
	}

	fill(m, "2")
	m.Execute(nil, offsetsCommand(verbCommit, map[string]int64{"k": 2*sendsPerFill - 1}))
	const retained = `"k": 10 entries from offset 1390, committed up to 1399`
	if got := m.View(); !strings.Contains(got, retained) {
		t.Errorf("retention leaves %s, want %s", got, retained)
	}
	if got := len(m.Snapshot()); got != 2 {
		t.Errorf("retention leaves %d blocks, want 2", got)
	}

	restored := newMachine(config)
	if err := restored.Restore(snapshot); err != nil {
		t.Fatal(err)
	}
	if got := restored.Execute(nil, poll); string(got) != string(want) {
		t.Errorf("the restored log is %s, want %s", got, want)
	}
	if err := restored.Restore(snapshot[:2]); err == nil {
		t.Error("an incomplete snapshot is accepted, want an error")
	}
}

func TestBurstOfSendsIsNotRejected(t *testing.T) {
	const sends = 5000
	const init = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`
	in := bytes.NewBufferString(init + "\n")
	for i := range sends {
		fmt.Fprintf(in, `{"src":"c1","dest":"n0","body":{"msg_id":%d,%s}}`+"\n", i, sendTo("k", "1"))
	}

	rest, input := io.Pipe()
	replies, out := io.Pipe()
	go func() {
		service := Service(Config{Raft: kv.Config{ClientTimeout: time.Minute}})
		out.CloseWithError(node.Run(service, node.Options{In: io.MultiReader(in, rest), Out: out, Log: zap.NewNop()}))
	}()

	lines := bufio.NewScanner(replies)
	acknowledged := 0
	for count := 0; lines.Scan(); count++ {
		acknowledged += strings.Count(lines.Text(), "send_ok")
		if count == sends {
			_ = input.Close()
		}
	}

	if acknowledged != sends {
		t.Errorf("%d sends are acknowledged, want %d", acknowledged, sends)
	}
	if err := lines.Err(); err != nil {
		t.Errorf("the node returns %v, want no error", err)
	}
}

func TestPollOfManyKeysFitsItsLimit(t *testing.T) {
	const limit, keys = 1 << 20, 8
	for name, service := range map[string]node.Service{
		"raft":       Service(Config{PollBytes: limit}),
		"leaderless": kafka.Service(kafka.Config{PollBytes: limit}),
	} {
		c := nodetest.New(t, 1, service, 1)
		c.Run(time.Second)
		var offsets []string
		for key := range keys {
			c.Must("n0", sendTo(fmt.Sprint(key), `"`+strings.Repeat("x", limit/4)+`"`))
			offsets = append(offsets, fmt.Sprintf(`"%d":0`, key))
		}

		reply := c.Call("n0", `"type":"poll","offsets":{`+strings.Join(offsets, ",")+"}")
		if size := len(reply.Data); size > limit || size < limit*3/4 {
			t.Errorf("%s: the reply has %d bytes, want nearly %d", name, size, limit)
		}
	}
}
