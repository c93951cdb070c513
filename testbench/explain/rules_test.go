package explain

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"

	"eddy/testbench"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
)

// claimOf returns the claim that explains a run. Its mechanism is empty if no cause was found.
func claimOf(t *testing.T, out *testbench.Outcome) claim.Claim {
	t.Helper()
	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return *cmp.Or(diagnose(run, nil, out).cause(), &claim.Claim{})
}

// expectClaim checks the mechanism that a run is blamed on, and that the explanation gives the facts in their order.
// A fact is a node, a value or a time; the words between them do not matter.
func expectClaim(t *testing.T, out *testbench.Outcome, want claim.Mechanism, facts ...string) {
	t.Helper()
	Of(out.Meta.Dir, out)
	if c := claimOf(t, out); c.Mechanism != want {
		t.Errorf("rule %q claims %q, want %q: %s", c.Rule, c.Mechanism, want, out.Meta.Cause)
	}
	rest := out.Meta.Cause
	for _, fact := range facts {
		_, after, found := strings.Cut(rest, fact)
		if !found {
			t.Errorf("%s is missing or out of order in: %s", fact, out.Meta.Cause)
			return
		}
		rest = after
	}
}

func TestRewordingAWitnessDoesNotChangeTheClaim(t *testing.T) {
	out := twoUpdates(t, `5 lost 2 n0 n1 "partition"`)
	out.Results.Witnesses[0].Because = []string{"key 77 and the value 88"}
	expectClaim(t, out, claim.LostMessage, "5", "key 9", "n0", "n1", "n0:2")
}

// The results that any release has stored have neither the keys nor the elements of a witness.
func TestStoredWitnessIsExplainedByItsRequests(t *testing.T) {
	out := twoUpdates(t, `5 recv 2 n0 n1`)
	text, err := json.Marshal(out.Results.Witnesses)
	if err != nil {
		t.Fatal(err)
	}
	out.Results.Witnesses = nil
	if err := json.Unmarshal(text, &out.Results.Witnesses); err != nil {
		t.Fatal(err)
	}
	expectClaim(t, out, "", "key 9", "n0", `["w",9,5]`, "n1", `["w",9,6]`)
}
