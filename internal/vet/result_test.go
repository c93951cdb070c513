package vet

import (
	"strings"
	"testing"
)

func TestFiveFindingsAreShownWithEachSeriousKindFirst(t *testing.T) {
	r := Result{Findings: []Finding{{Rule: "maporder", File: "a.go", Line: 1}, {Rule: "clock", Category: "random", File: "a.go", Line: 2}}}
	if doubt := r.Doubt(); doubt != "" {
		t.Errorf("harmless findings give the doubt %q", doubt)
	}
	for line := range 5 {
		r.Findings = append(r.Findings, Finding{Rule: "globals", File: "b.go", Line: line})
	}
	r.Findings = append(r.Findings, Finding{Rule: "clock", File: "c.go", Line: 1}, Finding{Rule: "clock", File: "b.go", Line: 0})
	const want = "b.go:0: c.go:1: a.go:1: a.go:2: b.go:1: and 3 more, including b.go:2, b.go:3, b.go:4"
	if got := strings.Join(strings.Fields(r.Text()), " "); !strings.HasSuffix(got, want) || !strings.Contains(r.Doubt(), "b.go:0") {
		t.Errorf("the doubt is %q, and the text is %q", r.Doubt(), got)
	}
}

func TestIDsRankAfterRandomnessAndRaiseNoDoubt(t *testing.T) {
	r := Result{Findings: []Finding{{Rule: "clock", Category: "ids", File: "a.go", Line: 1}, {Rule: "clock", Category: "random", File: "a.go", Line: 2}}}
	if got := r.Suspects(); got != "a.go:2 (clock), a.go:1 (clock)" || r.Doubt() != "" {
		t.Errorf("the suspects are %q, and the doubt is %q", got, r.Doubt())
	}
}

func TestEddyItselfIsNeverChecked(t *testing.T) {
	Start(t.Context())
	if len(started) > 0 {
		t.Errorf("the check has run: %+v", Wait())
	}
}

func TestManyLocksDoNotHideTheOrderOfAMapAmongTheSuspects(t *testing.T) {
	r := Result{Findings: []Finding{{Rule: "maporder", File: "main.go", Line: 99}}}
	for line := range 2 * shownMax {
		r.Findings = append(r.Findings, Finding{Rule: "blocking", File: "main.go", Line: line})
	}
	if got := r.Suspects(); !strings.Contains(got, "main.go:99 (maporder)") {
		t.Errorf("the suspects are %s", got)
	}
}
