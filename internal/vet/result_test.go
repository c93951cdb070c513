package vet

import (
	"fmt"
	"strings"
	"testing"
)

// flatText returns the text of a result on one line.
func flatText(findings ...Finding) string {
	return strings.Join(strings.Fields(Result{Findings: findings}.Text()), " ")
}

func TestFindingsWithTheSameRemedyArePrintedOnce(t *testing.T) {
	findings := []Finding{
		{Rule: "clock", File: "a.go", Line: 1, Message: "time.Now reads it, in f: use Context.Now (clock)"},
		{Rule: "clock", File: "a.go", Line: 2, Message: "time.After uses it, in f: use Context.After (clock)"},
		{Rule: "clock", File: "a.go", Line: 3, Message: "time.Since reads it, in g at b.go:9: use Context.Now (clock)"},
	}
	var positions []string
	for line := range 40 {
		f := Finding{Rule: "globals", File: "b.go", Line: line, Message: fmt.Sprint("v", line, ": move it (globals)")}
		findings = append(findings, f)
		positions = append(positions, f.Position())
	}

	want := "b.go:0: v0: move it (globals). Likewise " + strings.Join(positions[1:], ", ") +
		" a.go:1: time.Now reads it, in f: use Context.Now (clock). Likewise a.go:3" +
		" a.go:2: time.After uses it, in f: use Context.After (clock) This can"
	if got := flatText(findings...); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
	if shared := (Result{Findings: findings}).SharedVariable(); shared != "b.go:0" {
		t.Errorf("the shared variable is at %q, want b.go:0", shared)
	}
	if doubt := (Result{Findings: findings[:3]}).Doubt(); !strings.Contains(doubt, "a.go:1") {
		t.Errorf("the doubt is %q, want a.go:1 in it", doubt)
	}
}

func TestOnlyHarmlessFindingsAreLeftOut(t *testing.T) {
	var findings []Finding
	for line := range shownMax + 2 {
		findings = append(findings,
			Finding{Rule: "maporder", File: "a.go", Line: line, Message: fmt.Sprint("harmless: remedy ", line)},
			Finding{Rule: "clock", File: "b.go", Line: line, Message: fmt.Sprint("serious: remedy ", line)})
	}

	got := flatText(findings...)
	if strings.Count(got, "serious") != shownMax+2 || !strings.Contains(got, "a.go:0: harmless") {
		t.Errorf("a serious finding, or the first of its kind, is missing: %s", got)
	}
	if want := fmt.Sprintf("and %d more", shownMax+1); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}

func TestADoubtGivesTheReasonsOfItsFindings(t *testing.T) {
	for names, want := range map[string]string{
		"globals":           "the nodes share one process.",
		"service":           "the nodes share one process.",
		"clock":             "time does not follow the wall clock.",
		"lock locals":       "nothing runs in parallel.",
		"lock random clock": "time does not follow the wall clock, and nothing runs in parallel.",
		"maporder random":   "",
	} {
		var findings []Finding
		for line, name := range strings.Fields(names) {
			findings = append(findings, Finding{Category: name, File: "a.go", Line: line})
		}
		if _, got, _ := strings.Cut(flatText(findings...), "because in the simulator "); got != want {
			t.Errorf("%s: the reason is %q, want %q", names, got, want)
		}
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

func TestFindingsAboutReproducibilityShareTheLastSentence(t *testing.T) {
	r := Result{Findings: []Finding{
		{Rule: "maporder", File: "a.go", Line: 1, Message: "an order: sort"},
		{Rule: "random", File: "a.go", Line: 2, Message: "a number: use Rand"},
		{Rule: "methods", File: "a.go", Line: 3, Message: "a copy: use a pointer"},
	}}
	const want = "a.go:3: a copy: use a pointer.\n" +
		"a.go:1 (maporder) and 1 more can make runs irreproducible; see sim --strict-actors."
	if got := strings.Join(r.Sentences(), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
