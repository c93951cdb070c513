package testbench

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestRunWithoutAnOperationIsNeverValid(t *testing.T) {
	for _, workload := range []string{"echo", "broadcast"} {
		o := lintOptions()
		o.Workload, o.Rate = workload, 0
		if workload == "broadcast" {
			o.Concurrency = "1"
		}
		out := simulate(t, o, nil).check(t, o)
		if workload == "echo" && (out.Results.Valid != checker.Unknown || !strings.Contains(out.Results.Unjudged, "no operation was invoked")) || out.ExitStatus() != 1 {
			t.Errorf("%s: verdict %v, %q", workload, out.Results.Valid, out.Results.Unjudged)
		}
	}
}

func TestFinalReadsThatNobodyAnsweredAreNeverValid(t *testing.T) {
	for _, c := range []struct {
		name  string
		mute  string // the nodes that do not reply to reads after recovery
		valid checker.Verdict
		want  string
	}{
		{"all", "n0 n1 n2", checker.Unknown, "no final read succeeded"},
		{"one", "n1", checker.Valid, "none by n1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := smallOptions()
			var out Outcome
			run := simulate(t, o, func(n *fakeNode, src string, b body) bool {
				return b.Type == "read" && n.run.phase == phaseFinal && strings.Contains(c.mute, n.id)
			})
			out = run.check(t, o)
			warning := out.Results.Unjudged + " " + strings.Join(out.Meta.Warnings, " ")
			if out.Results.Valid != c.valid || !strings.Contains(warning, c.want) {
				t.Errorf("verdict %v: %s", out.Results.Valid, warning)
			}
		})
	}
}

func TestNodesThatAnsweredOnlySomeFinalReadsAreNamed(t *testing.T) {
	node := func(process int) string { return []string{"n0", "n1"}[process%2] }
	var h history.History
	op := func(process int, typ history.Type, f string) {
		h = append(h, history.Op{Index: len(h), Type: typ, Process: process, F: f, Final: true})
	}
	for process := range 4 {
		op(process, history.Invoke, "poll")
		op(process, history.OK, "poll")
	}
	op(1, history.Invoke, "assign")
	op(1, history.Fail, "assign")
	if warning := silentFinally(h, node); warning != "" {
		t.Errorf("all were answered: %s", warning)
	}
	op(3, history.Invoke, "poll")
	op(3, history.Info, "poll")
	if warning, want := silentFinally(h, node), "4 of 5 final reads succeeded, 2 of 3 by n1. The verdict does not cover the missing reads."; warning != want {
		t.Errorf("%s, want %s", warning, want)
	}
}

func TestPartitionsThatHarmNoMessageAreTold(t *testing.T) {
	for _, harmless := range []bool{true, false} {
		o := smallOptions()
		o.Workload, o.Nemesis, o.NemesisInterval = "echo", []string{"partition"}, time.Second
		out := simulate(t, o, func(n *fakeNode, _ string, b body) bool {
			if !harmless && b.Type == "echo" {
				for _, other := range o.Nodes() {
					n.send(other, `"type":"hello"`)
				}
			}
			return false
		}).check(t, o)
		faults := strings.Join(out.Meta.MessageFaults, ", ")
		if strings.Contains(faults, "no message lost in") != harmless || strings.Contains(faults, " lost in partitions") == harmless {
			t.Errorf("harmless %v: %q", harmless, faults)
		}
	}
}

func TestNodesThatDoNotKnowMembershipAreTold(t *testing.T) {
	for _, c := range []struct {
		state string
		warns bool
	}{{"not-supported", true}, {"removed", false}, {"timeout", true}, {"temporarily-unavailable", true}} {
		h := history.History{
			{Process: history.Nemesis, Type: history.Info, F: "remove-members", Value: json.RawMessage(`"one"`)},
			{Process: history.Nemesis, Type: history.Info, F: "remove-members", Value: json.RawMessage(`{"n1":"` + c.state + `"}`)},
			{Process: history.Nemesis, Type: history.Info, F: "add-members", Value: json.RawMessage(`{"n1":"not-supported"}`)},
		}
		if warning := membersKept(h); (warning != "") != c.warns {
			t.Errorf("%s: got %q; want a warning: %v", c.state, warning, c.warns)
		}
	}
}
