package kv

import (
	"fmt"
	"strings"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

func TestSnapshotFollowsSomeEntriesOrAChangeOfTheMembers(t *testing.T) {
	config, members := Config{SnapshotEvery: 3, SnapshotBehind: 1}, membership.New(2)
	members.Set(&pb.ConfState{Voters: []uint64{raftid.New(0, 0), raftid.New(1, 0)}})
	s, log := state{config: config, store: kvstore.New(), members: members, compaction: compaction{config: config}}, Bug("").newLog()
	write := kvstore.Command{Op: kvstore.OpWrite, Key: "1", To: []byte("1")}
	remove := func(nodeIndex int) *pb.ConfChangeV2 {
		change := members.Change(nodeIndex, false)
		change.Context = kvstore.Encode(kvstore.Command{})
		return change
	}
	var story strings.Builder
	for i, what := range []any{write, write, write, write, remove(1), write, remove(0), write} {
		e := &pb.Entry{Index: new(uint64(i + 1)), Term: proto.Uint64(1)}
		if change, ok := what.(*pb.ConfChangeV2); ok {
			e.Type, e.Data = pb.EntryConfChangeV2.Enum(), raftlog.Marshal(change)
		} else {
			e.Data = kvstore.Encode([]any{what})
		}
		if err := log.Append([]*pb.Entry{e}); err != nil {
			t.Fatal(err)
		}
		_, results := s.apply(e, func(pb.ConfChangeI) *pb.ConfState { return &pb.ConfState{Voters: []uint64{raftid.New(0, 0)}} })
		s.compact(log)
		snapshot, _ := log.Snapshot()
		first, _ := log.FirstIndex()
		fmt.Fprintf(&story, "%d %s: error %d, snapshot %d, log from %d\n", i+1, e.GetType(), results[0].Code, snapshot.GetMetadata().GetIndex(), first)
	}
	if want := `1 EntryNormal: error 0, snapshot 0, log from 1
2 EntryNormal: error 0, snapshot 0, log from 1
3 EntryNormal: error 0, snapshot 3, log from 3
4 EntryNormal: error 0, snapshot 3, log from 3
5 EntryConfChangeV2: error 0, snapshot 5, log from 5
6 EntryNormal: error 0, snapshot 5, log from 5
7 EntryConfChangeV2: error 22, snapshot 5, log from 5
8 EntryNormal: error 0, snapshot 8, log from 8
`; story.String() != want {
		t.Errorf("%s, want\n%s", story.String(), want)
	}
}
