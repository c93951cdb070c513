package diagnosis

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
)

// result is an explanation under test. Its methods check the claim and its facts, but not the words between them. Only
// the tests whose names begin with TestGolden depend on the wording.
type result struct {
	*Explanation
	t *testing.T
}

func explained(t *testing.T, out *testbench.Outcome) result { return explainedWith(t, out, nil) }

func explainedWith(t *testing.T, out *testbench.Outcome, again Again) result {
	var run *trace.Run
	if out.Meta.Dir != "" {
		run, _ = trace.Open(out.Meta.Dir) // Some runs have no messages.
	}
	return result{Explain(model.Of(run), again, out), t}
}

func (r result) expect(what string, got, want any) result {
	r.t.Helper()
	if got != want {
		r.t.Errorf("%s: got %v, want %v, in: %s", what, got, want, r.Text)
	}
	return r
}

func (r result) claims(rule string, mechanism claim.Mechanism) result {
	r.t.Helper()
	return r.expect("rule", r.Cause.Rule, rule).expect("mechanism", r.Cause.Mechanism, mechanism)
}

func (r result) hasNoRule() result {
	r.t.Helper()
	return r.claims("", "")
}

func (r result) hasDetail(detail string) result {
	r.t.Helper()
	return r.expect("detail", r.Cause.Detail, detail)
}

// blames checks that the claim rests on an access of a node to a store.
func (r result) blames(node, key, value string) result {
	r.t.Helper()
	if !slices.ContainsFunc(r.Cause.Events, func(e claim.Event) bool { return e.Dest == node && e.Key == key && e.Value == value }) {
		r.t.Errorf("want an access of %s to key %s with %s, got %+v", node, key, value, r.Cause.Events)
	}
	return r
}

// hasOrder checks the kinds and nodes of the incidents, and their positions around the failure, which is written as *.
func (r result) hasOrder(want string) result {
	r.t.Helper()
	sides := make(map[bool][]string)
	for _, i := range r.Incidents {
		sides[i.Before] = append(sides[i.Before], strings.TrimSpace(i.Kind+" "+i.Node))
	}
	return r.expect("incidents", strings.Join(slices.Concat(sides[true], []string{"*"}, sides[false]), ", "), want)
}

func (r result) follows(name string) result {
	r.t.Helper()
	return r.expect("argument of --follow", r.Follow(), name)
}

// states checks that the text gives the facts in their order. A fact is a node, a value, a message or a time.
func (r result) states(facts ...string) result {
	r.t.Helper()
	rest := r.Text
	for _, fact := range facts {
		_, after, found := strings.Cut(rest, fact)
		if !found {
			r.t.Errorf("%s is missing or out of order in: %s", fact, r.Text)
			break
		}
		rest = after
	}
	return r
}

func (r result) omits(fact string) result {
	r.t.Helper()
	return r.expect("mentions of "+fact, strings.Count(r.Text, fact), 0)
}

// reads checks the whole text.
func (r result) reads(text string) result {
	r.t.Helper()
	if r.Text != text {
		r.t.Errorf("got\n%s\nwant\n%s", r.Text, text)
	}
	return r
}

func TestRewordingAWitnessDoesNotChangeTheClaim(t *testing.T) {
	out := twoUpdates(t, `5 lost 2 n0 n1 "partition"`)
	out.Results.Witnesses[0].Because = []string{"key 77 and the value 88"}
	explained(t, out).claims("missed write", claim.LostMessage).states("5", "key 9", "n0", "n1", "n0:2")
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
	explained(t, out).hasNoRule().states("key 9", "n0", `["w",9,5]`, "n1", `["w",9,6]`)
}

func TestForeignReplyIsRecognisedWithoutItsText(t *testing.T) {
	out := twoUpdates(t, `5 recv 2 n0 n1`)
	plain := explained(t, out).Text
	for about, remarked := range map[string]bool{cluster.AboutForeignReply: true, "": false} {
		out.Run.Tolerated = []checker.Problem{{About: about, Text: "replied to a request that c1 had sent to n0."}}
		r := explained(t, out)
		r.states(plain).expect("remark", len(r.Text) > len(plain), remarked)
	}
}

func TestGoldenRequests(t *testing.T) {
	for want, x := range map[string]request{
		", and the client got no reply.":                                                                      {},
		", but the request was lost because the receiver was down.":                                           {lost: trace.LostWithNode},
		". The next message to that client, B, has no in_reply_to, so it is not a reply.":                     {unlinked: "B"},
		" and replied B at 0.000 s. The client ignored that reply, because in_reply_to is not the integer 1.": {reply: "B", id: "1"},
	} {
		x.node, x.body = "n0", "A"
		if got := x.String(); got != "n0 was sent A at 0.000 s"+want {
			t.Errorf("got %q, want it to end with %q", got, want)
		}
	}
}
