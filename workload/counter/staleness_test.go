package counter

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// maxStaleness returns the maximum staleness in milliseconds, or -1 if none was measured.
func maxStaleness(t *testing.T, h history.History) int64 {
	t.Helper()
	w := PN()
	r, err := w.Check(h, checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Staleness() == nil {
		return -1
	}
	return r.Staleness().MaxMs
}

// Each operation takes 1 ms, and the next one begins 1 ms later.
func TestStalenessIsTheAgeOfTheOldestAddThatAReadMustHaveMissed(t *testing.T) {
	for lines, want := range map[string]int64{
		"0 ok add 1, 0 ok add 2, 1 ok read 3":    0,
		"0 ok add 1, 0 ok add 2, 1 ok read 1":    1,
		"0 ok add 1, 0 ok add 2, 1 ok read 0":    3,
		"0 ok add -1, 0 ok add -2, 1 ok read 0":  3,
		"0 ok add 2, 0 ok add -1, 1 ok read 2":   1,
		"0 ok add 2, 0 ok add -1, 1 ok read -1":  3,
		"0 ok add 2, 0 ok add -2, 1 ok read 0":   0,
		"0 info add 1, 1 ok read 0, 1 ok read 1": 0,
		"0 ok add 2, 2 open add -2, 1 ok read 0": 0,
		"0 ok add 2, 2 fail add -2, 1 ok read 0": 3,
		"0 ok add 2, 1 ok read 0, 0 ok add -2":   1,
		"0 ok add 1, 1 ok read 0!":               -1,
		"0 ok add 1, 1 ok read 7":                -1,
		"0 ok add 9999999999, 1 ok read 0":       -1,
	} {
		if got := maxStaleness(t, counted(t, strings.Split(lines, ", ")...)); got != want {
			t.Errorf("%s: the staleness is %d, want %d", lines, got, want)
		}
	}
}

// Concurrent clients use a counter whose adds take effect at most delay milliseconds after their invocation.
func TestStalenessApproachesTheDelayButNeverExceedsIt(t *testing.T) {
	for _, delay := range []int{0, 50, 200} {
		rng := rand.New(rand.NewPCG(1, uint64(delay)))
		var h history.History
		sum, due, open := 0, map[int]int{}, map[int]history.Op{}
		for now := range 5000 {
			process := rng.IntN(3)
			op, completes := open[process]
			if completes {
				op.Type = history.OK
				delete(open, process)
			} else {
				op = history.Op{Type: history.Invoke, Process: process, F: "read", Value: []byte(strconv.Itoa(sum))}
				if delta := rng.IntN(10) - 5; rng.IntN(2) == 0 {
					op.F, op.Value = "add", []byte(strconv.Itoa(delta))
					due[now+rng.IntN(delay+1)] += delta
				}
				open[process] = op
			}
			op.Index, op.Time = now, time.Duration(now)*time.Millisecond
			h, sum = append(h, op), sum+due[now]
		}
		if got := int(maxStaleness(t, h)); got > delay || got < delay/2 {
			t.Errorf("with a delay of up to %d ms, the staleness is %d ms", delay, got)
		}
	}
}
