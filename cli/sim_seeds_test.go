package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/command"
	"eddy/internal/cli/searches"
	"eddy/internal/cli/workers"
	"eddy/internal/sweeps"
	"eddy/internal/sweeps/search"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

func TestRunsThatCouldNotBeMadeAreNotCalledInvalid(t *testing.T) {
	t.Parallel()
	couldNot, invalid := sweeps.Verdict{Status: testbench.ExitCouldNot}, sweeps.Verdict{Status: 1}
	stopped := sweeps.Verdict{Status: 1, Failure: sim.TooMuchWork}
	for _, c := range []struct {
		failures []sweeps.Verdict
		want     string
	}{
		{[]sweeps.Verdict{couldNot}, "could not run"},
		{[]sweeps.Verdict{couldNot, invalid}, "invalid"},
		{[]sweeps.Verdict{invalid}, "invalid"},
		{[]sweeps.Verdict{couldNot, stopped}, "unknown"},
		{[]sweeps.Verdict{stopped, invalid}, "invalid"},
	} {
		r := sweeps.Result{Failures: c.failures}
		if got := searches.Outcome(&r); got != c.want {
			t.Errorf("%v: %s, want %s", c.failures, got, c.want)
		}
	}
}

func TestSummaryOfASweepStatesFirstHowItEnded(t *testing.T) {
	t.Parallel()
	runs := func(valid, vacuous, failed int, interrupted bool) *sweeps.Result {
		r := &sweeps.Result{All: make([]sweeps.Verdict, valid+vacuous+failed), Valid: make([]ranking.Sample, valid), Vacuous: make([]sweeps.Verdict, vacuous), Interrupted: interrupted}
		for range failed {
			r.Failures = append(r.Failures, sweeps.Verdict{Status: 1})
		}
		return r
	}
	for _, c := range []struct {
		r    *sweeps.Result
		want string
	}{
		{runs(20, 0, 0, false), "valid, 20 of 20 seeds"},
		{runs(18, 2, 0, false), "20 seeds: 18 valid, 2 vacuous"},
		{runs(4, 0, 1, false), "invalid, 1 of 5 seeds failed (stopped at the first failure); --keep-going runs all 20"},
		{runs(17, 1, 2, false), "invalid, 2 of 20 seeds failed, 1 vacuous"},
		{runs(7, 0, 0, true), "interrupted after 7 of 20 seeds: 0 failed, 7 valid"},
		{runs(5, 1, 1, true), "interrupted after 7 of 20 seeds: 1 failed, 5 valid, 1 vacuous"},
	} {
		if got := searches.Summary(c.r, 20); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestSweepPrintsAnErrorThatItsRerunDoesNotHave(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload = "echo"
	o.Seed = 1
	o.TimeLimit = time.Second
	s := eddytest.Simulation(t, o, "")
	serve := s.Actors.Service
	var hasFailed atomic.Bool
	s.Actors.Service = func(n *node.Node) error {
		if !hasFailed.Swap(true) {
			return errors.New("the table is not loaded yet")
		}
		return serve(n)
	}

	reports, err := os.Create(filepath.Join(t.TempDir(), "report"))
	if err != nil {
		t.Fatal(err)
	}
	defer reports.Close()
	own := searches.Search{Seeds: 1, Strategy: search.Random, Remote: &workers.Sweep{}}
	own.To = command.Outputs{Reports: reports, Quiet: true, NoStore: true}
	if err := own.RunSeeds(s); err == nil {
		t.Error("the sweep has succeeded")
	}

	text := eddytest.FileText(t, reports.Name())
	eddytest.ExpectMatches(t, text, `seed 1: could not run error .*the table is not loaded yet`, `A second run .* replay `)
	eddytest.ExpectNone(t, text, `VALID|[Ss]hrink`)
}

func TestASweepThatCannotPrintWritesItsFile(t *testing.T) {
	t.Parallel()
	unwritable, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.TimeLimit = "echo", 1, time.Second
	own := searches.Search{Seeds: 2, Strategy: search.Random, Remote: &workers.Sweep{}}
	own.To.Reports, own.To.Quiet, own.To.JSON = unwritable, true, filepath.Join(t.TempDir(), "sweep.json")
	if err := own.RunSeeds(eddytest.Simulation(t, o, "")); err == nil {
		t.Error("no error")
	}
	if text, err := os.ReadFile(own.To.JSON); err != nil || !strings.Contains(string(text), `"seed": 2`) {
		t.Errorf("the file holds %s, %v", text, err)
	}
}
