package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/gossip"
	"eddy/internal/cli/command"
	"eddy/internal/explain/again"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/traceview/timeline"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
)

// brokenWays lists retransmission bugs, each with the cause to which a lost value must be attributed.
var brokenWays = []struct {
	name   string
	config gossip.Config
	kind   timeline.Kind
}{
	{"sends nothing again", gossip.Config{Bug: gossip.SkipRetries}, timeline.NotRepeated},
	{"gives up after one retry", gossip.Config{Bug: gossip.GivesUp}, timeline.GaveUp},
	{"takes what is sent for acknowledged", gossip.Config{Bug: gossip.TrustsTheNetwork}, timeline.AssumedAcked},
	{"acknowledges over gaps", gossip.Config{Bug: gossip.AcksOverGaps}, timeline.WronglyAcked},
	{"leaves the first value out when it sends again", gossip.Config{Bug: gossip.SkipsTheFirst}, timeline.SkippedByRetry},
}

func faultyOptions(seed uint64) testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Seed = "broadcast", 5, 20, 10*time.Second, seed
	o.LatencyMs, o.Nemesis, o.NemesisInterval = 50, []string{"partition", "loss"}, 2*time.Second
	o.NoActorChecks = true // An invariant would stop the run before a value is lost.
	return o
}

func TestEveryKindOfLostValueIsNamedRightly(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	seeds := testscale.Size(0, 1, 2, 6)
	for _, way := range brokenWays {
		for _, topology := range testscale.Cases([]string{"star", "line"}, 1) {
			t.Run(way.name+", "+topology, func(t *testing.T) {
				found := 0
				for seed := range seeds {
					found += checkCauses(t, faultyOptions(seed), way.config, topology, way.kind)
				}
				if found < int(seeds)/2 {
					t.Errorf("only %d lost values in %d seeds: the fault hardly shows", found, seeds)
				}
			})
		}
	}
}

// checkCauses executes a run and checks the explanation of every lost value that it reports, for the first and the last
// node that are missing the value.
func checkCauses(t *testing.T, o testbench.Options, config gossip.Config, topology string, want timeline.Kind) (found int) {
	t.Helper()
	s := eddytest.Simulation(t, o, "")
	config.Topology = topology
	s.Actors.Service = gossip.Broadcast(config)
	out := s.Run()
	if !again.Failed(&out) {
		return 0
	}
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull}
	run, err := trace.Open(s.Record(t.TempDir(), nil).Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range out.Results.Witnesses[:min(len(out.Results.Witnesses), 4)] {
		d, err := timeline.TraceValue(model.Of(run), string(w.Value))
		if err != nil {
			t.Fatal(err)
		}
		without := d.Without()
		for _, node := range slices.Compact([]string{without[0], without[len(without)-1]}) {
			c, err := timeline.Explain(d, node)
			if err != nil {
				t.Fatal(err)
			}
			found++
			if c.Kind != want {
				t.Errorf("seed %d: value %s on %s: %q, not %q: %s", o.Seed, w.Value, node, c.Kind, want, c.Text)
			}
		}
	}
	return found
}

func TestFailedRunEndsByNamingWhatWentWrongFirst(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, faultyOptions(1), "")
	s.Actors.Service = gossip.Broadcast(gossip.Config{Bug: gossip.SkipRetries})
	out := s.Run()
	command.ExplainRun(s, &out)
	w := firstLost(out.Results)
	if w == nil {
		t.Fatal("nothing is lost")
	}
	for _, part := range []string{fmt.Sprintf("The value %s, acknowledged by n", w.Value), "never reached n", "sent it to n", "never retransmitted it to n"} {
		if !strings.Contains(out.Meta.Cause, part) {
			t.Errorf("no %q in %q", part, out.Meta.Cause)
		}
	}
	if len(out.Meta.Commands) != 2 || !strings.HasSuffix(out.Meta.Commands[0], "--trace full") || out.Meta.Commands[1] != fmt.Sprintf("eddy trace --follow %s", w.Value) {
		t.Errorf("the commands are %q", out.Meta.Commands)
	}
}

func TestFilesOfAFailedRunCanBeFollowedThoughItWasNotTraced(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, faultyOptions(1), "--bug gives-up")
	out := s.Record(t.TempDir(), nil)
	before, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	command.ExplainRun(s, &out)
	w := firstLost(out.Results)
	run, err := trace.Open(out.Meta.Dir)
	if w == nil || err != nil {
		t.Fatalf("lost first: %v, %v", w, err)
	}
	story, err := timeline.Follow(model.Of(run), string(w.Value))
	if err != nil || len(story.Steps) == 0 || len(story.Missing) == 0 {
		t.Errorf("%d steps, missing on %d nodes, %v", len(story.Steps), len(story.Missing), err)
	}
	after, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.HistoryFile))
	if err != nil || !bytes.Equal(before, after) {
		t.Errorf("the history has changed, %v", err)
	}
	if entries, err := os.ReadDir(out.Meta.Dir); err != nil || len(entries) != 6 {
		t.Errorf("the directory has %v, %v", entries, err)
	}
	if len(out.Meta.Commands) != 1 {
		t.Errorf("the commands are %q", out.Meta.Commands)
	}
}

func TestValidRunIsNotExplained(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, faultyOptions(1), "")
	out := s.Run()
	command.ExplainRun(s, &out)
	if out.ExitStatus() != 0 || out.Meta.Cause != "" || out.Meta.Commands != nil {
		t.Errorf("status %d, %q, %q", out.ExitStatus(), out.Meta.Cause, out.Meta.Commands)
	}
}

// firstLost returns the witness of the lost value that was acknowledged first.
func firstLost(r checker.Results) *checker.Witness {
	var first *checker.Witness
	for i := range r.Witnesses {
		if w := &r.Witnesses[i]; w.Kind == checker.Lost && (first == nil || w.Known.Time < first.Known.Time) {
			first = w
		}
	}
	return first
}

func TestSeedReplacesTheOneInTheArguments(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"test broadcast":                            "test broadcast --seed 7",
		"test --seed 5 broadcast -- --seed 1":       "test broadcast --seed 7 -- --seed 1",
		"test broadcast --seed=5 -- --strategy x":   "test broadcast --seed 7 -- --strategy x",
		"test broadcast --test-count 3 --rate 5 --": "test broadcast --test-count 3 --rate 5 --seed 7 --",
	} {
		if got := strings.Join(command.WithSeed(strings.Fields(given), 7), " "); got != want {
			t.Errorf("%s: %s, want %s", given, got, want)
		}
	}
}
