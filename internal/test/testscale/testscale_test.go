package testscale_test

import (
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

func TestSeedsRejectsSizesThatDecrease(t *testing.T) {
	for _, c := range []struct {
		short, usual, check uint64
		valid               bool
	}{{1, 2, 3, true}, {2, 2, 2, true}, {10, 2, 100, false}, {1, 5, 4, false}} {
		func() {
			defer func() {
				if failure := recover(); (failure == nil) != c.valid {
					t.Errorf("%+v: the panic is %v", c, failure)
				}
			}()
			testscale.Seeds(c.short, c.usual, c.check)
		}()
	}
}

func TestSweepFollowsTheLevelAndTheOffset(t *testing.T) {
	t.Setenv("EDDY_SEED_OFFSET", "10")
	for level, want := range map[string][]uint64{"": {10, 11}, "1": {10, 11, 12}, "deep": {10, 11, 12, 13}} {
		t.Setenv("EDDY_CHECK", level)
		if testing.Short() {
			want = want[:1]
		}
		if got := slices.Collect(testscale.Sweep(1, 2, 3, 4)); !slices.Equal(got, want) {
			t.Errorf("EDDY_CHECK=%s: the seeds are %d, want %d", level, got, want)
		}
	}
}

func TestEachCaseRunsInEitherTheGateOrWide(t *testing.T) {
	for level, want := range map[string]string{"": "gate", "1": "gate", "wide": "wide", "deep": "gate wide"} {
		t.Setenv("EDDY_CHECK", level)
		var ran []string
		for _, set := range []string{"gate", "wide"} {
			probe := &skipper{TB: t}
			wideUnless := testscale.WideUnless // A direct call would make .ci/run wide run this test.
			wideUnless(probe, set == "gate")
			if !probe.skipped {
				ran = append(ran, set)
			}
		}

		if testing.Short() {
			want = strings.TrimSpace(strings.TrimSuffix(want, "wide"))
		}
		if got := strings.Join(ran, " "); got != want {
			t.Errorf("EDDY_CHECK=%s runs the cases of %q, want %q", level, got, want)
		}
	}
}

// skipper notes that a test would be skipped.
type skipper struct {
	testing.TB
	skipped bool
}

func (s *skipper) Skip(...any) { s.skipped = true }
