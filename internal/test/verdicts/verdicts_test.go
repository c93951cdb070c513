//go:build unix

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/engine/programs"
	"eddy/internal/findings/goroutines"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
)

// A moment is the point of a run at which the node makes its mistake.
type moment struct {
	name      string
	request   string
	timeLimit time.Duration
}

var (
	beforeInit = moment{"init", "0", time.Second}
	middle     = moment{"middle", "2", 13 * time.Second}
	last       = moment{"last", "2", 4 * time.Second} // The node's only client waits beyond the time limit.
	afterLast  = moment{"after", "1", time.Second}    // The node has just replied to the only operation.
)

func TestMistakeHasTheSameVerdictOnEveryEngine(t *testing.T) {
	const (
		exited   = "a node exited"
		protocol = "a node broke the protocol: "
		printed  = "printed a line to stdout that is not a message: the line is not JSON"
		gaveUp   = "n1 exited during the run with exit status 1 (actor fragile failed more than 3 times in 10s"
		noReply  = "1 request was never answered although no fault was active; the first was echo c"
	)
	rows := []struct {
		mistake string
		moment  moment
		status  int
		failure string
		begins  string // the beginning of the error, of the first problem, or else of the warnings about n1
		quotes  string // a later part of it
	}{
		{"exit", beforeInit, 2, sim.CouldNotRun, "node n1 exited with exit status 3 before replying to init", "giving up"},
		{"exit", middle, 1, exited, "n1 exited during the run with exit status 3", "(giving up)"},
		{"exit", last, 1, exited, "n1 exited during the run with exit status 3", "(giving up)"},
		{"exit", afterLast, 1, exited, "n1 exited during the run with exit status 3", "(giving up)"},
		{"panic", beforeInit, 2, sim.CouldNotRun, "node n1 exited with exit status 2 before replying to init", "panic: out of order"},
		{"panic", middle, 1, exited, "n1 exited during the run with exit status 2", "(panic: out of order"},
		{"panic", last, 1, exited, "n1 exited during the run with exit status 2", "(panic: out of order"},
		{supervisor, middle, 1, exited, gaveUp, "supervised.go:27: out of order)"},
		{supervisor, afterLast, 1, exited, gaveUp, "supervised.go:27: out of order)"},
		{"error", beforeInit, 2, sim.CouldNotRun, "node n1 replied to init with error 13", "(crash)"},
		{"unrelated", beforeInit, 2, sim.CouldNotRun, "node n1 replied to init with {", "whose in_reply_to matches no request"},
		{"extra", middle, 0, "", "n1 sent a duplicate reply to request 2", `"extra" is not an allowed field`},
		{"print", beforeInit, 2, sim.CouldNotRun, "node n1 sent no valid reply to init: it " + printed, "debug: got it"},
		{"print", middle, 1, protocol + "malformed line", "n1 " + printed, "debug: got it"},
		{"print", last, 1, protocol + "malformed line", "n1 " + printed, "debug: got it"},
		{"print", afterLast, 1, protocol + "malformed line", "n1 " + printed, "debug: got it"},
		{"late", beforeInit, 2, sim.CouldNotRun, "node n1 did not reply to init within", "flush stdout"},
		{"late", middle, 1, protocol + "unknown address", "n1 replied to client c", `"in_reply_to":2`},
		{"late", last, 1, protocol + "no reply", noReply, "/2 to n1"},
		{"silence", beforeInit, 2, sim.CouldNotRun, "node n1 did not reply to init within", "flush stdout"},
		{"stuck", beforeInit, 2, sim.CouldNotRun, "node n1 did not reply to init within", "cannot load the settings"},
		{"silence", middle, 1, protocol + "silence", "n1 stopped replying to clients at", "of type echo, got no reply within 5s"},
		{"silence", last, 1, protocol + "no reply", noReply, "/2 to n1"},
	}
	for name, prepare := range engines {
		t.Run(name, func(t *testing.T) {
			run := prepare(t)
			for _, row := range rows {
				t.Run(row.mistake+"-"+row.moment.name, func(t *testing.T) {
					t.Parallel()
					o := testbench.Defaults(builtin.Workloads())
					o.Workload, o.NodeCount, o.Rate, o.TimeLimit = "echo", 2, 5, row.moment.timeLimit
					o.Seed, o.Strict, o.Args = 1, true, []string{row.mistake, row.moment.request}
					if row.moment == afterLast {
						o.NodeCount, o.NodeNames, o.Rate, o.Args = 0, []string{"n1"}, 0.001, append(o.Args, "after")
					}
					out := run(t, o)
					text := fmt.Sprint(out.Err)
					if problems := out.Results.Problems; len(problems) > 0 {
						text = strings.TrimSpace(problems[0].Node + " " + problems[0].Text + " " + problems[0].Line)
					} else if out.Err == nil {
						warnings := slices.DeleteFunc(out.Meta.Warnings, func(w string) bool { return !strings.HasPrefix(w, "n1 ") })
						slices.Sort(warnings)
						text = strings.Join(warnings, " ")
					}
					if status, failure := out.ExitStatus(), sim.Failure(&out); status != row.status || failure != row.failure {
						t.Errorf("got status %d (%s), want %d (%s)", status, failure, row.status, row.failure)
					}
					if !strings.HasPrefix(text, row.begins) || !strings.Contains(text, row.quotes) {
						t.Errorf("got %q, want %q and later %q", text, row.begins, row.quotes)
					}
				})
			}
		})
	}
}

// Maelstrom has crashed after the stored run, because seq-kv replied to a node that it had removed. That is a race, so
// -record may need several attempts. The unread messages to and from the store must not count as lost in a partition.
func TestNodeThatPollsAStoreIsValid(t *testing.T) {
	for _, name := range []string{"maelstrom", "builtin"} {
		t.Run(polling+"-"+name, func(t *testing.T) {
			o := testbench.Defaults(builtin.Workloads())
			o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = "echo", 2, 20, time.Second, 100
			o.Seed, o.Args, o.Nemesis, o.NemesisInterval = 1, []string{polling, "never"}, []string{"partition"}, 500*time.Millisecond
			o.Concurrency = "1" // Clients on both sides would test the partition without a lost message.
			out := engines[name](t)(t, o)
			if out.ExitStatus() != 0 {
				t.Fatalf("status %d, error %v, problems %+v", out.ExitStatus(), out.Err, out.Results.Problems)
			}
			if untested := out.Results.Untested; len(untested) != 1 || !strings.Contains(untested[0], "--nemesis partition") {
				t.Errorf("untested is %q, want a note about partitions", untested)
			}
			if warnings := strings.Join(out.Meta.Warnings, " "); strings.Contains(warnings, "Maelstrom itself crashed") != (name == "maelstrom") {
				t.Errorf("the warnings are %q", warnings)
			}
		})
	}
}

func TestExitAfterAnErrorReplyToInitIsNotReportedAsASecondCause(t *testing.T) {
	t.Run("error-exit-init", func(t *testing.T) {
		o := testbench.Defaults(builtin.Workloads())
		o.Workload, o.NodeCount, o.TimeLimit, o.Args = "echo", 2, time.Second, []string{"error-exit", "0"}
		text := fmt.Sprint(underMaelstrom(t, o).Err)
		if !strings.HasPrefix(text, "node n1 replied to init with error 13") || strings.Contains(text, "before replying") {
			t.Errorf("got the error %q, want only the error 13 of n1 in reply to init", text)
		}
	})
}

// In some of these seeds, the node's goroutine is paused between its last reply and its panic when the run ends.
func TestSimulatorNoticesAnExitThatAPauseDelays(t *testing.T) {
	run, delayed := simulator(t, programs.Build{}), 0
	for seed := range uint64(60) {
		o := testbench.Defaults(builtin.Workloads())
		o.Workload, o.NodeNames, o.Rate, o.Seed, o.Args = "echo", []string{"n1"}, 0.001, seed+1, []string{"panic", "1", "after"}
		o.Pauses = goroutines.PausesOften
		out := run(t, o)
		if sim.Failure(&out) != "a node exited" {
			t.Errorf("seed %d: failure %q, error %v", o.Seed, sim.Failure(&out), out.Err)
		}
		if slices.ContainsFunc(out.Run.Pauses, func(p goroutines.Pause) bool { return p.At+p.For > out.Run.Elapsed }) {
			delayed++
		}
	}
	if delayed == 0 {
		t.Error("no run ended during a pause")
	}
}

func TestSimulatorNoticesAnExitThatNoMessageReveals(t *testing.T) {
	for name, change := range map[string]func(*testbench.Options){
		"killed later": func(o *testbench.Options) {
			o.Actions = []action.Action{{At: time.Second, Do: action.DoKill, Nodes: o.NodeNames}}
		},
		"stopped later": func(o *testbench.Options) {
			o.Actions = []action.Action{{At: time.Second, Do: action.DoStop, Nodes: o.NodeNames}}
		},
		"slow handlers": func(o *testbench.Options) { o.ServiceTime = time.Millisecond },
	} {
		o := testbench.Defaults(builtin.Workloads())
		o.Workload, o.NodeNames, o.Rate, o.Seed, o.Args = "echo", []string{"n1"}, 0.001, 1, []string{supervisor, "1"}
		change(&o)
		if out := inProcess(t, o); sim.Failure(&out) != "a node exited" {
			t.Errorf("%s: failure %q, error %v, actors %q", name, sim.Failure(&out), out.Err, out.Meta.Actors)
		}
	}
}
