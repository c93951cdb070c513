package model

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/internal/test/tracetest"
	"eddy/workload/history"
)

const ms = time.Millisecond

// Each of several processes on one node has a client of its own, whose name says nothing about the process. Maelstrom's
// journal has each request slightly later than its history.
func TestRequestsAreJoinedWithTheirOperationsByTime(t *testing.T) {
	for seed := range uint64(200) {
		rng, inexact := rand.New(rand.NewPCG(seed, 1)), seed%2 == 1
		var operations []Operation
		var requests []*Request
		want := make(map[*Request]*history.Op)
		for process, client := range rng.Perm(1 + rng.IntN(5)) {
			at := rng.N(5 * ms)
			for range 10 {
				f, took := []string{"read", "write"}[rng.IntN(2)], 2*ms+rng.N(40*ms)
				op := Operation{Invocation: &history.Op{Process: process, F: f}, Completion: &history.Op{}, Node: "n0", Began: at, Ended: at + took, Outcome: OK}
				q := &Request{Client: fmt.Sprint("c", client), Node: "n0", Type: f, Sent: op.Began, Replied: op.Ended, Received: op.Ended}
				if inexact {
					q.Sent, q.Received = q.Sent+rng.N(ms), q.Received-rng.N(ms)
				}
				operations, requests, want[q] = append(operations, op), append(requests, q), op.Invocation
				at += took + time.Duration(rng.IntN(2))*rng.N(30*ms)
			}
		}
		slices.SortFunc(operations, func(a, b Operation) int { return int(a.Began - b.Began) })
		slices.SortFunc(requests, func(a, b *Request) int { return int(a.Sent - b.Sent) })
		join(requests, operations, inexact)
		for _, q := range requests {
			if q.Op == nil || q.Op.Invocation != want[q] {
				t.Fatalf("seed %d: %+v has the operation %+v", seed, q, q.Op)
			}
		}
	}
}

func TestRequestHasTheOutcomeThatItsClientSaw(t *testing.T) {
	m := Of(tracetest.Untraced(t,
		`1 send 0 c1 n0 {"type":"add","msg_id":1}`, `1 recv 0 c1 n0`, `2 send 1 n0 c1 {"type":"add_ok","in_reply_to":1}`, `2 recv 1 n0 c1`,
		`3 send 2 c1 n1 {"type":"add","msg_id":1}`, `3 recv 2 c1 n1`, // n0 forwards the request in the name of its client.
		`4 send 3 c1 n0 {"type":"add","msg_id":2}`, `4 recv 3 c1 n0`,
		`9 send 4 c1 n0 {"type":"add","msg_id":3}`, `9 recv 4 c1 n0`, `10 send 5 n0 c1 {"type":"add_ok","in_reply_to":2}`, `10 recv 5 n0 c1`,
		`11 send 6 n0 c1 {"type":"error","code":11,"in_reply_to":3}`, `11 recv 6 n0 c1`))
	requests, err := m.Requests()
	var got []string
	for _, q := range requests {
		got = append(got, fmt.Sprintf("%s %s %s %t", q.ID, q.Outcome, q.Error, q.Late()))
	}
	want := []string{"c1/1 ok  false", "c1/2 unknown net-timeout true", "c1/3 failed temporarily-unavailable false"}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("got %q, %v, want %q", got, err, want)
	}
	if m.RequestOf(3) != requests[1] || m.RequestOf(5) != requests[1] || m.RequestOf(2) != nil ||
		!m.DeliveryOf(5).Late {
		t.Error("the messages do not lead to their requests")
	}
}

func TestLoadEndsBeforeTimeoutsAndTheFinalPhase(t *testing.T) {
	op := func(process int, typ history.Type, at time.Duration, final bool) history.Op {
		return history.Op{Process: process, Type: typ, F: "read", Time: at, Final: final}
	}
	h := history.History{
		op(0, history.Invoke, 100*ms, false), op(1, history.Invoke, 900*ms, false), op(0, history.OK, 1000*ms, false),
		op(1, history.Info, 5900*ms, false), op(0, history.Invoke, 9000*ms, true), op(0, history.OK, 9001*ms, true),
	}
	load := Of(nil).WithHistory(h, nil, "").Load()
	if load != (Period{100 * ms, 1000 * ms}) || load.Overlap(900*ms, 2000*ms) != 100*ms || load.Overlap(0, 50*ms) != 0 || load.Holds(1001*ms) {
		t.Errorf("the load is %v", load)
	}
	if load := Of(nil).WithHistory(nil, nil, "").Load(); !load.Holds(-time.Hour) || load.Overlap(0, time.Hour) != time.Hour {
		t.Errorf("without a history, the load is %v", load)
	}
}

func TestLoadEndsBeforeUnmarkedFinalReads(t *testing.T) {
	var h history.History
	for i, f := range []string{"add", "add", "read", "read"} {
		for _, typ := range []history.Type{history.Invoke, history.OK} {
			h = append(h, history.Op{Index: len(h), Type: typ, Process: i % 2, F: f, Time: time.Duration(i) * time.Second})
		}
	}
	if load, want := Of(nil).WithHistory(h, nil, "").Load(), (Period{0, time.Second}); load != want {
		t.Errorf("the load is %v, want %v", load, want)
	}
}
