package vet

import (
	"slices"
	"testing"

	"eddy/internal/cluster"
	"eddy/testbench"
	"eddy/workload/checker"
)

func TestMalformedReplyIsAMistakeOnlyIfItExplainsAFailure(t *testing.T) {
	const text = `sent a malformed reply to read, so the outcome is unknown: "messages" is missing.`
	for _, c := range []struct {
		verdict   checker.Verdict
		commonest string
		want      []string
	}{
		{checker.Invalid, "n1 " + text, []string{"n1 " + text}},
		{checker.Invalid, "error 13 (crash) 20 times", nil},
		{checker.Valid, "n1 " + text, nil},
	} {
		var out testbench.Outcome
		out.Results.Valid = c.verdict
		out.Run.CommonError.Text = c.commonest
		out.Run.Tolerated = []checker.Problem{{Node: "n1", Kind: cluster.KindMalformedReply, Text: text}}

		(&Programs{quiet: true}).Note(&out)

		if !slices.Equal(out.Results.Mistakes, c.want) {
			t.Errorf("%v with %q: the mistakes are %q, want %q", c.verdict, c.commonest, out.Results.Mistakes, c.want)
		}
	}
}
