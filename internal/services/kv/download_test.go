package kv

import (
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/stateful"
	"eddy/internal/services/kv/internal/kvstore"
)

func TestInvalidChunksAreRejected(t *testing.T) {
	block := []byte{stateful.Mark, 'a'}
	for _, from := range []chunkPosition{{Block: -1}, {Block: 1}, {Byte: -1}, {Byte: 2}} {
		if _, found := chunkAt(stateful.Blocks{block}, from, 100); found {
			t.Errorf("there is a chunk at %+v", from)
		}
	}
	for name, c := range map[string]chunk{
		"other position":  {From: chunkPosition{Byte: 1}, Data: block, Ends: []int{2}},
		"too many blocks": {Data: []byte{stateful.Mark, stateful.Mark}, Ends: []int{1, 2}},
		"empty block":     {Data: block, Ends: []int{0}},
		"end beyond data": {Data: block, Ends: []int{3}},
		"no mark":         {Data: []byte("ab"), Ends: []int{2}},
	} {
		d := download{blocks: 1}
		if _, ok := d.add(c); ok || d.next != (chunkPosition{}) {
			t.Errorf("%s: the chunk was accepted", name)
		}
	}
}

func TestDataOfAnotherSizeIsRejected(t *testing.T) {
	head := &pb.Message{Type: pb.MsgSnap.Enum(), Index: new(uint64(3))}
	for data, want := range map[string]bool{"ab": false, "abc": true, "abcd": false} {
		d := download{snapshot: head, blocks: 1}
		if _, ok := d.add(chunk{Data: []byte(data), Ends: []int{len(data)}}); ok != want {
			t.Errorf("%q is accepted: %v", data, ok)
		}
	}
}

func TestChunksFollowTheSpeedOfTheLink(t *testing.T) {
	const election, latency = 200 * time.Millisecond, 20 * time.Millisecond
	p, now := chunkPace{bytes: limits.RaftChunkBytes.Get(), minBytes: limits.RaftChunkBytes.Get()}, time.Duration(0)
	for _, bytesPerMs := range []int{4000, 100, 1000} {
		var took time.Duration
		for range 20 {
			p.sends, p.requestedAt = 1, now
			took = latency + time.Duration(p.bytes/bytesPerMs)*time.Millisecond
			now += took
			p.arrived(now, election, 1<<20)
		}
		if took < election/4 || took > election*2/3 {
			t.Errorf("at %d bytes per ms, a chunk of %d bytes takes %v", bytesPerMs, p.bytes, took)
		}
	}
	p.sends, p.requestedAt = 2, now
	if p.overdue(now+election*3/2, election) || !p.overdue(now+maxRequestBackoff*election, election) {
		t.Error("the timeout of the second request has not doubled")
	}
}

func TestInvalidSnapshotsAndEntriesAreErrors(t *testing.T) {
	for _, data := range []string{"{", "\x00"} {
		if _, err := kvstore.Restore([]byte(data)); err == nil {
			t.Errorf("the snapshot %q was restored", data)
		}
	}
	if _, err := kvstore.DecodeCommands([]byte("[{")); err == nil {
		t.Error("a truncated entry was decoded")
	}
	if _, err := restoreBlocks(nil, []byte{stateful.Mark, 0, 0x80}, nil); err == nil {
		t.Error("a truncated head was restored")
	}
}
