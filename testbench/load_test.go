package testbench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestOpenLoopRunHasTwoFinalReadsPerNode(t *testing.T) {
	o := floodOptions()
	o.NodeCount, o.Concurrency, o.TimeLimit, o.OpenLoop = 3, "50n", time.Second, true
	var notified []bool
	s := simulateWith(t, o, nil, func(c *Runner, _ *virtualClock) {
		c.loadMeter.notify = func(begins bool) {
			if notified = append(notified, begins); begins != (len(c.entries.history) == 0) || c.phase > phaseMain {
				t.Errorf("notified of %v in the phase %q, after %d entries", begins, c.phase, len(c.entries.history))
			}
		}
	})
	reads := make([]int, o.NodeCount)
	for _, op := range s.History {
		if op.Final && op.Type == history.OK {
			reads[op.Process%o.NodeCount]++
		}
	}
	if !slices.Equal(reads, []int{2, 2, 2}) || !slices.Equal(notified, []bool{true, false}) || s.check(t, o).Results.Valid != checker.Valid {
		t.Errorf("final reads by node: %v; notifications: %v", reads, notified)
	}
}

func TestOpenLoopRunStartsNothingWhileTheEngineIsBehind(t *testing.T) {
	o := floodOptions()
	o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.OpenLoop = 1, "50n", 1000, time.Second, true
	const behindFrom = 500 * time.Millisecond
	s := simulateWith(t, o, nil, func(c *Runner, clock *virtualClock) {
		c.loadMeter.behind = func() bool { return clock.Now() >= behindFrom }
	})
	late := slices.ContainsFunc(s.History, func(op history.Op) bool { return op.Type == history.Invoke && !op.Final && op.Time >= behindFrom })
	if l := s.Load; late || l.NotStarted < 400 || l.Unserved != l.NotStarted {
		t.Errorf("operations were started late: %t; the load is %+v", late, l)
	}
}

// The node answers each read twice, so that a finding quotes a line too.
func TestBorrowedLinesMayBeOverwritten(t *testing.T) {
	o := floodOptions()
	o.NodeCount, o.TimeLimit, o.ShareLists = 1, time.Second, 20
	run := func(borrowed bool) (all []string) {
		s := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			if b.Type != "read" {
				return false
			}
			for range min(2, 1+len(n.seen)/20) {
				line := fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"read_ok","in_reply_to":%d,"messages":[%s]}}`, n.id, src, b.MsgID, strings.Join(n.seen, ","))
				if !borrowed {
					n.run.FromNode(n.id, line)
					continue
				}
				n.run.FromNodeBorrowed(n.id, line)
				clear(line)
			}
			return true
		})
		if !s.History.HasLists() || len(s.Tolerated) == 0 {
			t.Fatalf("the run has no shared lists, or no findings: %v", s.Tolerated)
		}
		for _, op := range s.History {
			all = append(all, string(op.AppendJSON(nil)))
		}
		return append(all, s.Warnings...)
	}
	if got, want := run(true), run(false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAReadThatTimesOutIsNotServed(t *testing.T) {
	var m loadMeter
	m.begun(0, time.Second, time.Minute)
	m.ended(0, workload.Completion{Type: history.Fail, Error: []byte(`"net-timeout"`)}, 6*time.Second, 5*time.Second)
	if m.unserved != 1 {
		t.Errorf("%d operations are unserved, want 1", m.unserved)
	}
}

func TestLoadTestWaitsForALimitedTimeWhileOneKindOfRequestIsRejected(t *testing.T) {
	o := floodOptions()
	o.NodeCount, o.TimeLimit, o.OpenLoop, o.LoadTest = 1, time.Second, true, true
	for _, serves := range []time.Duration{0, 3 * time.Second, time.Hour} {
		l := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			rejects := b.Type == "broadcast" && n.run.clock.Now() < serves
			if rejects {
				n.reply(src, b, `"type":"error","code":11`)
			}
			return rejects
		}).Load
		if want := min(serves, startupMax); l.Start < want || l.Start > want+time.Second || (l.Unserved > 0) != (serves > startupMax) {
			t.Errorf("the node serves after %v, and the load is %+v", serves, l)
		}
	}
}
