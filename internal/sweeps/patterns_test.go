package sweeps

import (
	"strings"
	"testing"

	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/workload/checker"
)

// withActors returns the verdict of a run that has two patterns and has spawned the given actors.
func withActors(valid checker.Verdict, paths ...string) Verdict {
	var out testbench.Outcome
	out.Results.Valid = valid
	out.NoteOverrides(overrides.Seen{Paths: paths}.Check([]string{"a/*:mailbox=1", "b:mailbox=1"}))
	return VerdictOf(1, &out)
}

func TestEachPatternMustMatchInSomeRun(t *testing.T) {
	var p Patterns
	for _, c := range []struct{ path, unmatched string }{{"c", "a/*"}, {"a/n1", "b"}, {"b", ""}} {
		v := withActors(checker.Valid, c.path)
		if !v.Failed() {
			t.Errorf("a single run with only the actor %s has not failed", c.path)
		}
		p.Take(&v)
		err := p.Err()
		if v.Failed() || v.Status != 0 || (err == nil) != (c.unmatched == "") || err != nil && !strings.HasPrefix(err.Error(), "--actor "+c.unmatched+":") {
			t.Errorf("after a run with %s, the verdict is %+v, and the error %v", c.path, v, err)
		}
	}
}

func TestAnUnmatchedPatternDoesNotHideAFailure(t *testing.T) {
	v := withActors(checker.Invalid, "c")
	if new(Patterns).Take(&v); !v.Failed() || v.Status != 1 {
		t.Errorf("the verdict is %+v", v)
	}
}
