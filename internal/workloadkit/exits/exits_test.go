package exits

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"eddy/workload/checker"
)

func TestListHasEachNodeWithItsBestTimeAndStartsWithTheEarliest(t *testing.T) {
	problems := []checker.Problem{
		{Node: "n0", Kind: "silence", First: 1},
		{Node: "n1", Kind: checker.Exit, First: 20, Others: []string{"n2", "n3"}, OthersFirst: []time.Duration{40}},
		{Node: "n4", Kind: checker.Exit, First: 5, AfterFirst: true, Suspected: true},
	}
	lastActive := map[string]time.Duration{"n1": 99, "n3": 30, "n4": 10}

	got := List(problems, func(node string) time.Duration { return lastActive[node] })
	want := []Exit{
		{Node: "n4", At: 10, By: 10, Vague: true, Suspected: true},
		{Node: "n1", At: 20, By: 20},
		{Node: "n3", At: 30, By: 30, Vague: true},
		{Node: "n2", At: 40, By: 40},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestNodeReceivesNothingBetweenItsExitAndItsRestart(t *testing.T) {
	tracker := NewTracker([]Exit{{Node: "n1", At: 10}, {Node: "n2", At: 20, Vague: true}})
	for _, c := range []struct {
		node         string
		at           time.Duration
		isInit, want bool
	}{
		{"n1", 10, false, true}, // In virtual time, this message may have caused the exit.
		{"n1", 11, false, false},
		{"n0", 12, false, true},
		{"n1", 13, true, true},
		{"n1", 14, false, true},
		{"n2", 20 + skewMax, false, true},
		{"n2", 21 + skewMax, false, false},
	} {
		if got := tracker.Deliver(c.node, c.at, c.isInit); got != c.want {
			t.Errorf("to %s at %d: received is %v, want %v", c.node, c.at, got, c.want)
		}
	}
}

func TestSilentNodeThatAnEarlierReleaseSuspectedHasNotExited(t *testing.T) {
	const guess = "may have exited too: it showed no sign of life after 1.000 s."
	stored := []checker.Problem{
		{Node: "n3", Kind: checker.Exit, Stderr: []string{"panic: boom"}},
		{Node: "n0", Kind: checker.Exit, Suspected: true, Text: guess},
		{Node: "n1", Kind: checker.Exit, Suspected: true, Text: guess, Stderr: []string{"panic: full"}},
		{Node: "n2", Kind: checker.Exit, Suspected: true, Text: guess, Stderr: []string{"waiting for n3"}},
	}

	upgraded, changed := Upgrade(stored)
	if !changed {
		t.Error("the stored problems are reported as unchanged")
	}
	var got []string
	for _, p := range upgraded {
		got = append(got, fmt.Sprint(p.Kind, " ", p.Node, p.Others))
	}
	if want := []string{"exit n3[]", "exit n1[]", "silence n0[n2]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	if _, changed := Upgrade(upgraded); changed {
		t.Error("the upgraded problems were changed again")
	}
}
