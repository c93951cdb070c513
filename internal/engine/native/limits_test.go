//go:build linux && check

package native

import (
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
)

var loadDemanding = sync.OnceValues(func() (*Program, error) { return Build{}.Load("testdata/demanding", cacheDir()) })

func runDemand(t *testing.T, o testbench.Options, demand string) testbench.Outcome {
	t.Helper()
	p, err := loadDemanding()
	if err != nil {
		t.Fatal(err)
	}
	out := run(o, p, demand)
	if out.Err != nil || len(out.Results.Problems) > 0 {
		t.Errorf("%s: error %v, problems %+v", demand, out.Err, out.Results.Problems)
	}
	return out
}

func wantValidDemand(t *testing.T, demand string, repeats bool) {
	t.Helper()
	out := runDemand(t, options("echo"), demand)
	warnings := strings.Join(out.Meta.Warnings, " ")
	if out.Results.Valid != checker.Valid || strings.Contains(warnings, mayNotRepeat) == repeats {
		t.Errorf("%s: verdict %v (%s), warnings %q", demand, out.Results.Valid, out.Results.Unjudged, warnings)
	}
}

func wantLimit(t *testing.T, o testbench.Options, demand, pattern string) {
	t.Helper()
	out := runDemand(t, o, demand)
	named := regexp.MustCompile("n0 reached the simulator's limit of " + pattern).MatchString(out.Results.Unjudged)
	if out.Results.Valid != checker.Unknown || out.ExitStatus() != 1 || !named {
		t.Errorf("%s: verdict %v (%s), status %d", demand, out.Results.Valid, out.Results.Unjudged, out.ExitStatus())
	}
}

func TestWastefulProgramsAreValid(t *testing.T) {
	testscale.CheckOnly(t)
	for _, demand := range []string{"select", "yield", "take turns", "allocate", "allocate until", "retry"} {
		wantValidDemand(t, demand, true)
	}
}

func TestLoopThatYieldsForEverIsSlowedWithAWarning(t *testing.T) {
	testscale.CheckOnly(t)
	o := options("echo")
	o.TimeLimit = 10 * time.Second
	for demand, slowed := range map[string]bool{"count polls": true, "select": false} {
		out := runDemand(t, o, demand)
		warned := strings.Contains(strings.Join(out.Meta.Warnings, " "), warnings["polled"])
		if out.Results.Valid != checker.Valid || warned != slowed {
			t.Errorf("%s: verdict %v, warnings %q", demand, out.Results.Valid, out.Meta.Warnings)
		}
	}
}

func TestExitCountsUnlessTheSimulatorCausedIt(t *testing.T) {
	wantLimit(t, options("echo"), "subprocess", "supported system calls; it needs another program .*permission denied")
	p, _ := loadDemanding()
	problems := run(options("echo"), p, "subprocess and bug").Results.Problems
	if len(problems) != 1 || problems[0].Kind != checker.Exit {
		t.Errorf("problems %+v, want an exit", problems)
	}
}

func TestEndlessLoopGivesAnUnknownVerdict(t *testing.T) {
	testscale.CheckOnly(t) // Reaching the limit takes seconds of CPU time.
	o := options("echo")
	wantLimit(t, o, "spin", `50 time slices .*, at main.go:\d+; the last message that it read: {`)
	o.Rate, o.Concurrency = 500, "1000" // Input must not hide the loop.
	wantLimit(t, o, "background", `50 time slices .*, at main.go:\d+`)
}

func TestMaxWorkRaisesTheLimitOnWrites(t *testing.T) {
	o := options("echo")
	o.MaxWork = 2
	wantLimit(t, o, "print", "2000000 writes")
}

func TestThreadsAndUsageOfTheMachineAreHidden(t *testing.T) {
	wantValidDemand(t, "threads", true)
	wantValidDemand(t, "usage", true)
}

func TestRunThatDependsOnTheMachineSaysSo(t *testing.T) {
	wantValidDemand(t, "urandom", false)
	wantValidDemand(t, "profile", false)
}

func TestPreemptionInALibraryIsReported(t *testing.T) {
	testscale.CheckOnly(t)
	wantValidDemand(t, "library", false)
}
