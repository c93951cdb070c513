package exits

import (
	"reflect"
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
		{Node: "n4", At: 10, Vague: true, Suspected: true},
		{Node: "n1", At: 20},
		{Node: "n3", At: 30, Vague: true},
		{Node: "n2", At: 40},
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
