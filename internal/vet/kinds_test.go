package vet

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestEveryRuleAndCategoryOfEddyvetHasAKind(t *testing.T) {
	declaration := regexp.MustCompile(`(?:Analyzer\{\s*Name:|Category:|Category =) +"(\w+)"`)
	reportsNothing := map[string]bool{"program": true, "memory": true}
	count := 0
	for _, path := range toolFiles("../../cmd/eddyvet") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range declaration.FindAllStringSubmatch(string(text), -1) {
			count++
			if name := match[1]; (Finding{Rule: name}).rank() < 0 && !reportsNothing[name] {
				t.Errorf("%s declares %s, which is missing from the table of kinds", path, name)
			}
		}
	}
	if count < len(kinds) {
		t.Errorf("found only %d declarations: the search is broken", count)
	}
}

func TestAnUnknownKindPutsTheVerdictInDoubt(t *testing.T) {
	r := Result{Findings: []Finding{{Rule: "future", File: "a.go", Line: 1}}}
	if doubt := r.Doubt(); !strings.Contains(doubt, "a.go:1") {
		t.Errorf("the doubt is %q", doubt)
	}
}
