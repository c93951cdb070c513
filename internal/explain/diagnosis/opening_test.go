package diagnosis

import (
	"encoding/json"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

const leakedLock = "9 goroutines wait for a lock that has been held since 0.001 s, " +
	"when it was taken at main.go:28 by a goroutine that has ended"

func vaguePanic(node string, after time.Duration) checker.Problem {
	return checker.Problem{
		Node:       node,
		Kind:       checker.Exit,
		First:      after,
		AfterFirst: true,
		Stderr:     []string{"panic: boom", "goroutine 9 [running]:", "main.main()", "\t/src/main.go:81 +0x2"},
	}
}

func silenceOf(node string, since time.Duration, stack ...string) checker.Problem {
	return checker.Problem{Node: node, Kind: cluster.KindSilence, Text: "stopped replying.", First: since, Stack: stack}
}

func TestCauseBeginsWithTheEarliestPanic(t *testing.T) {
	problems := []checker.Problem{vaguePanic("n0", 9*time.Millisecond), vaguePanic("n1", 5*time.Millisecond)}
	out := outcomeOf(t, checker.Results{Problems: problems}, nil)
	explained(t, out).reads("n1 panicked some time after 0.005 s (boom, at main.go:81).")
}

func TestIdleNodeIsNotTakenForTheFirstToPanic(t *testing.T) {
	problems := []checker.Problem{vaguePanic("n0", time.Millisecond), vaguePanic("n1", 5*time.Millisecond)}
	out := outcomeOf(t, checker.Results{Problems: problems}, nil,
		`20 send 0 c1 n1 {"type":"broadcast","message":1,"msg_id":1}`, `20 recv 0 c1 n1`,
		`40 send 1 c0 n0 {"type":"broadcast","message":2,"msg_id":1}`, `40 recv 1 c0 n0`)
	explained(t, out).reads("n1 panicked some time after 0.005 s (boom, at main.go:81).")
}

func TestPanicPrecedesTheSilenceOfANodeThatWaitsForIt(t *testing.T) {
	problems := []checker.Problem{silenceOf("n0", 1, "n0: "+leakedLock), vaguePanic("n1", 5*time.Millisecond)}
	out := outcomeOf(t, checker.Results{Problems: problems}, nil)
	explained(t, out).omits("deadlocked").states("n1 panicked", "main.go:81", "n0 stopped replying", "main.go:28")
}

func TestCauseBeginsWithTheEarliestDeadlock(t *testing.T) {
	silence := silenceOf("n0", time.Second, "n0: "+leakedLock, "n1: "+leakedLock)
	silence.Others = []string{"n1"}
	silence.OthersFirst = []time.Duration{time.Millisecond}

	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{silence}}, nil)
	explained(t, out).states("n1 is deadlocked: at the end of the run, "+leakedLock+".", "n0 stopped replying.")
}

func TestLockBehindUnansweredRequestsPrecedesAnAnomaly(t *testing.T) {
	out := kafkaRun(t, pollWitness())
	out.Run.Unanswered = "2 requests were never answered"
	out.Run.Hang = testbench.Hang{Nodes: []string{"n1"}, Stack: []string{"n1: " + leakedLock}}
	explained(t, out).states("n1 hangs", "main.go:28", "key 8", "2 requests").omits("On n1 at the end")

	out.Run.Hang.Stack = []string{"n1: 2 goroutines wait at main.go:9 [sync.Mutex.Lock]"} // They may only be queueing.
	explained(t, out).omits("hangs")
}

func TestValueIsAConsequenceOfADeadlockOnlyIfItCameLater(t *testing.T) {
	known := checker.Event{Process: 0, Time: 11 * time.Millisecond, F: "broadcast"}
	missed := checker.Event{Process: 2, Time: 90 * time.Millisecond, F: "read"}
	lost := checker.Witness{Kind: checker.Lost, Value: json.RawMessage(`19`), Known: &known, LastMissed: &missed}

	for since, want := range map[time.Duration]string{
		time.Millisecond:      ". So the value 19",
		12 * time.Millisecond: "The value 19",
	} {
		results := checker.Results{
			Witnesses: []checker.Witness{lost},
			Problems:  []checker.Problem{silenceOf("n0", since, "n0: "+leakedLock)},
		}
		out := outcomeOf(t, results, finalRead(2),
			`0 send 0 n0 n2 {"type":"hello"}`, `0 send 1 n2 n0 {"type":"hello"}`,
			`10 send 2 c1 n0 {"type":"broadcast","message":19,"msg_id":1}`, `10 recv 2 c1 n0`,
			`11 send 3 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`)
		out.Meta.NodeOf = func(process int) string { return []string{"n0", "n1", "n2"}[process] }
		explained(t, out).states("n0 is deadlocked", want, "never sent it to n2")
	}
}

// finalRead returns a history in which a process reads an empty set.
func finalRead(process int) history.History {
	return history.History{
		{Index: 0, Type: history.Invoke, Process: process, F: "read", Final: true, Time: 90 * time.Millisecond},
		{Index: 1, Type: history.OK, Process: process, F: "read", Final: true, Time: 91 * time.Millisecond},
	}
}

func TestHangWithoutAKnownHolderBeginsWithAllBlockedLines(t *testing.T) {
	const (
		reader = "1 goroutine waits at main.go:125 [sync.Mutex.Lock]"
		relock = "1 goroutine waits at main.go:25 [sync.Mutex.Lock]"
	)
	silence := silenceOf("n0", time.Second, "n0: "+reader, "n0: "+relock)
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{silence}}, nil)
	explained(t, out).states("n0 hangs: at the end of the run, " + reader + "; " + relock + ".").omits("On n0 at")
}

func TestExitThatOpensACauseIsNotRepeated(t *testing.T) {
	problems := []checker.Problem{vaguePanic("n1", 5*time.Millisecond), silenceOf("n0", 1)}
	out := outcomeOf(t, checker.Results{Problems: problems}, nil)
	explained(t, out).states("n1 panicked", "n0 stopped replying").omits("In addition, n1 panicked")
}

func TestExitsAfterTheFailureAreNamedToo(t *testing.T) {
	known := checker.Event{Process: 0, Time: 11 * time.Millisecond, F: "broadcast"}
	missed := checker.Event{Process: 2, Time: 90 * time.Millisecond, F: "read"}
	lost := checker.Witness{Kind: checker.Lost, Value: json.RawMessage(`19`), Known: &known, LastMissed: &missed}
	results := checker.Results{
		Witnesses: []checker.Witness{lost},
		Problems:  []checker.Problem{vaguePanic("n1", 5*time.Millisecond), vaguePanic("n3", time.Second)},
	}
	explained(t, outcomeOf(t, results, finalRead(2))).states("n1 panicked", "n3 exited too.")
}
