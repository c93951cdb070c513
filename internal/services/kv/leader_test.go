package kv

import (
	"fmt"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
)

func TestAnnouncedSilenceFollowsTheGapBetweenMessages(t *testing.T) {
	s := silence{least: 5, most: 30, announced: 5}
	tick := 0
	after := func(gap int) int {
		tick += gap
		return s.send(tick)
	}
	var story []int
	for range 8 { // an idle leader sends only heartbeats
		story = append(story, after(s.announced))
	}
	story = append(story, 0)
	for range 10 { // a busy leader sends a message on every tick
		story = append(story, after(1))
	}
	if got, want := fmt.Sprint(story), "[5 6 9 13 19 29 30 30 0 30 30 25 19 15 12 10 8 7 6]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestReadIndexRequestStandsForAHeartbeatReplyOnlyWhileThereIsNoOther(t *testing.T) {
	const term, self, follower = 3, 1, 2
	request := &pb.Message{
		Type: pb.MsgReadIndex.Enum(), From: proto.Uint64(follower), Entries: []*pb.Entry{{Data: []byte("the follower's")}},
	}
	heartbeat := &pb.Message{
		Type: pb.MsgHeartbeat.Enum(), From: proto.Uint64(self), To: proto.Uint64(follower), Term: proto.Uint64(term), Context: []byte("12345678"),
	}
	receive := func(q *readIndexRequests) {
		q.add(term, contextOf(request))
		q.last = request
	}
	for _, c := range []struct {
		name  string
		story func(q *readIndexRequests)
		want  bool
	}{
		{"alone", func(q *readIndexRequests) { receive(q) }, true},
		{"after one that is answered", func(q *readIndexRequests) { q.add(term, "other"); q.done("other"); receive(q) }, true},
		{"after one that waits", func(q *readIndexRequests) { q.add(term, "other"); receive(q) }, false},
		{"before another", func(q *readIndexRequests) { receive(q); q.add(term, "other") }, false},
		{"twice, as a duplicate", func(q *readIndexRequests) { receive(q); receive(q) }, false},
		{"twice, one of which is answered", func(q *readIndexRequests) { receive(q); receive(q); q.done(contextOf(request)) }, true},
		{"of an earlier term", func(q *readIndexRequests) { receive(q); q.add(term+1, "other") }, false},
		{"from elsewhere", func(q *readIndexRequests) { q.add(term, contextOf(request)) }, false},
	} {
		var q readIndexRequests
		c.story(&q)
		if got := q.implicitReply(heartbeat) != nil; got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

// The leader n1 of a five-node cluster has an entry for every follower. It needs only two of them for a majority.
func TestIdleLeaderAsksAMajorityFirstAndTheOthersWhenItDoesNotReply(t *testing.T) {
	config := Config{}.filled()
	l, out, peers := newLeader(config, 5, 0), newOutbox(5, 1), []int{1, 2, 3, 4}
	for _, nodeIndex := range peers { // the last message to n5 is the oldest, so its next one is due first
		l.send(nodeIndex, 10-nodeIndex, false)
		l.followers[nodeIndex].silence.announced = 30
	}
	l.followers[3].requested = true
	entry := func() {
		for _, nodeIndex := range peers {
			out.add(&pb.Message{
				Type: pb.MsgApp.Enum(), To: new(raftid.New(nodeIndex, 0)), Entries: []*pb.Entry{{}},
			}, l.followers[nodeIndex].silence.due())
		}
	}
	var story []string
	tick := func(now int) {
		l.expedite(now, true, peers, 2, &out)
		header := func(int, peerQueue) exchange.Body { return exchange.Body{} }
		out.flush(now, header, func(nodeIndex int, _ exchange.Body) {
			story = append(story, fmt.Sprintf("%d:n%d", now, nodeIndex+1))
		})
	}
	entry()
	tick(10)
	tick(14)
	tick(15)
	entry() // the library retransmits unacknowledged entries
	tick(16)
	if got, want := fmt.Sprint(story), "[10:n4 10:n5 15:n2 15:n3 16:n2 16:n3 16:n4 16:n5]"; got != want {
		t.Errorf("messages by tick:\n%s, want\n%s", got, want)
	}
	l.received(1, 20)
	if !l.lostQuorum(10+config.Election, peers, 2) {
		t.Error("a leader with one reply of four still trusts in its majority after an election timeout")
	}
}
