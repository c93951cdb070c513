package kv

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/actor/node/nodetest"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftid"
)

// cluster runs the replicas n1, n2 and so on with simulated disks, and tracks the leader.
type cluster struct {
	*nodetest.Cluster
	t       *testing.T
	config  Config
	cut     map[string]bool                       // links that are cut, such as "n1 n2"; one entry per direction
	drop    func(from string, m *pb.Message) bool // selects Raft messages to drop; may be nil
	leads   string                                // sender of the last append or heartbeat
	term    uint64                                // term of that message
	asked   int64
	onReply func(id int64, s reply) // called for each reply to a client
}

// reply is the body of a reply to a client.
type reply struct {
	Type  string          `json:"type"`
	Code  int             `json:"code"`
	Text  string          `json:"text"`
	Value json.RawMessage `json:"value"`
}

func newCluster(t *testing.T, seed uint64, size int, config Config) *cluster {
	c := &cluster{
		Cluster: nodetest.Empty(t, seed, Service(config)), t: t, config: config,
		cut: map[string]bool{},
	}
	for i := range size {
		c.IDs = append(c.IDs, fmt.Sprint("n", i+1))
	}
	c.Cut = func(src, dest string) bool { return c.cut[src+" "+dest] }
	c.Route = c.inspect
	c.OnReply = func(id int64, m *nodetest.Message) {
		if c.onReply != nil {
			c.onReply(id, c.replyOf(m))
		}
	}
	c.StartAll()
	return c
}

// inspect records the current leader, and drops the messages that c.drop selects.
func (c *cluster) inspect(line *nodetest.Message) []time.Duration {
	var body exchange.Body
	if line.Decode(&body) != nil {
		return nil
	}
	lost := false
	for _, encoded := range body.Messages {
		m := &pb.Message{}
		if err := proto.Unmarshal(encoded, m); err != nil {
			c.t.Fatal(err)
		}
		if k := m.GetType(); (k == pb.MsgApp || k == pb.MsgHeartbeat) && m.GetTerm() >= c.term {
			c.leads, c.term = line.Src, m.GetTerm()
		}
		lost = lost || c.drop != nil && c.drop(line.Src, m)
	}
	if lost {
		return []time.Duration{}
	}
	return nil
}

// isolate cuts the links between a node and all other nodes, in both directions.
func (c *cluster) isolate(id string) {
	for _, other := range c.IDs {
		c.cut[id+" "+other], c.cut[other+" "+id] = true, true
	}
}

func (c *cluster) heal() { clear(c.cut) }

// ask sends a request from a new client, and returns the request's msg_id.
func (c *cluster) ask(id, body string) int64 {
	c.asked++
	c.AskAs(fmt.Sprint("c", c.asked), id, c.asked, body)
	return c.asked
}

// replied returns the reply to the request with the given msg_id, or the zero value if there is none yet.
func (c *cluster) replied(number int64) reply { return c.replyOf(c.Reply(number)) }

func (c *cluster) replyOf(m *nodetest.Message) (r reply) {
	if m != nil && m.Decode(&r) != nil {
		c.t.Fatalf("got %s, want a reply that can be decoded", m.Data)
	}
	return r
}

// do sends a request and waits for the reply.
func (c *cluster) do(id, body string) reply {
	c.t.Helper()
	return c.replyOf(c.Await(c.ask(id, body)))
}

// must is like do, but fails the test unless the request succeeds.
func (c *cluster) must(id, body string) reply {
	c.t.Helper()
	s := c.do(id, body)
	if !strings.HasSuffix(s.Type, "_ok") {
		c.t.Fatalf("%s to %s: %+v", body, id, s)
	}
	return s
}

func write(key, value string) string {
	return fmt.Sprintf(`"type":"write","key":%s,"value":%s`, key, value)
}
func read(key string) string { return fmt.Sprintf(`"type":"read","key":%s`, key) }
func cas(key, from, to string) string {
	return fmt.Sprintf(`"type":"cas","key":%s,"from":%s,"to":%s`, key, from, to)
}

func TestAnyNodeServesAnyJSON(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	key, value := `{"b":[1,null],"a":"\u00e9"}`, `{"x":12345678901234567890,"y":[true,"<&>"]}`
	c.must("n1", write(key, value))
	if got := c.must("n3", read(`{"a":"é","b":[1, null]}`)); string(got.Value) != value {
		t.Errorf("read %s, want %s", got.Value, value)
	}
	if got := c.do("n2", read(`"nothing"`)); got.Code != 20 {
		t.Errorf("a read of nothing: %+v, want error 20", got)
	}
	if got := c.do("n2", cas(key, `{"y":[true,"<&>"],"x":12345678901234567890}`, "7")); got.Type != "cas_ok" {
		t.Errorf("a cas from the value in another order: %+v", got)
	}
	if got := c.do("n1", cas(key, "8", "9")); got.Code != 22 {
		t.Errorf("a cas from another value: %+v, want error 22", got)
	}
	if got := c.do("n1", cas(`0`, "8", "9")); got.Code != 20 {
		t.Errorf("a cas of nothing: %+v, want error 20", got)
	}
	c.must("n3", cas(`0`, "8", "9")+`,"create_if_not_exists":true`)
	if got := c.must("n1", read("0")); string(got.Value) != "9" {
		t.Errorf("read %s after a cas that created, want 9", got.Value)
	}
}

func TestRequestWithoutLeaderFailsForCertainAndInTime(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.Kill("n2")
	c.Kill("n3")
	began := c.Simulator.Elapsed()
	if got := c.do("n1", write("1", "1")); got.Code != 11 || c.Simulator.Elapsed()-began > time.Second {
		t.Errorf("a write without a leader: %+v after %v, want error 11 within a second", got, c.Simulator.Elapsed()-began)
	}
	if got := c.do("n1", read("1")); got.Code != 11 {
		t.Errorf("a read without a leader: %+v, want error 11", got)
	}
}

func TestProposalThatMayBeCommittedIsNotCalledFailed(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.must("n1", write("1", "1"))
	leader := c.leads
	c.isolate(leader)
	if got := c.do(leader, write("1", "2")); got.Code != 0 || got.Type != "error" {
		t.Errorf("a write that a deposed leader has in its log: %+v, want error 0", got)
	}
}

func TestLostForwardIsRepeatedAndAppliedOnce(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.must("n1", write("1", "1"))
	follower := c.Others(c.leads)[0]
	drops, until := 0, c.Simulator.Elapsed()+400*time.Millisecond
	// The leader accepts the proposal, but the follower does not learn that until it has proposed it again.
	c.drop = func(from string, m *pb.Message) bool {
		drop := from == c.leads && c.Simulator.Elapsed() < until && raftid.NodeIndex(m.GetTo()) == slices.Index(c.IDs, follower)
		if drop {
			drops++
		}
		return drop
	}
	c.must(follower, cas("1", "1", "2"))
	if got := c.must(follower, read("1")); drops < 2 || string(got.Value) != "2" {
		t.Errorf("after %d losses read %s, want 2", drops, got.Value)
	}
}

func TestRepeatedRequestIsAppliedOnce(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.AskAs("c7", "n1", 1001, write("1", "1"))
	c.Simulator.Run(time.Second)
	c.AskAs("c7", "n1", 1002, cas("1", "1", "2"))
	c.Simulator.Run(time.Second)
	c.must("n2", write("1", "1"))
	c.AskAs("c7", "n3", 1002, cas("1", "1", "2"))
	c.Simulator.Run(time.Second)
	if got := c.must("n2", read("1")); string(got.Value) != "1" || c.replied(1002).Type != "cas_ok" {
		t.Errorf("the same cas asked for twice left %s, answered %+v; want 1, and cas_ok", got.Value, c.replied(1002))
	}
}

func TestMessagesBetweenReplicasAreBoundedInBytes(t *testing.T) {
	c := newCluster(t, 1, 3, Config{BatchBytes: 10_000, Batch: 100 * time.Millisecond})
	longest := 0
	c.OnMessage = func(m *nodetest.Message) { longest = max(longest, len(m.Data)) }
	c.Simulator.Run(time.Second) // clients start only after every node has replied to init
	c.must("n1", write("0", "1"))
	value := `"` + strings.Repeat("x", 1000) + `"`
	var all []int64
	for i := range 100 {
		all = append(all, c.ask("n2", write(fmt.Sprint(i), value)))
	}
	c.Simulator.Run(time.Second)
	for _, number := range all {
		if c.replied(number).Type != "write_ok" {
			t.Fatalf("got %+v, want write_ok", c.replied(number))
		}
	}
	if bound := 2*10_000*4/3 + 1000; longest > bound || longest < 5000 { // allow for one extra entry, and for base64
		t.Errorf("the longest message has %d bytes, want at most %d", longest, bound)
	}
}

func TestOldRequestIsNotAppliedAfterItWasForgotten(t *testing.T) {
	s := kvstore.New()
	for id := range int64(kvstore.SessionMax + 5) {
		s.Apply(&kvstore.Command{Client: "c1", ID: id, Op: kvstore.OpWrite, Key: "1", To: json.RawMessage("1")}, "")
	}
	if r := s.Apply(&kvstore.Command{Client: "c1", ID: 2, Op: kvstore.OpWrite, Key: "1", To: json.RawMessage("7")}, ""); !r.Failed || r.Code != 13 || string(s.Values["1"]) != "1" {
		t.Errorf("a request that was forgotten came to %+v, and the key holds %s", r, s.Values["1"])
	}
}

func TestSnapshotsDependOnNothingButTheStore(t *testing.T) {
	one, other := kvstore.New(), kvstore.New()
	for i := range int64(200) {
		a := kvstore.Command{Client: fmt.Sprint("c", i%7), ID: i, Op: kvstore.OpWrite, Key: fmt.Sprint(i % 50), To: json.RawMessage(fmt.Sprint(i))}
		one.Apply(&a, "")
		other.Apply(&a, "")
		if i == 90 {
			var err error
			if other, err = kvstore.Restore(other.Snapshot()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !bytes.Equal(one.Snapshot(), other.Snapshot()) {
		t.Errorf("two snapshots of one store differ:\n%.300s\n%.300s", one.Snapshot(), other.Snapshot())
	}
}
