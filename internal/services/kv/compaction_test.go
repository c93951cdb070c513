package kv

import (
	"fmt"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftlog"
)

func entryOf(index uint64, commands ...kvstore.Command) *pb.Entry {
	return &pb.Entry{Index: new(index), Term: proto.Uint64(1), Data: kvstore.Encode(commands)}
}

func TestNextSnapshotIsDueWhenTheLogIsAsLongAsTheLast(t *testing.T) {
	log := raftlog.New()
	s := state{store: kvstore.New(), members: membership.New(1)}
	var at []uint64
	for i := range uint64(40_000) {
		e := entryOf(i+1, kvstore.Command{Op: kvstore.OpWrite, Key: fmt.Sprint(i), To: []byte("1234567890")})
		if err := log.Append([]*pb.Entry{e}); err != nil {
			t.Fatal(err)
		}
		s.apply(e, nil)
		if s.compact(log); s.compaction.at == s.applied {
			at = append(at, s.applied)
		}
	}
	if len(at) < 6 || len(at) > 30 || at[0] != uint64(limits.RaftSnapshotEntries.Get()) {
		t.Fatalf("%d snapshots after 40,000 writes, the first after %v: expected one after %d, and fewer and fewer from then on", len(at), at[:1], limits.RaftSnapshotEntries.Get())
	}
	last := len(at) - 1
	if first, gap := at[1]-at[0], at[last]-at[last-1]; gap < 4*first {
		t.Errorf("%d entries between the last two snapshots, %d between the first", gap, first)
	}
}

func TestSnapshotBesideTheWorkIsThatOfTheStore(t *testing.T) {
	var data []byte
	var since []*pb.Entry
	s := kvstore.New()
	for i := range uint64(300) {
		e := entryOf(i+1, kvstore.Command{Client: fmt.Sprint("c", i%3), ID: int64(i), Op: kvstore.OpWrite, Key: fmt.Sprint(i % 70), To: kvstore.Encode(i)},
			kvstore.Command{Client: "c9", ID: int64(i / 2), Op: kvstore.OpCAS, Key: "1", From: kvstore.Encode(i / 2), To: []byte(`{"a":[1,"]}"]}`), Create: true})
		s.ApplyEntry(e, "")
		if i == 150 {
			data, since = s.Snapshot(), nil
			continue
		}
		since = append(since, e)
	}
	made := snapshotter{}.snapshot(data, since)
	if want := s.Snapshot(); string(made) != string(want) {
		t.Errorf("%.300s\nwant %.300s", made, want)
	}
}

// A follower that was down for a long time gets a snapshot of a store that is large enough to need the snapshotter.
func TestFollowerCatchesUpWithALargeStore(t *testing.T) {
	c := newCluster(t, 1, 3, Config{Data: "simulated", SnapshotEvery: 50, SnapshotBehind: 1})
	c.Run(time.Second)
	away := c.Others(c.leads)[0]
	c.Kill(away)
	value := `"` + strings.Repeat("x", 15_000) + `"`
	for i := range 200 {
		c.ask(c.leads, write(fmt.Sprint(i), value))
		c.Run(11 * time.Millisecond) // wait long enough for each write to get its own entry
	}
	c.Start(away)
	c.Run(3 * time.Second)
	if got := c.must(away, read("199")); string(got.Value) != value {
		t.Errorf("the follower reads %.100s", got.Value)
	}
}
