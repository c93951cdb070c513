package admission

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"eddy/actor/node/wire"
)

// rejecting is the last argument of Start for a node whose clients have timeouts.
const rejecting = true

// fakeNode has mailboxes, identified by name, whose state the test sets.
type fakeNode map[string]*Backlog

func (n fakeNode) Mailbox(queue any) *Backlog   { return n[queue.(string)] }
func (fakeNode) Watch(*Backlog)                 {}
func (fakeNode) Shared(time.Duration) []Backlog { return nil }
func (fakeNode) CollectReplies() bool           { return false }

// fixture is a controller with a route to a full mailbox, and one for replies.
type fixture struct {
	*Controller
	box           *Backlog
	work, replies *Route
}

func newFixture(rejects bool) *fixture {
	node := fakeNode{"a": {Actor: "a", Length: 2, Capacity: 1, Full: true}, "rpc": {Actor: "rpc", Capacity: 1}}
	f := &fixture{Controller: New(node), box: node["a"]}
	f.work = f.AddRoute("work", "a")
	f.replies = f.AddRoute("", "rpc")
	f.Start(5*time.Second, 4900*time.Millisecond, rejects)
	return f
}

// offer offers a message, and returns the decisions that follow.
func (f *fixture) offer(m wire.Message) []string {
	message := Message{Message: m, Route: f.work}
	if m.HasInReplyTo {
		message.Route = f.replies
	}
	if f.Offer(&message, 0) == Admit {
		return []string{"admit " + m.Type}
	}
	return f.serve(0)
}

func (f *fixture) serve(now time.Duration) (decisions []string) {
	for {
		var m Message
		decision, _ := f.Next(&m, now)
		if decision == Wait {
			return decisions
		}
		decisions = append(decisions, map[Decision]string{Admit: "admit ", Reject: "reject "}[decision]+m.Type)
	}
}

func TestLateRouteDoesNotHoldUpAnotherLateRoute(t *testing.T) {
	f := &fixture{Controller: New(fakeNode{
		"full": {Actor: "full", Length: 2, Capacity: 1, Full: true},
		"idle": {Actor: "idle", Capacity: 1},
	})}
	f.Start(5*time.Second, 4900*time.Millisecond, rejecting)
	blocked := f.AddRoute("write", "full")
	free := f.AddRoute("read", "idle")

	f.work = blocked
	if got := f.offer(wire.Message{Src: "c1", Type: "write", HasMsgID: true}); got != nil {
		t.Fatalf("the decisions for a full mailbox are %q, want none", got)
	}

	f.work = free
	got := f.offer(wire.Message{Src: "c2", Type: "read", HasMsgID: true})
	if want := []string{"admit read"}; !slices.Equal(got, want) {
		t.Errorf("the decisions for an idle mailbox are %q, want %q", got, want)
	}
}

// outputNode has an idle actor, and an output whose length the test sets.
type outputNode struct {
	fakeNode
	length int
}

func (n *outputNode) Shared(time.Duration) []Backlog {
	if n.length == 0 {
		return nil
	}
	return []Backlog{{Queue: "stdout", Actor: "stdout", Length: n.length, Capacity: 512, IsOutput: true}}
}

// Bursts of rejections of rising size look like an input whose effects reach the output late.
func TestEmptyOutputHoldsUpNoRequest(t *testing.T) {
	node := &outputNode{fakeNode: fakeNode{"a": {Actor: "a", Capacity: 64}}}
	f := &fixture{Controller: New(node)}
	f.work = f.AddRoute("work", "a")
	f.Start(5*second, 4900*ms, rejecting)

	const requests = 100
	for i, burst := range []int{200, 400, 800} {
		now := time.Duration(i+1) * 200 * ms
		node.length = burst
		for range requests {
			f.Offer(&Message{Src: "c1", HasMsgID: true, Route: f.work, Read: now}, now)
		}
		f.serve(now)
		if f.Len() != requests {
			t.Fatalf("%d requests wait behind an output of %d lines, want %d", f.Len(), burst, requests)
		}

		node.length = 0
		f.serve(now + 10*ms)
		if f.Len() > 0 {
			t.Fatalf("after a burst of %d lines, %d requests wait for an empty output, want none", burst, f.Len())
		}
	}
}

func TestQueuesAreBoundedInBytes(t *testing.T) {
	body := make([]byte, 256<<10)
	for _, c := range []struct {
		src            string
		rejects, hasID bool
	}{
		{src: "c1", rejects: true, hasID: true},
		{src: "c1", rejects: true},
		{src: "n1", rejects: true, hasID: true},
		{src: "c1", hasID: true},
	} {
		// The node must keep reading.
		f := newFixture(c.rejects)
		f.Offer(&Message{Src: "n2", HasInReplyTo: true, Read: 1}, 1)

		var offered, rejected int
		for ; offered < 1000 && !f.IsFull(); offered++ {
			rejected += len(f.offer(wire.Message{Src: c.src, HasMsgID: c.hasID, Body: body}))
		}

		if limit := maxBytes + 2*len(body); f.Bytes() > limit {
			t.Errorf("%+v: %d bytes are waiting, want at most %d", c, f.Bytes(), limit)
		}
		if f.Len()+rejected != offered {
			t.Errorf("%+v: %d messages were rejected and %d wait, want %d in all", c, rejected, f.Len(), offered)
		}

		mayReject := c.src == "c1" && c.rejects && c.hasID
		if f.IsFull() == mayReject {
			t.Errorf("%+v: IsFull is %v, want %v", c, f.IsFull(), !mayReject)
		}
		if (rejected > 0) != mayReject {
			t.Errorf("%+v: %d messages were rejected; want rejections: %v", c, rejected, mayReject)
		}
	}
}

func TestLargeBurstWaitsInThePipeUntilItsTimeout(t *testing.T) {
	f := newFixture(rejecting)
	body := make([]byte, 1<<20)
	offer := func(now time.Duration) {
		f.Offer(&Message{Src: "c1", HasMsgID: true, Body: body, Route: f.work, Read: now}, now)
	}

	for !f.IsFull() {
		offer(time.Second)
		if f.serve(time.Second) != nil {
			t.Fatal("a request of the burst is rejected immediately")
		}
	}
	offer(4 * time.Second) // This one has been in the pipe.

	waiting := f.Len()
	if rejected := len(f.serve(6 * time.Second)); rejected != waiting {
		t.Errorf("%d requests are rejected at the timeout, want %d", rejected, waiting)
	}
}

func TestMessageLargerThanTheQueueWaitsAlone(t *testing.T) {
	f := newFixture(rejecting)
	large := wire.Message{Src: "c1", Type: "large", HasMsgID: true, Body: make([]byte, maxBytes+1)}
	if got := f.offer(large); got != nil {
		t.Fatalf("the decisions for a full mailbox are %q, want none", got)
	}
	if !f.IsFull() {
		t.Fatal("IsFull is false, want true")
	}

	*f.box = Backlog{Capacity: 1}
	want := []string{"admit large"}
	if got := f.serve(0); !slices.Equal(got, want) {
		t.Errorf("the decisions for an idle mailbox are %q, want %q", got, want)
	}
}

func TestRepliesGoFirstUnlessTheirSenderHasWaitingMessages(t *testing.T) {
	f := newFixture(rejecting)
	var got []string
	for _, m := range []wire.Message{
		{Src: "c1", Type: "request", HasMsgID: true},
		{Src: "n1", Type: "gossip"},
		{Src: "n1", Type: "second", HasInReplyTo: true},
		{Src: "n2", Type: "first", HasInReplyTo: true},
	} {
		got = append(got, f.offer(m)...)
	}

	*f.box = Backlog{Capacity: 1}
	got = append(got, f.serve(time.Second)...)
	if want := []string{"admit first", "admit gossip", "admit second", "admit request"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestRequestIsRejectedAtTheTimeOfTheRetry(t *testing.T) {
	f := newFixture(rejecting)
	f.offer(wire.Message{Src: "c1", Type: "request", HasMsgID: true})
	f.offer(wire.Message{Src: "c1", Type: "note"})

	at := f.Retry()
	if at > 5*time.Second {
		t.Errorf("the retry is at %v, want 5s at the latest", at)
	}
	if got := f.serve(at - 1); len(got) > 0 {
		t.Errorf("the decisions before the retry are %q, want none", got)
	}
	want := []string{"reject request"}
	if got := f.serve(at); !slices.Equal(got, want) {
		t.Errorf("the decisions at the retry are %q, want %q", got, want)
	}

	if f.Len() != 1 {
		t.Errorf("%d messages wait, want only the note", f.Len())
	}
	if next := f.Retry(); next != Never {
		t.Errorf("the next retry is at %v, want Never", next)
	}
}

func TestPaceDoublesInEachPeriod(t *testing.T) {
	p := pace{period: 160 * time.Millisecond, quota: 5}
	var admitted int64
	var got []int64
	for now := time.Duration(0); len(got) < 4; {
		ok, retry := p.allows(now, admitted)
		if ok {
			admitted++
			continue
		}
		now = retry
		if now%p.period == 0 {
			got = append(got, admitted)
		}
	}

	if want := []int64{5, 15, 35, 75}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOnlyQuickTypesOfRequestGetTheirOwnTurn(t *testing.T) {
	for latency, want := range map[time.Duration]int{time.Millisecond: 1, time.Second: 5} {
		box := &Backlog{Actor: "a", Capacity: 100}
		f := &fixture{Controller: New(fakeNode{"a": box}), box: box}
		frequent := f.AddRoute("frequent", "a")
		rare := f.AddRoute("rare", "a")
		f.Start(5*time.Second, 4900*time.Millisecond, rejecting)
		offer := func(r *Route, now time.Duration) *Message {
			client := fmt.Sprint("c", f.Len())
			m := &Message{Src: client, Type: r.typ, HasMsgID: true, Route: r, Read: now}
			f.Offer(m, now)
			return m
		}

		for _, m := range []*Message{offer(frequent, 0), offer(rare, 0)} {
			f.Replied(Reply{Ticket: m.Ticket, At: latency})
		}

		box.Full = true
		for _, r := range []*Route{frequent, frequent, frequent, frequent, frequent, rare} {
			offer(r, time.Second)
		}

		box.Full = false
		if got := f.serve(3 * time.Second); slices.Index(got, "admit rare") != want {
			t.Errorf("with a latency of %v, the decisions are %q; want the rare request at index %d",
				latency, got, want)
		}
	}
}
