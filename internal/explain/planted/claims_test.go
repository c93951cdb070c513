//go:build check

package planted

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/diagnosis"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// explanation is an explanation and the files of its run.
type explanation struct {
	*diagnosis.Explanation
	run *trace.Run
}

func (e explanation) String() string { return e.Text }

// want describes a claim. Only its rule and its mechanism are compared even if they are empty.
type want struct {
	rule      string
	mechanism claim.Mechanism
	detail    string
	key       string // a key of a store in one of its events, as JSON
	facts     string // a pattern for nodes, values and times in the text
}

func (e explanation) is(w want) bool {
	c := &e.Cause
	hasKey := slices.ContainsFunc(c.Events, func(e claim.Event) bool { return e.Key == w.key }) && strings.Contains(e.Text, w.key)
	return c.Rule == w.rule && c.Mechanism == w.mechanism && (w.detail == "" || c.Detail == w.detail) &&
		(w.key == "" || hasKey) && regexp.MustCompile(w.facts).MatchString(e.Text)
}

func (e explanation) expect(t *testing.T, w want) {
	t.Helper()
	if e.Explanation == nil {
		t.Fatal("the run did not fail")
	}
	if !e.is(w) {
		t.Errorf("want %+v, got %+v in\n%s", w, e.Cause, e)
	}
}

// followed returns the steps that the suggested command shows.
func (e explanation) followed(t *testing.T) []timeline.Step {
	t.Helper()
	of := e.Follow()
	if of == "" {
		return nil
	}
	story, err := timeline.Follow(model.Of(e.run), of)
	if err != nil {
		t.Fatal(err)
	}
	return story.Steps
}

// statements translates the claim into the terms of the ledger, and checks that the text gives the same nodes and
// times. missing is the node that is missing a value, if any.
func (e explanation) statements(t *testing.T, missing string) (all []statement) {
	t.Helper()
	c, subject := &e.Cause, ""
	facts := []string{missing}
	if counted := map[string]cause{"missing": uncounted, "repeated": repeated}[c.Detail]; counted != "" {
		ack := c.Events[slices.IndexFunc(c.Events, func(e claim.Event) bool { return e.Kind == claim.Operation })]
		subject, facts = ack.Src+" "+report.Seconds(ack.At), []string{ack.Src, report.Seconds(ack.At)}
		all, c = []statement{{cause: counted, subject: subject}}, cmp.Or(c.Reason, new(claim.Claim))
	}
	if s := statementOf(c); s.cause != "" {
		s.subject, facts = subject, append(facts, s.node, s.victim)
		if s.cause == overwritten {
			facts = []string{s.node, report.Seconds(s.at)}
		} else if c.Rule == "lost value" {
			s.victim = missing
		}
		all = append(all, s)
	}
	for _, fact := range facts {
		if !strings.Contains(e.Text, fact) {
			t.Errorf("%s is missing from\n%s", fact, e)
		}
	}
	return all
}

// statementOf returns what a claim blames. The cause is empty if the ledger has no term for it.
func statementOf(c *claim.Claim) statement {
	var first, last claim.Event
	if len(c.Events) > 0 {
		first, last = c.Events[0], c.Events[len(c.Events)-1]
	}
	switch m := c.Mechanism; {
	case m == claim.LostMessage:
		return statement{cause: lostMessage, node: first.Src, victim: first.Dest}
	case m == claim.Kill:
		return statement{cause: killed, node: c.Fault.Src}
	case m == claim.NodeStopped && c.Detail == string(timeline.LostInCrash):
		return statement{cause: crashed, node: last.Src}
	case m == claim.NodeStopped:
		return statement{cause: violation, node: last.Src}
	case m == claim.NotSent:
		return statement{cause: withheld, node: c.Omission.Node}
	case m == claim.NotKept && c.Omission != nil:
		return statement{cause: discarded, node: c.Omission.Node}
	case m == claim.LostUpdate:
		return statement{cause: overwritten, node: first.Dest, at: first.At}
	case m == claim.RejectedCAS:
		return statement{cause: rejected, node: first.Dest}
	case m == claim.StaleRead:
		return statement{cause: stale, node: first.Dest}
	case m == claim.Isolation:
		return statement{cause: isolated}
	case c.Rule == "forwarded adds":
		return statement{cause: repeated}
	case c.Rule == "other echo":
		return statement{cause: mixedUp}
	case c.Detail == "left out":
		return statement{cause: skipped, node: first.Dest}
	case c.Detail == "failed write":
		return statement{cause: aborted}
	case m == claim.Late, c.Rule == "old or failed write":
		return statement{cause: late, node: c.Src}
	}
	return statement{}
}
