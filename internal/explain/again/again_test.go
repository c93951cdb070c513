package again

import (
	"testing"

	"eddy/testbench"
	"eddy/workload/checker"
)

func TestUnknownRunNeedsACauseIfMostOperationsDidNotSucceed(t *testing.T) {
	for _, c := range []struct {
		verdict       checker.Verdict
		ok, unknown   int
		stopped, want bool
	}{
		{checker.Unknown, 10, 2000, false, true},
		{checker.Unknown, 10, 2, false, false},
		{checker.Unknown, 10, 2000, true, false},
		{checker.Valid, 10, 2000, false, false},
		{checker.Invalid, 10, 0, false, true},
	} {
		out := &testbench.Outcome{Results: checker.Results{Valid: c.verdict, Stopped: c.stopped}}
		out.Results.Stats.OKCount, out.Results.Stats.InfoCount = c.ok, c.unknown
		if NeedsCause(out) != c.want {
			t.Errorf("%+v: NeedsCause is %v, want %v", c, !c.want, c.want)
		}
	}
}

func TestRunWithoutASuccessfulFinalReadNeedsACause(t *testing.T) {
	out := &testbench.Outcome{Results: checker.Results{Valid: checker.Unknown, Unjudged: "no final read succeeded"}}
	if out.Results.Stats.OKCount, out.Results.Stats.InfoCount = 2000, 3; !NeedsCause(out) {
		t.Error("the run is not explained")
	}
}

func TestValidRunWithUnansweredRequestsNeedsACause(t *testing.T) {
	out := &testbench.Outcome{Results: checker.Results{Valid: checker.Valid}, Run: testbench.Run{Unanswered: "1 request was never answered"}}
	if !NeedsCause(out) {
		t.Error("the run is not explained")
	}
}
