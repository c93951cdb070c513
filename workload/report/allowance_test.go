package report

import (
	"testing"

	"eddy/workload/checker"
)

func TestAllowanceBoundsTheTotalOfMessages(t *testing.T) {
	for _, c := range []struct {
		messages, operations, allowance int
		want                            bool
	}{
		{412, 4001, 0, false},
		{412, 4001, 1000, true},
		{1000, 1001, 1000, true},
		{1000, 1000, 1000, false},
		{10, 10, 1000, false},
		{1001, 1001, 1000, false},
		{1999, 20_000, 1000, true},
		{2001, 20_000, 1000, false},
	} {
		perOp := float32(c.messages) / float32(c.operations)
		r := checker.Results{Net: &checker.Net{Servers: checker.NetFigures{MsgCount: c.messages, MsgsPerOp: &perOp}}}
		target := ServerMessagesPerOp(0.1)
		target.Allowance = c.allowance
		if got := target.Met(r); got != c.want {
			t.Errorf("%+v: met is %t", c, got)
		}
	}
}

func TestAllowanceBoundsTheTotalOfFailures(t *testing.T) {
	const crashes = 5
	for _, c := range []struct {
		ok, failed, open int
		want             bool
	}{
		{ok: 2000, failed: 8, want: true},
		{ok: 2000, failed: 9},
		{ok: 2000, failed: 8, open: 1},
		{ok: 100, failed: 8},
		{failed: 4},
	} {
		r := checker.Results{MayFail: []string{"crash"}}
		r.Stats.Count = c.ok + c.failed + crashes
		r.Stats.OKCount = c.ok
		r.Stats.ByF = map[string]checker.Counts{"crash": {Count: crashes, InfoCount: crashes}}
		r.Availability.OKFraction = float32(c.ok) / float32(r.Stats.Count+c.open)

		target := NotOK(500)
		target.Allowance = 8
		if got := target.Met(r); got != c.want {
			t.Errorf("%+v: met is %t", c, got)
		}
	}
}
