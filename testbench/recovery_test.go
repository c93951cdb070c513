package testbench

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
)

// afterPartition runs a test of lin-kv in which n0 is cut off from 1 s to 2 s. From then on, the function after returns
// the fields of a node's reply, or "" to drop the request.
func afterPartition(t *testing.T, o Options, after func(node, typ string, now time.Duration) string) Outcome {
	t.Helper()
	var err error
	if o.Actions, err = action.Parse("1s cut n0 n1,n2; 2s heal"); err != nil {
		t.Fatal(err)
	}

	return simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if b.Type == "init" {
			return false
		}
		fields := noSuchKey
		if now := n.run.clock.Now(); now > time.Second {
			fields = after(n.id, b.Type, now)
		}
		if fields != "" {
			n.reply(src, b, fields)
		}
		return true
	}).check(t, o)
}

func saysUndecided(out Outcome) bool {
	return slices.ContainsFunc(out.Run.Warnings, func(w string) bool { return strings.Contains(w, "went unanswered") })
}

func TestOnlyTheTimeUntilANodeServesARequestIsExcused(t *testing.T) {
	const unavailable = `"type":"error","code":11`
	for seed := range uint64(10) {
		o := linKVOptions()
		o.Seed = seed
		o.TimeLimit = 11 * time.Second
		rng := rand.New(rand.NewPCG(seed, 0))
		elected := 2*time.Second + rng.N(7*time.Second)

		// Without a leader, a node rejects some requests, and forwards the others in vain.
		correct := afterPartition(t, o, func(_, _ string, now time.Duration) string {
			if now >= elected {
				return noSuchKey
			}
			return []string{unavailable, ""}[rng.IntN(2)]
		})
		if correct.Run.Unanswered != "" || len(correct.Run.Problems) > 0 || saysUndecided(correct) {
			t.Errorf("seed %d: an election until %v gives %q, %v, %q", seed, elected, correct.Run.Unanswered, correct.Run.Problems, correct.Run.Warnings)
		}

		dropping := afterPartition(t, o, func(_, _ string, _ time.Duration) string {
			if rng.IntN(5) == 0 {
				return ""
			}
			return noSuchKey
		})
		if dropping.Run.Unanswered == "" {
			t.Errorf("seed %d: a node that drops one request in five has no finding", seed)
		}
	}
}

func TestRepliesDuringARecoveryDoNotEndIt(t *testing.T) {
	for name, drops := range map[string]func(typ string, now time.Duration) bool{
		"notices the fault late": func(_ string, now time.Duration) bool {
			return now > 2500*time.Millisecond && now < 6*time.Second
		},
		"serves reads first": func(typ string, now time.Duration) bool { return typ != "read" && now < 6*time.Second },
	} {
		for seed := range uint64(10) {
			o := linKVOptions()
			o.Seed = seed
			o.TimeLimit = 11 * time.Second

			out := afterPartition(t, o, func(_, typ string, now time.Duration) string {
				if drops(typ, now) {
					return ""
				}
				return noSuchKey
			})
			if out.Run.Unanswered != "" {
				t.Errorf("seed %d: a node that %s gets %q", seed, name, out.Run.Unanswered)
			}
		}
	}
}

func TestARunThatEndsEarlyWarnsIfOnlyReadsWereAnswered(t *testing.T) {
	o := linKVOptions()
	o.TimeLimit = 9 * time.Second
	o.NoProgressCheck = true

	out := afterPartition(t, o, func(_, typ string, _ time.Duration) string {
		if typ == "read" {
			return noSuchKey
		}
		return ""
	})
	if out.Run.Unanswered != "" || !saysUndecided(out) {
		t.Errorf("finding %q, warnings %q", out.Run.Unanswered, out.Run.Warnings)
	}
}

func TestARunThatEndsDuringTheRecoverySaysWhatWasUnanswered(t *testing.T) {
	deadFollowers := func(node, _ string, _ time.Duration) string {
		if node == "n0" {
			return noSuchKey
		}
		return ""
	}

	for limit, isDecided := range map[time.Duration]bool{4 * time.Second: false, 9 * time.Second: false, 15 * time.Second: true} {
		o := linKVOptions()
		o.TimeLimit = limit
		o.NoProgressCheck = true
		o.Strict = true

		out := afterPartition(t, o, deadFollowers)
		if hasProblems := len(out.Results.Problems) > 0; hasProblems != isDecided || saysUndecided(out) == isDecided {
			t.Errorf("after %v: problems %+v, warnings %q", limit, out.Results.Problems, out.Run.Warnings)
		}
	}
}
