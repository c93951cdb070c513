package kv

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/test/testscale"
	"eddy/kv/internal/exchange"
	"eddy/kv/internal/raftid"
)

func TestOnlyLongMessagesTravelInParts(t *testing.T) {
	o := newOutbox(2, 1<<20)
	o.wholeMax, o.partSize = 500, 200
	for _, size := range []int{100, 1000, 10} {
		o.add(&pb.Message{Type: pb.MsgSnap.Enum(), To: proto.Uint64(raftid.New(1, 0)), Context: make([]byte, size)}, 0)
	}
	var whole, parts int
	o.flush(0, func(int, peerQueue) exchange.Body { return exchange.Body{} }, func(_ int, body exchange.Body) {
		whole += len(body.Messages)
		if body.Part != nil {
			parts++
		}
	})
	if whole != 2 || parts != 6 {
		t.Errorf("%d whole messages and %d parts, want 2 and 6", whole, parts)
	}
}

// The store is too large for its snapshot to fit in one message between nodes, so the snapshot must be split.
func TestFollowerGetsASnapshotThatIsLongerThanALine(t *testing.T) {
	config, size := Config{SnapshotEvery: 5, SnapshotBehind: 1, wholeMax: exchange.WholeBytesMax / 100}, 6<<20/100
	if testscale.Seeds(0, 0, 1) == 1 { // at the largest test scale, use the real size limit
		config.wholeMax, size = 0, 6<<20
	}
	c := newCluster(t, 1, 3, config)
	c.must("n1", write("0", "0"))
	away := c.Others(c.leads)[0]
	other := c.Others(away)[0]
	c.isolate(away)
	value := `"` + string(bytes.Repeat([]byte("x"), size)) + `"`
	for i := range 9 {
		c.must(other, write(fmt.Sprint(i), value))
	}
	for range 6 {
		c.must(other, write(`"last"`, "1"))
	}
	c.heal()
	c.Run(20 * time.Second)
	if got := c.must(away, read("8")); len(got.Value) != len(value) {
		t.Errorf("the follower reads %d bytes, want %d", len(got.Value), len(value))
	}
}
