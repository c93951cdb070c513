package report

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
)

// panicked returns the exit of a node whose index was out of range in the given line of its source.
func panicked(node string, at time.Duration, index, line int) checker.Problem {
	return checker.Problem{Node: node, Kind: checker.Exit, Text: "exited.", First: at, Stderr: []string{
		fmt.Sprintf("panic: index out of range [%d]", index),
		"goroutine 1 [running]:",
		"main.add()",
		fmt.Sprintf("\t/src/main.go:%d +0x1", line),
	}}
}

func TestNodesWithTheSamePanicShareTheEntryOfTheEarliest(t *testing.T) {
	silent := func(node string) checker.Problem {
		return checker.Problem{Node: node, Kind: checker.Exit, Text: "exited.", First: 5 * time.Second}
	}
	merged := panicked("n3", 3*time.Second, 9, 54)
	merged.Others = []string{"n4"}

	var got []string
	for _, p := range foldExits([]checker.Problem{
		panicked("n2", 1*time.Second, 8, 54),
		panicked("n0", 2*time.Second, 7, 54),
		panicked("n1", 2*time.Second, 7, 61),
		merged,
		silent("n5"),
		silent("n6"),
	}) {
		got = append(got, p.Node+" "+p.Text)
	}

	want := []string{
		"n2 exited. n0, n2..n4 exited in a similar way; n2 was the earliest, at 1.000 s.",
		"n1 exited.",
		"n5 exited.",
		"n6 exited.",
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("the entries are %q, want %q", got, want)
	}
}

func TestExitsWithoutAnErrorAreFoldedByTheirLastLine(t *testing.T) {
	exit := func(node, line string) checker.Problem {
		return checker.Problem{Node: node, Kind: checker.Exit, Text: "exited.", Stderr: []string{line}}
	}
	for line, want := range map[string]string{
		"gossip to n4: timeout": "n1, n2 exited in the same way",
		"gossip to n5: timeout": "n1, n2 exited in a similar way",
	} {
		folded := foldExits([]checker.Problem{exit("n1", "gossip to n4: timeout"), exit("n2", line)})
		if !strings.Contains(folded[0].Text, want) {
			t.Errorf("the first entry is %q, want it to contain %q", folded[0].Text, want)
		}
	}
}

func TestConclusionWithoutACauseHasTheFirstProblem(t *testing.T) {
	const want = "  n2 exit: exited with status 3.\n"
	r := checker.Results{
		Valid:    checker.Invalid,
		Problems: []checker.Problem{{Node: "n2", Kind: checker.Exit, Text: "exited with status 3."}},
	}
	for cause, hasProblem := range map[string]bool{"": true, "n2 exited.": false} {
		r.Cause = cause
		var text strings.Builder
		if err := Conclusion(&text, r); err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(text.String(), want); got != hasProblem {
			t.Errorf("with the cause %q, the problem is shown: %t, want %t:\n%s", cause, got, hasProblem, &text)
		}
	}
}
