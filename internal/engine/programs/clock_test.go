//go:build check

package programs

import (
	"reflect"
	"testing"
	"time"

	"eddy/internal/findings/goroutines"
	"eddy/testbench"
)

const clockDir = "testdata/clock"

func clockOptions(pauses string) testbench.Options {
	o := options("unique-ids", 1)
	o.TimeLimit = time.Second
	o.Pauses = pauses
	return o
}

func wantClockChecksToPass(t *testing.T, p Programs, o testbench.Options, check string) testbench.Outcome {
	t.Helper()
	out, failure := run(p, o, check)
	if failure != "" {
		t.Errorf("%s with --pauses %s: %s: %v", check, o.Pauses, failure, out.Results.Problems)
	}
	if replies := out.Results.Stats.OKCount; replies < 50 {
		t.Errorf("%s with --pauses %s: %d replies, want at least 50", check, o.Pauses, replies)
	}
	return out
}

func TestReadingsOfTheClockIncreaseAndWaitsAreNotShort(t *testing.T) {
	onBothEngines(t, clockDir, func(t *testing.T, p Programs) {
		for _, check := range []string{"readings", "waits", "busy"} {
			wantClockChecksToPass(t, p, clockOptions(goroutines.PausesNever), check)
			wantClockChecksToPass(t, p, clockOptions(goroutines.PausesOften), check)
		}
	})
}

// A program that acts on a tick only if the interval has passed would otherwise skip every other tick.
func TestTicksAreAnIntervalApartWithoutPauses(t *testing.T) {
	onBothEngines(t, clockDir, func(t *testing.T, p Programs) {
		wantClockChecksToPass(t, p, clockOptions(goroutines.PausesNever), "ticks")
	})
}

func TestSeedDeterminesTheReadingsOfTheClock(t *testing.T) {
	onBothEngines(t, clockDir, func(t *testing.T, p Programs) {
		o := clockOptions(goroutines.PausesNever)
		o.NodeCount = 3
		o.TimeLimit = 3 * time.Second
		o.Nemesis = []string{"kill", "skew", "pause"}
		o.NemesisInterval = 500 * time.Millisecond

		first := wantClockChecksToPass(t, p, o, "readings")
		second := wantClockChecksToPass(t, p, o, "readings")
		if !reflect.DeepEqual(first.History, second.History) {
			t.Error("the same seed gives other IDs")
		}
	})
}
