package link

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/nodekit/limits"
	"eddy/internal/test/testscale"
)

const ms = time.Millisecond

func newLink(incarnation int64) *Link {
	return New(incarnation, Config{Retry: 500 * ms, RetryMax: time.Second, AckDelay: 100 * ms, Bytes: 40, QueueMax: 2000})
}

// read returns a message as the other side decodes it.
func read(t *testing.T, o Outgoing) *Frame {
	t.Helper()
	var m Frame
	if err := wire.Unmarshal([]byte("{"+string(o.AppendFields(nil))+"}"), &m); err != nil {
		t.Fatal(err)
	}
	return &m
}

// side is a user of a link. It keeps all items that it has sent, and after a loss sends them all again as a new part.
type side struct {
	*Link
	incarnation int64
	count       int
	part        int
	heard       map[int64][]said // by incarnation of the peer
}

// said identifies an item by its part and its number in that part.
type said struct{ part, n int }

func (s *side) say(n int) { s.Push(fmt.Appendf(nil, "[%d,%d,%d]", s.incarnation, s.part, n), int64(n)) }

func (s *side) hear(t *testing.T, now time.Duration, m *Frame) Received {
	t.Helper()
	h := s.Receive(now, m)
	if h.Lost {
		s.part++
		for n := range s.count {
			s.say(n + 1)
		}
	}
	for _, raw := range h.Items {
		var from int64
		var got said
		if _, err := fmt.Sscanf(string(raw), "[%d,%d,%d]", &from, &got.part, &got.n); err != nil {
			t.Fatalf("%s: %v", raw, err)
		}
		s.heard[from] = append(s.heard[from], got)
	}
	return h
}

// run lets two sides exchange items for five seconds, with loss, duplication, reordering, partitions and optionally
// kills. It then continues until both are silent.
func run(t *testing.T, seed uint64, kills bool) [2]*side {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	start := func() *side {
		incarnation := 1 + random.Int64N(IncarnationMax)
		return &side{Link: newLink(incarnation), incarnation: incarnation, heard: map[int64][]said{}}
	}
	sides := [2]*side{start(), start()}
	type flying struct {
		to int
		at time.Duration
		m  *Frame
	}
	var air []flying
	now, quiet, cut := time.Duration(0), 0, time.Duration(0)
	for ; quiet < 3 && now < time.Hour; now += 20 * ms {
		quiet++
		calm := now >= 5*time.Second
		if !calm && random.IntN(50) == 0 {
			cut = now + time.Duration(random.IntN(int(2*time.Second)))
		}
		for i := range sides {
			if kills && !calm && random.IntN(60) == 0 {
				sides[i] = start()
				sides[i].StartHandshake()
			}
			if !calm && random.IntN(3) == 0 {
				sides[i].count++
				sides[i].say(sides[i].count)
			}
			for _, o := range sides[i].Due(now) {
				m := read(t, o)
				for range random.IntN(3) { // lost, delivered once, or duplicated
					if now >= cut {
						air = append(air, flying{1 - i, now + time.Duration(random.IntN(int(2*time.Second))), m})
					}
				}
			}
			if _, wanted := sides[i].Next(now); wanted {
				quiet = 0
			}
		}
		for at := 0; at < len(air); at++ {
			if f := air[at]; f.at <= now {
				h := sides[f.to].hear(t, now, f.m)
				if h.Lost && !kills {
					t.Fatalf("seed %d: a side is said to have lost what it was told", seed)
				}
				air = slices.Delete(air, at, at+1)
				at--
			}
		}
		if len(air) > 0 {
			quiet = 0
		}
	}
	if quiet < 3 {
		t.Fatalf("seed %d: still talking after an hour", seed)
	}
	return sides
}

// check verifies that the items of each part arrived exactly once and in order, and that all items of the last
// incarnation arrived.
func check(t *testing.T, seed uint64, sides [2]*side) {
	t.Helper()
	for i, s := range sides {
		other := sides[1-i]
		for from, items := range s.heard {
			last := said{part: -1}
			for _, it := range items {
				if it.part < last.part || it.part == last.part && it.n != last.n+1 || it.part > last.part && it.n != 1 {
					t.Fatalf("seed %d: side %d heard %v behind %v of incarnation %d", seed, i, it, last, from)
				}
				last = it
			}
		}
		if other.count == 0 {
			continue
		}
		all := s.heard[other.incarnation]
		if len(all) == 0 || all[len(all)-1] != (said{other.part, other.count}) {
			t.Fatalf("seed %d: side %d heard %v of the last incarnation, which said %d in part %d", seed, i, all, other.count, other.part)
		}
		if other.Reached() != int64(other.count) {
			t.Fatalf("seed %d: side %d is acknowledged up to %d of %d", seed, 1-i, other.Reached(), other.count)
		}
	}
}

func TestItemsArriveOnceInOrder(t *testing.T) {
	for seed := range testscale.Seeds(20, 20, 200) {
		check(t, seed, run(t, seed, false))
	}
}

// Messages take up to 2 s and nodes live for about 1 s, so messages from different incarnations overtake each other.
func TestItemsArriveDespiteKills(t *testing.T) {
	for seed := range testscale.Seeds(20, 20, 200) {
		check(t, seed, run(t, seed, true))
	}
}

// A gap is reported after gapTimeout, and the missing items are retransmitted once. Nothing else is retransmitted
// before Retry.
func TestGapRetransmitsOnlyMissingItems(t *testing.T) {
	a, b := newLink(1), newLink(5)
	meet(t, 0, a, b)
	a.Push([]byte(`0`), 0)
	b.Receive(0, read(t, a.Due(0)[0]))
	a.Receive(time.Second, read(t, b.Due(time.Second)[0]))
	now := 10 * time.Second
	var all []Outgoing
	for n := range 6 {
		a.Push(fmt.Appendf(nil, `"%d, a long one, in a message of its own"`, n), 0)
		all = append(all, a.Due(now)...)
	}
	heard := 0
	for i, o := range all {
		if i != 1 && i != 2 { // lost
			heard += len(b.Receive(now, read(t, o)).Items)
		}
	}
	if early := b.Due(now + gapTimeout - 1); len(early) > 0 {
		t.Errorf("sent at once, for a gap: %+v", early)
	}
	told := b.Due(now + gapTimeout)
	if len(told) != 1 {
		t.Fatalf("the gap is told of in %d messages", len(told))
	}
	a.Receive(now+gapTimeout, read(t, told[0]))
	a.Receive(now+gapTimeout, read(t, told[0])) // duplicated by the network
	filled := a.Due(now + gapTimeout)
	if len(filled) != 2 || len(a.Due(now+gapTimeout)) > 0 {
		t.Fatalf("the gap of two messages is filled with %d", len(filled))
	}
	for _, o := range filled {
		heard += len(b.Receive(now+gapTimeout, read(t, o)).Items)
	}
	if heard != 6 {
		t.Errorf("%d items were heard, expected 6", heard)
	}
	if at, wanted := b.Next(now + gapTimeout); !wanted || at != now+gapTimeout+b.config.AckDelay {
		t.Errorf("wants something at %v besides to acknowledge: %v", at, wanted)
	}
}

// repairGaps sends each of count items in its own message, of which every second one is lost. It then runs both links
// without loss until all items are acknowledged. It returns how long that took, and the most bytes of items that were
// retransmitted together.
func repairGaps(t *testing.T, count int, item []byte, latency time.Duration) (took time.Duration, mostBytes int) {
	t.Helper()
	a, b := newLink(1), newLink(5)
	meet(t, 0, a, b)

	const start = 10 * time.Second
	toA := make(map[time.Duration][]Outgoing) // by time of arrival
	toB := make(map[time.Duration][]Outgoing)
	for n := range count {
		a.Push(item, 0)
		if out := a.Due(start); n%2 == 1 {
			toB[start+latency] = append(toB[start+latency], out...)
		}
	}

	for now := start; now < start+time.Minute; now += 10 * ms {
		for _, o := range toA[now] {
			a.Receive(now, read(t, o))
		}
		for _, o := range toB[now] {
			b.Receive(now, read(t, o))
		}
		if a.Queued() == 0 {
			return now - start, mostBytes
		}

		toA[now+latency] = append(toA[now+latency], b.Due(now)...)
		size := 0
		for _, o := range a.Due(now) {
			toB[now+latency] = append(toB[now+latency], o)
			size += o.itemBytes()
		}
		mostBytes = max(mostBytes, size)
	}
	t.Fatalf("%d items are unacknowledged after a minute, want none", a.Queued())
	return 0, 0
}

func TestManyGapsDoNotTakeARoundTripEach(t *testing.T) {
	const latency = 50 * ms
	took, _ := repairGaps(t, 200, []byte(`1`), latency)

	// The first report starts a timeout, the next report after it causes the retransmission, and that is acknowledged.
	const report = 2*latency + gapTimeout
	if want := report + newLink(1).config.Retry + 2*report; took > want {
		t.Errorf("100 gaps were repaired in %v, want at most %v", took, want)
	}
}

func TestFewGapsAreRepairedSingly(t *testing.T) {
	if _, mostBytes := repairGaps(t, 6, []byte(`1`), 50*ms); mostBytes != 1 {
		t.Errorf("%d items were retransmitted together, want 1", mostBytes)
	}
}

func TestRepairOfManyGapsIsLimitedInBytes(t *testing.T) {
	_, mostBytes := repairGaps(t, 200, bytes.Repeat([]byte(`1`), 1<<10), 50*ms)
	if want := limits.BlindBytes.Get(); mostBytes != want {
		t.Errorf("at most %d bytes were retransmitted together, want %d", mostBytes, want)
	}
}

func TestSilentPeerCostsOneMessagePerRetry(t *testing.T) {
	l := newLink(1)
	const long = 10_000
	for range 1000 {
		l.Push(bytes.Repeat([]byte(`0`), long), 0)
	}
	if messages := len(l.Due(0)); messages != limits.BurstBytes.Get()/long+1 {
		t.Errorf("%d messages at first, expected a burst of %d", messages, limits.BurstBytes.Get()/long+1)
	}
	messages := 0
	for now := 20 * ms; now < 100*time.Second; now += 20 * ms {
		if n := len(l.Due(now)); now > l.config.Retry {
			messages += n
		}
	}
	if messages > 101 {
		t.Errorf("%d messages to a peer that was silent for 100 s", messages)
	}
	if !l.Stalled() {
		t.Error("the peer does not count as silent")
	}
}

// A node that was paused reads all probes that its peer has sent meanwhile.
func TestBacklogOfProbesGetsFewReplies(t *testing.T) {
	a, b := newLink(1), newLink(2)
	b.config.AckDelay = time.Minute
	meet(t, 0, a, b)
	a.Push([]byte(`1`), 1)
	const resumed = 500 * time.Second
	var probe *Frame
	replies := 0
	for now := 2 * time.Second; now < resumed; now += time.Second {
		for _, o := range a.Due(now) {
			probe = read(t, o)
			b.Receive(resumed, probe)
			replies += len(b.Due(resumed))
		}
	}
	if replies != 8 {
		t.Errorf("the backlog got %d immediate replies, want 8", replies)
	}
	if at, wanted := b.Next(resumed); !wanted || at != resumed+100*ms {
		t.Errorf("the reply to the other probes is due at %v (%v), want 100 ms after %v", at, wanted, resumed)
	}

	fresh := *probe
	fresh.First++
	b.Receive(resumed, &fresh)
	if len(b.Due(resumed)) != 1 {
		t.Error("a probe with a new item got no immediate reply")
	}
	b.Receive(resumed+100*ms, probe)
	if len(b.Due(resumed+100*ms)) != 1 {
		t.Error("a later probe got no immediate reply")
	}
}

// meet completes the handshake between two links.
func meet(t *testing.T, now time.Duration, a, b *Link) {
	t.Helper()
	a.StartHandshake()
	b.StartHandshake()
	for range 4 {
		for _, o := range a.Due(now) {
			b.Receive(now, read(t, o))
		}
		for _, o := range b.Due(now) {
			a.Receive(now, read(t, o))
		}
		now += 500 * ms
	}
	if a.peer.current != b.peer.local || b.peer.current != a.peer.local {
		t.Fatalf("they know each other as %d and %d", a.peer.current, b.peer.current)
	}
}

// Remembering past incarnations would not solve this case: the old incarnation is unknown, and its only message arrives
// after those of its successor.
func TestStaleIncarnationDoesNotReplaceSuccessor(t *testing.T) {
	old := newLink(9)
	old.Push([]byte(`"old"`), 0)
	late := read(t, old.Due(0)[0])

	a, b := newLink(1), newLink(5)
	meet(t, time.Second, a, b)
	if h := a.Receive(5*time.Second, late); h.Present || h.Lost || len(h.Items) != 0 {
		t.Fatalf("a late message was taken for a successor's: %+v", h)
	}
	for _, o := range a.Due(5 * time.Second) { // the challenge reaches the live incarnation
		b.Receive(5*time.Second, read(t, o))
	}
	for _, o := range b.Due(6 * time.Second) {
		a.Receive(6*time.Second, read(t, o))
	}
	b.Push([]byte(`"new"`), 0)
	if h := a.Receive(7*time.Second, read(t, b.Due(7 * time.Second)[0])); h.Lost || len(h.Items) != 1 {
		t.Errorf("after the late message the present incarnation is heard as %+v", h)
	}
}

func TestChallengeEchoAcceptsSuccessor(t *testing.T) {
	a, b := newLink(1), newLink(5)
	meet(t, 0, a, b)
	a.Push([]byte(`"for 5"`), 0)
	now := 10 * time.Second
	before := read(t, a.Due(now)[0])

	c := newLink(3)
	c.StartHandshake()
	c.Push([]byte(`"of 3"`), 0)
	if h := a.Receive(now, read(t, c.Due(now)[0])); h.Present || len(h.Items) != 0 {
		t.Fatalf("an incarnation that may be over was heard: %+v", h)
	}
	challenge := read(t, a.Due(now)[0])
	c.Receive(now, challenge)
	echoes := c.Due(now)
	h := a.Receive(now, read(t, echoes[len(echoes)-1]))
	if !h.Lost || len(h.Items) != 1 || string(h.Items[0]) != `"of 3"` {
		t.Fatalf("the successor was heard as %+v", h)
	}
	if a.Queued() != 0 {
		t.Error("what the incarnation before was to be told is kept for its successor")
	}
	if h := c.Receive(now, before); len(h.Items) != 0 {
		t.Errorf("what was said to the incarnation before was heard by its successor: %+v", h)
	}
	b.Push([]byte(`"of 5"`), 0)
	if h := a.Receive(now, read(t, b.Due(now)[0])); h.Present || len(h.Items) != 0 {
		t.Errorf("an incarnation that is over was heard: %+v", h)
	}
}

// A duplicate of an old echo does not bring back its incarnation.
func TestDuplicateChallengeEchoIsIgnored(t *testing.T) {
	a, b := newLink(1), newLink(5)
	meet(t, 0, a, b)
	c, d := newLink(3), newLink(4)
	replace := func(now time.Duration, next *Link) *Frame {
		next.StartHandshake()
		a.Receive(now, read(t, next.Due(now)[0]))
		out := a.Due(now)
		next.Receive(now, read(t, out[len(out)-1]))
		out = next.Due(now)
		echo := read(t, out[len(out)-1])
		if !a.Receive(now, echo).Lost {
			t.Fatal("the successor is not known")
		}
		return echo
	}
	echo := replace(10*time.Second, c)
	replace(20*time.Second, d)
	if h := a.Receive(30*time.Second, echo); h.Present || h.Lost || a.peer.current != 4 {
		t.Errorf("an old echo: %+v, and the present incarnation is %d", h, a.peer.current)
	}
}

func TestQueueOverflowIsReported(t *testing.T) {
	a, b := newLink(1), newLink(5)
	meet(t, 0, a, b)
	for n := range 10_000 {
		a.Push([]byte(`1`), int64(n))
		if a.Queued() > a.config.QueueMax {
			t.Fatalf("%d items wait, bound %d", a.Queued(), a.config.QueueMax)
		}
	}
	messages := 0
	for now := 10 * time.Second; now < 110*time.Second; now += 20 * ms {
		messages += len(a.Due(now))
	}
	if messages == 0 || messages > 201 {
		t.Errorf("%d messages in 100 s to find out whether the peer is back", messages)
	}
	now := 200 * time.Second
	b.Receive(now, read(t, a.Due(now)[0]))
	h := a.Receive(now, read(t, b.Due(now + time.Second)[0]))
	if !h.Lost {
		t.Fatal("the user does not learn that items were dropped")
	}
	a.Push([]byte(`"state"`), 0)
	if h := b.Receive(now, read(t, a.Due(now + time.Second)[0])); len(h.Items) != 1 || h.Lost {
		t.Errorf("what was pushed after the loss was heard as %+v", h)
	}
}

func TestStateForUnprovenIncarnationsIsBounded(t *testing.T) {
	a, b := newLink(1), newLink(5)
	meet(t, 0, a, b)
	for n := range int64(1000) {
		a.Receive(0, &Frame{From: 100 + n%10, Epoch: 1, First: 1, Items: []wire.Raw{wire.Raw(`1`)}})
	}
	if len(a.peer.candidates) > maxChallenged || len(a.replies) > maxReplies {
		t.Errorf("%d incarnations are challenged, in %d messages", len(a.peer.candidates), len(a.replies))
	}
	for _, c := range a.peer.candidates {
		if len(c.buffered) > limits.BufferedFrames.Get() {
			t.Errorf("%d messages are kept", len(c.buffered))
		}
	}
}

func TestBytesInFlightAreLimited(t *testing.T) {
	l, item := newLink(1), make([]byte, 1<<20)
	for range 20 {
		l.Push(item, 0)
	}
	sendAll := func() (sent []Outgoing) {
		for due := l.Due(0); len(due) > 0; due = l.Due(0) {
			sent = append(sent, due...)
		}
		return sent
	}
	if sent := sendAll(); len(sent) != 4 || sent[3].hello == 0 {
		t.Errorf("%d MiB in flight, want 4 and a request for an immediate acknowledgement", len(sent))
	}
	l.Receive(0, &Frame{From: 2, Epoch: 1, To: 1, Of: 1, Ack: 3})
	if sent := sendAll(); len(sent) != 3 {
		t.Errorf("%d MiB sent after 3 were acknowledged", len(sent))
	}
}

func TestTimeoutGrowsWithRoundTrips(t *testing.T) {
	l := newLink(1)
	l.Push([]byte("1"), 0)
	l.Due(0)
	l.Receive(480*ms, &Frame{From: 2, Epoch: 1, To: 1, Of: 1, Ack: 1})
	l.Push([]byte("2"), 0)
	l.Due(time.Second)
	if at, _ := l.Next(time.Second); at != 1670*ms {
		t.Errorf("retransmits at %v, want AckDelay and 1.5 round trips of 380 ms after 1 s", at)
	}
}
