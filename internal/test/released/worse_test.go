//go:build check

package released

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/workload/checker"
)

var (
	oldFlag = flag.String("old", "", "a commit, or the absolute path of an eddy program, to compare with (default: the last release)")
	newFlag = flag.String("new", "", "a commit, or the absolute path of an eddy program, to compare (default: this source)")
	runs    = flag.Uint64("runs", 0, "number of settings to draw for each strategy, or of faults for each other program")
)

// Two programs make different random choices, such as that of a leader, so one seed proves little. A metric has got
// worse if it is clearly worse with the first seed and with seedsWorse of seedsMax seeds, and clearly better with none.
const seedsWorse, seedsMax = 6, 8

// regression is a metric that has got worse, with its values for the seeds from 1 on.
type regression struct {
	metric
	before, after []float64
	worse         int // number of seeds with which it is clearly worse
}

func (r *regression) String() string {
	return fmt.Sprintf("%s: %.5g before, %.5g now", r.name, r.before, r.after)
}

// regressions runs as many seeds as it takes to decide which metrics have got worse.
func regressions(run func(seed uint64) (before, after *outcome)) (found []*regression) {
	var suspects []*regression
	for _, m := range metrics {
		suspects = append(suspects, &regression{metric: m})
	}
	for seed := 1; len(suspects) > 0; seed++ {
		before, after := run(uint64(seed))
		var undecided []*regression
		for _, r := range suspects {
			r.before, r.after = append(r.before, r.of(before, after)), append(r.after, r.of(after, before))
			if r.isWorse(after, before) {
				r.worse++
			}
			switch {
			case r.worse == seedsWorse:
				found = append(found, r)
			case r.worse > 0 && r.worse+seedsMax-seed >= seedsWorse && !r.isWorse(before, after):
				undecided = append(undecided, r)
			}
		}
		suspects = undecided
	}
	return found
}

// comparePrograms returns the regressions of a setting between two eddy programs.
func comparePrograms(t *testing.T, older, newer string, s setting) []*regression {
	return regressions(func(seed uint64) (before, after *outcome) {
		before, after = simulate(t, older, s, seed), simulate(t, newer, s, seed)
		t.Logf("seed %d: %v with %d of %d successes before, %v with %d of %d now", seed,
			before.Valid, len(before.latencies), before.operations, after.Valid, len(after.latencies), after.operations)
		return before, after
	})
}

// program returns the eddy program that the value of -old or -new names.
func program(t *testing.T, name string) string {
	if name == "" {
		return today(t)
	}
	if info, err := os.Stat(name); err == nil && !info.IsDir() {
		return absolute(t, name)
	}
	if slices.ContainsFunc(releases(t), func(r release) bool { return r.commit == name }) {
		return release{commit: name}.eddy(t)
	}
	// Programs are cached by the name of their commit, so a name such as HEAD has to be resolved.
	commit, err := exec.Command("git", "rev-parse", "--verify", "--end-of-options", name+"^{commit}").Output()
	if err != nil {
		t.Fatalf("%q is neither a commit nor the absolute path of a program", name)
	}
	return release{commit: strings.TrimSpace(string(commit))}.eddy(t)
}

func TestNothingIsWorseThanInTheLastRelease(t *testing.T) {
	testscale.WideOnly(t)
	release, older, newer := versions(t)
	compare := func(name string, s setting) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			t.Log(s.command(1))
			for _, r := range comparePrograms(t, older, newer, s) {
				if reason := acceptance(accepted, release, r.name, s); reason != "" {
					t.Logf("accepted: %v: %s", r, reason)
				} else {
					t.Errorf("worse: %v", r)
				}
			}
		})
	}
	for i, s := range knownSettings {
		compare(fmt.Sprint("known/", i), s)
	}
	services := run(t, ".", older, "serve", "--help")
	for _, v := range variants(t) {
		if !strings.Contains(services, v.service) || !strings.Contains(run(t, ".", older, "serve", v.service, "--help"), v.strategy) {
			t.Logf("%v is new, so it is not compared", v)
			continue
		}
		for i := range cmp.Or(*runs, testscale.Size(1, 1, 2, 40)) {
			number := testscale.Offset() + i
			compare(fmt.Sprintf("%v/%d", v, number), v.draw(number))
		}
	}
}

// In ea880980, a Raft node that was cut off left requests unanswered.
func TestComparisonFindsAKnownRegression(t *testing.T) {
	testscale.DeepOnly(t) // It builds another release.
	good, bad := program(t, "ec92a69c"), program(t, "ea880980")
	for _, s := range knownSettings[:2] {
		found := comparePrograms(t, good, bad, s)
		if !slices.ContainsFunc(found, func(r *regression) bool { return r.name == unanswered }) {
			t.Errorf("%s: found only %v", s.command(1), found)
		}
		if found := comparePrograms(t, bad, bad, s); found != nil {
			t.Errorf("%s: a release differs from itself: %v", s.command(1), found)
		}
	}
}

// A metric that reads a renamed field or error would be zero, and so never get worse.
func TestComparisonMeasuresEveryMetric(t *testing.T) {
	eddy := today(t)
	healthy := setting{variant{service: "kafka", strategy: "owner"}, 3, 2, 20, 0, "constant", "", ""}
	slow, paused, single := healthy, healthy, healthy
	slow.latencyMs, paused.actions, single.nodes = 300, "2s pause n0; 20s resume n0", 1
	fresh := setting{variant{service: "broadcast", strategy: "flood"}, 3, 2, 20, 0, "constant", "", ""}
	stale, lost := fresh, fresh
	stale.latencyMs, lost.actions = 300, "2s reboot n0,n1,n2"
	agreeing := setting{variant{service: "txn-rw-register"}, 3, 2, 20, 0, "constant", "", ""}
	diverging := agreeing
	diverging.strategy = "local"

	unchanged := slices.Clone(metrics)
	for _, pair := range [][2]setting{
		{healthy, slow}, {healthy, paused}, {single, healthy}, {fresh, stale}, {fresh, lost}, {agreeing, diverging},
	} {
		before, after := simulate(t, eddy, pair[0], 1), simulate(t, eddy, pair[1], 1)
		unchanged = slices.DeleteFunc(unchanged, func(m metric) bool { return m.isWorse(after, before) })
	}
	for _, m := range unchanged {
		t.Errorf("no pair of settings differs in the metric %q", m.name)
	}
}

func TestComparisonCountsOnlyDifferencesThatRepeat(t *testing.T) {
	// Each character is a seed with which the new program is worse (-), equal (=) or better (+).
	verdicts := map[byte]checker.Verdict{'-': checker.Invalid, '=': checker.Unknown, '+': checker.Valid}
	for seeds, want := range map[string]int{"------": 1, "-=--=---": 1, "=": 0, "+": 0, "-=-==": 0, "-----+": 0} {
		used := 0
		found := regressions(func(seed uint64) (before, after *outcome) {
			used++
			return &outcome{Valid: checker.Unknown}, &outcome{Valid: verdicts[seeds[seed-1]]}
		})
		if len(found) != want || used != len(seeds) {
			t.Errorf("%s: found %v with %d seeds", seeds, found, used)
		}
	}
}

func TestComparisonPrefersSlowSuccessesToFailures(t *testing.T) {
	failing := &outcome{operations: 3, latencies: []time.Duration{time.Millisecond}}
	slow := &outcome{operations: 3, latencies: []time.Duration{time.Millisecond, time.Second, time.Second}}
	if found := regressions(func(uint64) (before, after *outcome) { return failing, slow }); found != nil {
		t.Errorf("found %v", found)
	}
}

func TestComparisonAcceptsOnlyTheListedDifference(t *testing.T) {
	list := []difference{{"a", unanswered, func(s setting) bool { return s.nodes == 1 }, "reason"}}
	one, two := setting{nodes: 1}, setting{nodes: 2}
	got := []string{
		acceptance(list, "a", unanswered, one),
		acceptance(list, "b", unanswered, one), acceptance(list, "a", verdict, one), acceptance(list, "a", unanswered, two),
	}
	if !slices.Equal(got, []string{"reason", "", "", ""}) {
		t.Errorf("the reasons are %q", got)
	}
}
