package testbench

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestFloodWithoutFaultsIsValid(t *testing.T) {
	o := floodOptions()
	out := simulate(t, o, nil).check(t, o)
	if out.Results.Valid != checker.Valid || len(out.Meta.Warnings) != 0 || out.ExitStatus() != 0 {
		t.Fatalf("verdict %v, warnings %v, status %d", out.Results.Valid, out.Meta.Warnings, out.ExitStatus())
	}
}

func TestDroppedValueInvalidatesRun(t *testing.T) {
	o := floodOptions()
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		return b.Type == "flood" && string(b.Message) == "42"
	}).check(t, o)
	set := setFull(t, out)
	if out.Results.Valid != checker.Invalid || len(set.Lost) != 1 || string(set.Lost[0]) != "42" || out.ExitStatus() != 1 {
		t.Fatalf("verdict %v, lost %s, status %d", out.Results.Valid, set.Lost, out.ExitStatus())
	}
}

// Flooding over a tree sends each value exactly once over each of the n-1 edges.
func TestFloodOnATreeCountsItsEdges(t *testing.T) {
	o := floodOptions()
	s := simulate(t, o, nil)
	broadcasts, operations := int64(0), int64(0)
	for _, op := range s.History {
		if op.Type == history.Invoke {
			operations++
			if op.F == "broadcast" {
				broadcasts++
			}
		}
	}
	if got, want := s.Net.Servers.Messages, 24*broadcasts; got != want {
		t.Errorf("%d messages between servers for %d broadcasts, want %d", got, broadcasts, want)
	}
	if got, want := s.Net.Clients.Messages, 2*(operations+25+25); got != want {
		t.Errorf("%d messages of clients for %d operations, init and topology of 25 nodes, want %d", got, operations, want)
	}
	if s.Net.All.Messages != s.Net.Clients.Messages+s.Net.Servers.Messages || s.Net.All.Receives != s.Net.All.Sends {
		t.Errorf("counts do not add up: %+v", s.Net)
	}
}

// The interval between operations is drawn uniformly from 0 to 20 ms, with a mean of 10 ms. That gives 1000
// operations in 10 s, with a standard deviation of sqrt(1000) * 5.8 ms / 10 ms = 18.
func TestRateIsKept(t *testing.T) {
	o := floodOptions()
	s := simulate(t, o, nil)
	main := 0
	for _, op := range s.History {
		if op.Type == history.Invoke && !op.Final {
			main++
		}
	}
	if main < 900 || main > 1100 {
		t.Errorf("%d operations in 10 s at 100 a second", main)
	}
}

func TestNobodyCatchesUpWhenAllWorkersAreBusy(t *testing.T) {
	o := Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.ClientTimeout = "unique-ids", 1, 100, 10*time.Second, time.Second
	s := simulate(t, o, func(n *fakeNode, src string, b body) bool { return b.Type == "generate" })
	invoked := 0
	for _, op := range s.History {
		if op.Type == history.Invoke {
			invoked++
		}
	}
	if invoked != 10 {
		t.Errorf("one worker began %d operations in 10 s though each took its timeout of 1 s", invoked)
	}
	if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], "every client was waiting for a reply") {
		t.Errorf("warnings: %q", s.Warnings)
	}
}

// Recordings of Maelstrom show that the nemesis takes part in the rotation of threads, which gives the first worker
// two turns in a row.
func TestWorkersTakeTurns(t *testing.T) {
	o := Defaults(builtin.Workloads())
	o.NodeCount, o.Rate, o.TimeLimit = 3, 10, 3*time.Second
	var processes []int
	for _, op := range simulate(t, o, nil).History {
		if op.Type == history.Invoke && !op.Final {
			processes = append(processes, op.Process)
		}
	}
	if want := []int{0, 1, 2, 0, 0, 1, 2, 0, 0, 1, 2, 0}; !slices.Equal(processes[:len(want)], want) {
		t.Errorf("processes in the order of operations: %v", processes[:len(want)])
	}
}

func TestProcessChangesAfterUnknownOutcome(t *testing.T) {
	o := Defaults(builtin.Workloads())
	o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = 1, "2", 5, 20*time.Second
	s := simulate(t, o, func(n *fakeNode, src string, b body) bool { return b.Type == "broadcast" })
	next := map[int]int{0: 0, 1: 1}
	unknown := 0
	for _, op := range s.History {
		worker := op.Process % 2
		if op.Process != next[worker] {
			t.Fatalf("operation %d is process %d's, want %d's", op.Index, op.Process, next[worker])
		}
		if op.Type == history.Info {
			unknown++
			next[worker] += 2
			if string(op.Error) != `"net-timeout"` {
				t.Errorf("error of an unanswered broadcast: %s", op.Error)
			}
		}
	}
	if unknown < 3 {
		t.Fatalf("only %d operations timed out", unknown)
	}
}

func TestUnansweredReadFailsAndUnansweredBroadcastIsUnknown(t *testing.T) {
	o := Defaults(builtin.Workloads())
	o.NodeCount, o.TimeLimit = 1, 20*time.Second
	s := simulate(t, o, func(n *fakeNode, src string, b body) bool { return b.Type == "broadcast" || b.Type == "read" })
	for _, op := range s.History {
		want := map[string]history.Type{"broadcast": history.Info, "read": history.Fail}[op.F]
		if op.Type != history.Invoke && op.Type != want {
			t.Errorf("unanswered %s ended %v, want %v", op.F, op.Type, want)
		}
	}
}

func TestPartitionStandsInHistoryAndIsHealedBeforeTheLastReads(t *testing.T) {
	o := floodOptions()
	o.NodeCount, o.Nemesis, o.NemesisInterval = 5, []string{"partition"}, 2*time.Second
	s := simulate(t, o, nil)
	var acts []string
	healed := time.Duration(0)
	for _, op := range s.History {
		if op.Process == history.Nemesis {
			acts = append(acts, op.F+" "+string(op.Value))
			healed = op.Time
		}
		if op.Final && op.Time < healed+o.Recovery {
			t.Fatalf("a final read at %v, %v after the network was healed", op.Time, op.Time-healed)
		}
	}
	if len(acts) < 6 || len(acts)%2 != 0 || acts[len(acts)-1] != `stop-partition "network-healed"` {
		t.Fatalf("acts of the nemesis: %v", acts)
	}
	if !strings.HasPrefix(acts[0], `start-partition "`) || !strings.HasPrefix(acts[1], `start-partition ["isolated",{"n0":[`) {
		t.Errorf("the first act is %s, then %s", acts[0], acts[1])
	}
	if s.Net.Servers.Receives >= s.Net.Servers.Sends {
		t.Error("no message was lost in the partitions")
	}
}

func TestEveryWorkerReadsOnceAtTheEnd(t *testing.T) {
	o := floodOptions()
	o.Concurrency = "2n"
	var readers []int
	for _, op := range simulate(t, o, nil).History {
		if op.Final && op.Type == history.Invoke {
			readers = append(readers, op.Process)
		}
	}
	if slices.IsSorted(readers) {
		t.Error("the last reads come in the order of the workers, not in a drawn one")
	}
	slices.Sort(readers)
	if len(readers) != 50 || len(slices.Compact(readers)) != 50 {
		t.Errorf("last reads by %v", readers)
	}
}

func TestRateZeroIsSilentUntilTheTimeLimit(t *testing.T) {
	o := Defaults(builtin.Workloads())
	o.Rate, o.Nemesis = 0, []string{"partition"}
	s := simulate(t, o, nil)
	first := slices.IndexFunc(s.History, func(op history.Op) bool { return op.Process != history.Nemesis })
	if op := s.History[first]; !op.Final || op.Time < o.TimeLimit+o.Recovery {
		t.Errorf("the first operation is %+v", op)
	}
}

// The real Maelstrom measured 460, 683, 768 and 797 ms for a flood of acknowledged messages over a grid of 25 nodes
// (the recording broadcast/valid-25-nodes). These values include its own overhead of a few milliseconds per hop.
func TestStableLatenciesAgreeWithARecordingOfMaelstrom(t *testing.T) {
	o := floodOptions()
	o.Topology, o.TimeLimit = "grid", 20*time.Second
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if b.Type == "flood" {
			n.reply(src, b, `"type":"flood_ok"`)
		}
		return false
	}).check(t, o)
	got := setFull(t, out).StableLatencies
	for _, c := range []struct {
		name           string
		got, maelstrom int64
	}{{"median", got.MedianMs, 460}, {"95 %", got.P95Ms, 683}, {"99 %", got.P99Ms, 768}, {"max", got.MaxMs, 797}} {
		if c.got < c.maelstrom-30 || c.got > c.maelstrom+5 {
			t.Errorf("%s: %d ms, Maelstrom measured %d", c.name, c.got, c.maelstrom)
		}
	}
	if perOp := *out.Results.Net.Servers.MsgsPerOp; perOp < 50 || perOp > 58 {
		t.Errorf("%.1f messages an operation, Maelstrom counted 52.9", perOp)
	}
}

// When a message is in flight to every node almost all the time, a read waits behind it for up to one hop, and sees
// the values that arrived in the meantime. The measured latency is therefore lower than the real dissemination
// time.
func TestWaitingBehindMessagesHidesPartOfAHop(t *testing.T) {
	o := floodOptions()
	o.Topology, o.TimeLimit = "grid", 3*time.Second
	inTurn := setFull(t, simulate(t, o, nil).check(t, o)).StableLatencies
	o.IdealDelivery = true
	ideal := setFull(t, simulate(t, o, nil).check(t, o)).StableLatencies
	if hidden := ideal.MedianMs - inTurn.MedianMs; hidden < 20 || hidden > 120 {
		t.Errorf("medians %d ms and, with ideal delivery, %d ms", inTurn.MedianMs, ideal.MedianMs)
	}
}

func TestInterruptEndsTheRunWithWhatIsKnown(t *testing.T) {
	o := floodOptions()
	s := simulateWith(t, o, nil, func(c *Runner, clock *virtualClock) { clock.At(7*time.Second, c.Interrupt) })
	out := s.check(t, o)
	last := s.History[len(s.History)-1].Time
	if !out.Interrupted || out.ExitStatus() != ExitCouldNot || last > 7*time.Second || last < 6*time.Second {
		t.Errorf("interrupted %v, status %d, last operation at %v", out.Interrupted, out.ExitStatus(), last)
	}
}
