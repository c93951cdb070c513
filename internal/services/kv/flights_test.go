package kv

import (
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv/internal/kvstore"
)

// proposeAt returns requests with the serial numbers from 1 on, each proposed at one of the times.
func proposeAt(times ...time.Duration) *requests {
	q := newRequests(1, 1, "")
	for _, now := range times {
		q.add(&request{deadline: time.Minute, reply: func(kvstore.Result) {}})
		q.tick(now, time.Hour, 1, 1)
		q.proposed(q.take(1), 1)
	}
	return q
}

func serials(all []*request) (numbers []uint64) {
	for _, r := range all {
		numbers = append(numbers, r.command.Serial)
	}
	return numbers
}

func TestOnlyOvertakenAndLastProposalsAreRetried(t *testing.T) {
	q := proposeAt(1, 2, 3, 4, 5)
	q.applied(&kvstore.Command{Origin: 1, Incarnation: 1, Serial: 2}, kvstore.Result{})
	q.tick(10*time.Second, time.Second, 1, 1)
	if got := serials(q.queue); !slices.Equal(got, []uint64{1, 5}) {
		t.Errorf("the requests %v are retried, want 1 and 5", got)
	}
}

func TestRequestsThatWouldMissTheirDeadlineAreNotProposed(t *testing.T) {
	for _, c := range []struct {
		deadlines []time.Duration // in seconds
		want      []uint64
	}{
		{[]time.Duration{3, 5, 6}, []uint64{2}},
		{[]time.Duration{3, 3, 3}, []uint64{2, 3}},
	} {
		q := proposeAt(0)
		for _, d := range c.deadlines {
			q.add(&request{deadline: d * time.Second})
		}
		q.tick(2*time.Second, time.Hour, 1, 1)
		if got := serials(q.withhold()); !slices.Equal(got, c.want) {
			t.Errorf("with the deadlines %d and a lag of 2 s, the requests %v are withheld, want %v", c.deadlines, got, c.want)
		}
	}
}

func TestLagOutlastsARequestButNotAnIdlePeriod(t *testing.T) {
	q := proposeAt(0)
	q.add(&request{deadline: time.Hour, reply: func(kvstore.Result) {}})
	q.expire(time.Minute, "")
	if q.tick(time.Minute, time.Hour, 1, 1); q.lag() != time.Minute {
		t.Errorf("while a request is pending, the lag is %v, want a minute", q.lag())
	}
	q.expire(time.Hour, "")
	q.tick(time.Hour, time.Hour, 1, 1)
	if q.add(&request{}); q.lag() != 0 {
		t.Errorf("after an idle period, the lag is %v", q.lag())
	}
}

func TestLatencyOfTheNetworkIsNoQueueing(t *testing.T) {
	const roundTrip = 200 * time.Millisecond
	writes := proposeAt(0, roundTrip)
	writes.applied(&kvstore.Command{Origin: 1, Incarnation: 1, Serial: 1}, kvstore.Result{})
	reads := reads{tickLength: roundTrip}
	reads.confirm(reads.batch(0, 1).context, 0, 1)
	reads.serve(0, nil)
	reads.batch(1, 1)
	for i, want := range []time.Duration{0, 0, roundTrip} {
		writes.tick(time.Duration(i+1)*roundTrip, time.Hour, 1, 1)
		if w, r := writes.queueing(), reads.queueing(i+1); w != want || r != want {
			t.Errorf("after %d round trips, a write has queued for %v and a read for %v, want %v", i, w, r, want)
		}
	}
}

func TestProposalsInFlightAreBounded(t *testing.T) {
	limits.RaftRequests.Set(t, 3)
	var f flights
	for i := range 10 {
		f.add(uint64(i), time.Duration(i))
	}
	if len(f) != 3 || f.lag(10) != 3 {
		t.Errorf("the proposals in flight are %v", f)
	}
}

func TestIntervalFollowsTheLagExceptDuringARepair(t *testing.T) {
	const ms = time.Millisecond
	p := pacer{config: Config{Latency: 10 * ms, Batch: 10 * ms, Heartbeat: 5, Election: 20}}
	expect := func(when string, lag, want time.Duration) {
		t.Helper()
		if p.flushed(0, lag); p.flushAt != want {
			t.Errorf("%s, a lag of %v gives an interval of %v, want %v", when, lag, p.flushAt, want)
		}
	}
	p.noteRejection(&pb.Message{Type: pb.MsgAppResp.Enum()})
	p.noteRejection(&pb.Message{Type: pb.MsgAppResp.Enum(), Reject: new(true), Term: new(uint64(2)), LogTerm: new(uint64(1))})
	for lag, want := range map[time.Duration]time.Duration{40 * ms: 10 * ms, 160 * ms: 20 * ms, time.Minute: 50 * ms} {
		expect("without a gap in the current term", lag, want)
	}
	p.noteRejection(&pb.Message{Type: pb.MsgAppResp.Enum(), Reject: new(true)})
	for range repairTimeouts * p.config.Election {
		expect("during a repair", time.Minute, 10*ms)
		p.tick()
	}
	expect("after a repair", time.Minute, 50*ms)
}
