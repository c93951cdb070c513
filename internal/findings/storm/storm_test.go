package storm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

func detector(nodes int, speed float64, remaining time.Duration) *Detector {
	return New(Config{Nodes: nodes, Speed: speed, Factor: 1, Remaining: func() time.Duration { return remaining }})
}

func message(src, dest int, format string, args ...any) *network.Message {
	return &network.Message{Src: fmt.Sprint("n", src), Dest: fmt.Sprint("n", dest), Body: fmt.Appendf(nil, format, args...)}
}

func TestFloodOverAMeshIsNotStopped(t *testing.T) {
	const nodes, operations = 25, 2000
	d, m := detector(nodes, 1, time.Minute), message(0, 1, `{"type":"gossip"}`)
	for op := range operations {
		d.Operation()
		for range 2 * nodes * (nodes - 1) {
			if s := d.Sent(time.Duration(op)*10*time.Millisecond, m); s != nil {
				t.Fatalf("operation %d: %s", op, s.Text)
			}
		}
	}
}

func TestBurstOfEqualAcknowledgementsIsNoRepetition(t *testing.T) {
	d := detector(2, 1, time.Minute)
	for i := range 2 * repeatsMin {
		if s := d.Sent(0, message(0, 1, `{"type":"gossip_ok","in_reply_to":%d}`, i)); s != nil {
			t.Fatalf("want no storm, got: %v", s.Text)
		}
	}
}

func TestRepetitionStopsOnlyARunThatCannotFinish(t *testing.T) {
	for _, c := range []struct {
		speed     float64
		remaining time.Duration
		stopped   bool
	}{{1, time.Minute, true}, {1, time.Second, false}, {8, time.Minute, false}, {0, time.Hour, false}} {
		d, m, stopped := detector(2, c.speed, c.remaining), message(0, 1, `{"type":"ping"}`), false
		for i := 0; i < 2*repeatsMin && !stopped; i++ {
			stopped = d.Sent(time.Duration(i)*20*time.Microsecond, m) != nil
		}
		if stopped != c.stopped {
			t.Errorf("%+v: stopped is %v", c, stopped)
		}
	}
}

func TestMessagesThatDifferAreStoppedAtTheBound(t *testing.T) {
	d := detector(2, 1, time.Minute)
	d.reserve[messages] = 10_000
	for i := range 11_000 {
		if s := d.Sent(0, message(i%3%2, 1-i%3%2, `{"type":"read","key":%d}`, i)); s != nil {
			if i != 10_000 || s.Node != "n0" || !strings.Contains(s.Text, "of type read to n1") {
				t.Errorf("message %d: %+v", i, s)
			}
			return
		}
	}
	t.Error("the run was not stopped")
}

func TestEachPhaseHasItsOwnReserve(t *testing.T) {
	d := detector(2, 1, time.Minute)
	for range 3 {
		if d.NextPhase(0); d.Stepped(0, reserveSteps) != nil {
			t.Fatal("stopped within the reserve")
		}
	}
	if d.Stepped(0, reserveSteps) == nil {
		t.Error("not stopped beyond the reserve")
	}
}

func TestStormWithAServiceIsAttributedToTheNode(t *testing.T) {
	// The two cases reach the limit on messages and the limit on bytes, respectively.
	for _, padding := range []string{"", strings.Repeat("x", 1000)} {
		d := detector(1, 1, time.Minute)
		d.reserve[messages], d.reserve[extraBytes] = 1000, 100_000
		var s *Storm
		for i := 0; s == nil; i++ {
			m := &network.Message{Src: "lin-kv", Dest: "n0", Body: fmt.Appendf(nil, `{"type":"read_ok","value":"%d%s"}`, i, padding)}
			if i%3 == 2 {
				m = &network.Message{Src: "n0", Dest: "lin-kv", Body: fmt.Appendf(nil, `{"type":"read","key":%d}`, i)}
			}
			s = d.Sent(0, m)
		}
		if s.Node != "n0" {
			t.Errorf("got %+v, want the node n0", s)
		}
	}
}

func TestOneCopyForEachOperationIsNotCalledARepetition(t *testing.T) {
	d := detector(1, 1, time.Minute)
	for range 10_000 {
		d.Operation()
		for key := range 400 {
			if s := d.Sent(0, message(0, 1, `{"type":"read","key":%d}`, key)); s != nil {
				if !s.PerOperation || s.Example != "" || strings.Contains(s.Text, "the same") {
					t.Errorf("got %+v, want a storm per operation, without an example or a repetition", s)
				}
				return
			}
		}
	}
	t.Error("the run was not stopped")
}

func TestOnlyFrequentSpinsAreStopped(t *testing.T) {
	for gap, stopped := range map[time.Duration]bool{10 * time.Millisecond: true, time.Second: false} {
		d := detector(2, 1, time.Minute)
		var s *Storm
		for i := 0; i < 1000 && s == nil; i++ {
			d.Operation() // A node that spins between requests still serves them.
			s = d.Spun(time.Duration(i)*gap, "n1")
		}
		if (s != nil) != stopped || stopped && (s.Node != "n1" || !strings.Contains(s.Text, "203 times between 0.000 s and 2.020 s")) {
			t.Errorf("a spin every %v: %+v", gap, s)
		}
	}
}

func TestRepliesToAReusedIDDoNotHideARepetition(t *testing.T) {
	d := detector(2, 1, time.Minute)
	for round := range repeatsMin {
		for value := range 3 {
			if s := d.Sent(0, message(0, 1, `{"type":"copy","value":%d,"msg_id":1}`, value)); s != nil {
				if !strings.Contains(s.Text, "n0 sent the same copy to n1") {
					t.Errorf("got %q, want a text that says that n0 sent the same copy to n1", s.Text)
				}
				return
			}
		}
		for range 3 {
			d.Sent(0, message(1, 0, `{"type":"copy_ok","round":%d,"in_reply_to":1}`, round))
		}
	}
	t.Error("the run was not stopped")
}

func TestMessageBetweenNodesIsNamedIfItDrivesTheRequestsToAStore(t *testing.T) {
	for readsPerAdd, want := range map[int]string{1: "n1 sent the same add to n0", 20: `n0 sent the same read of key "sum" to seq-kv`} {
		d := detector(2, 1, time.Minute)
		read := &network.Message{Src: "n0", Dest: "seq-kv", Body: []byte(`{"type":"read","key":"sum"}`)}
		var s *Storm
		for i := 0; s == nil; i++ {
			m := read
			if i%(readsPerAdd+1) == 0 {
				m = message(1, 0, `{"type":"add","delta":%d}`, i%5)
			}
			s = d.Sent(0, m)
		}
		if !strings.HasPrefix(s.Text, want) || !strings.Contains(s.Text, `read of key "sum" to seq-kv`) || strings.Contains(s.Example, "add") != (readsPerAdd == 1) {
			t.Errorf("%d reads for each add: %+v", readsPerAdd, s)
		}
	}
}

func TestMessageThatKeepsReturningIsNamedDespiteManyOperations(t *testing.T) {
	d := detector(2, 1, time.Minute)
	for range 10_000 {
		d.Operation()
		for i := range 800 {
			if s := d.Sent(0, message(i%2, 1-i%2, `{"type":"txn","key":%d}`, i/2)); s != nil {
				if s.PerOperation || !strings.Contains(s.Text, "Other nodes sent that same message to n") {
					t.Errorf("got %+v, want a message that keeps returning, and no storm per operation", s)
				}
				return
			}
		}
	}
	t.Error("the run was not stopped")
}

func TestExpensiveRunStopsOnceItsHistoryIsInvalid(t *testing.T) {
	for _, c := range []struct{ perOperation, logged, invalidFrom, stoppedAt, checks int }{
		{100, 0, 0, 972, 1}, {100, 0, 1500, 1945, 2}, {100, 0, 9000, 0, 3}, {10, 0, 0, 0, 0}, {10, 5000, 0, 93, 1},
	} {
		d, m := detector(2, 1, time.Minute), message(0, 1, `{"type":"read"}`)
		sent, stoppedAt, checks := 0, 0, 0
		d.reserve[messages] = 3000
		d.config.Invalid = func() bool {
			checks++
			return sent >= c.invalidFrom
		}
		for stoppedAt == 0 && sent < 5000 {
			if sent%c.perOperation == 0 {
				d.Operation()
			}
			if sent == 500 {
				d.NextPhase(0) // The cost of earlier phases still counts.
			}
			d.Logged(c.logged)
			if sent++; d.Sent(0, m) != nil {
				stoppedAt = sent
			}
		}
		if stoppedAt != c.stoppedAt || checks != c.checks {
			t.Errorf("%+v: stopped at message %d, after %d checks", c, stoppedAt, checks)
		}
	}
}

func TestStatedPeriodContainsAllCountedCopies(t *testing.T) {
	tally := newTally(0, new(writes))
	for i := range 1001 {
		tally.add(time.Second+700*time.Microsecond+time.Duration(i)*999500*time.Nanosecond, message(0, 1, `{"type":"ping"}`))
	}
	tally.add(5*time.Second, message(0, 1, `{"type":"other"}`))
	if got := tally.repetition(false).Text; got != "n0 sent the same ping to n1 at least 1,001 times between 1.000 s and 2.001 s" {
		t.Errorf("got %q, want 1,001 pings from n0 to n1 between 1.000 s and 2.001 s", got)
	}
}

func TestOrdinaryLogsDoNotCountAsWork(t *testing.T) {
	tally := newTally(0, new(writes))
	for range 200_000 {
		tally.add(0, message(0, 1, `{"type":"ping"}`))
	}
	for bytes, want := range map[int]bool{700: false, 2000: true} {
		if tally.logged = bytes * tally.sent; tally.isVerbose(1) != want {
			t.Errorf("%d bytes for each message: verbose is %v", bytes, !want)
		}
	}
}

func TestLogsDoNotStopRetriesDuringAFault(t *testing.T) {
	d := detector(2, 1, time.Minute)
	d.config.Calm = func(time.Duration) bool { return false }
	for sent := range repeatsMin / 2 {
		if s := d.Sent(0, message(0, 1, `{"type":"copy"}`)); s != nil {
			t.Fatalf("stopped after %d messages: %s", sent, s.Text)
		}
		d.Logged(16 << 10)
	}
}

func TestLogsStopOnlyARunThatRepeatsItself(t *testing.T) {
	const lineBytes = 16 << 10
	for values, stopped := range map[int]bool{1: true, 1 << 30: false} {
		d, sent := detector(2, 1, time.Minute), 0
		for ; sent < repeatsMin/2 && d.Sent(0, message(0, 1, `{"type":"copy","value":%d}`, sent%values)) == nil; sent++ {
			d.Logged(lineBytes)
		}
		if sent < verboseBytes/lineBytes || (sent < repeatsMin/2) != stopped {
			t.Errorf("%d values: %d messages were sent", values, sent)
		}
	}
}

func TestSpinsSoonStopARunInWhichANodeHasExited(t *testing.T) {
	for exited, want := range map[bool]int{false: 201, true: spinsAfterExit} {
		d, count := detector(2, 1, time.Minute), 1
		d.config.Exited = func() bool { return exited }
		for d.Spun(0, "n1") == nil {
			count++
		}
		if count != want {
			t.Errorf("exited %v: stopped at spin %d, want %d", exited, count, want)
		}
	}
}

func TestRepliesToAFewCopiesAreMentioned(t *testing.T) {
	tally := newTally(0, nil)
	for id := range 7 {
		tally.add(0, message(0, 1, `{"type":"gossip","msg_id":%d}`, id))
		tally.add(0, message(1, 0, `{"type":"gossip_ok","in_reply_to":%d}`, id))
	}
	if text := tally.describe(tally.mostCopied()); !strings.HasSuffix(text, "and each was answered with gossip_ok") {
		t.Errorf("got %q, want a text that says that each copy got a gossip_ok", text)
	}
}

func TestAcknowledgementsThatNameNoRequestAreMentioned(t *testing.T) {
	tally := newTally(0, nil)
	for range 7 {
		tally.add(0, message(0, 1, `{"type":"gossip"}`))
		tally.add(0, message(1, 0, `{"type":"gossip_ok","in_reply_to":0}`))
	}
	if text := tally.describe(tally.mostCopied()); !strings.Contains(text, "n1 sent back at least 7 messages of type gossip_ok") {
		t.Errorf("got %q, want a text that says that n1 sent back at least 7 gossip_ok", text)
	}
}

func TestIDsOfAFewForwardedRequestsAreNotSaidToChange(t *testing.T) {
	for different, changes := range map[int]bool{5: false, 100: true} {
		tally := newTally(0, nil)
		for i := range 100 {
			tally.add(0, message(0, 1, `{"type":"txn","msg_id":%d}`, 1+i%different))
		}
		if text := tally.mostCopied().quote(); strings.Contains(text, "its msg_id changes") != changes {
			t.Errorf("%d IDs: %s", different, text)
		}
	}
}
