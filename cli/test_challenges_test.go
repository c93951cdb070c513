package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/cli/service"
	"eddy/internal/base/setting"
	"eddy/internal/cli/glomers"
	"eddy/internal/cli/program"
	"eddy/internal/cli/testcmd"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/inputs"
)

// standIn installs a stand-in for Maelstrom that produces a recorded run. It returns a store directory, in whose runs
// the stand-in saves its command line.
func standIn(t *testing.T) (store string) {
	t.Helper()
	t.Setenv(maelstrom.Variable, inputs.Declare("../internal/engine/maelstrom/testdata/maelstrom"))
	t.Setenv("RECORDING", inputs.Declare("../internal/test/workloadtest/testdata/recordings/broadcast/valid-partition"))
	return t.TempDir()
}

// calledWith returns the command line of the latest Maelstrom run in the store.
func calledWith(t *testing.T, store string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(store, "latest", maelstrom.OutputFile))
	if err != nil {
		t.Fatal(err)
	}
	line, _, _ := strings.Cut(string(text), "\n")
	return line
}

func TestAChallengeUnderMaelstromTakesItsStrategy(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	for number, strategy := range map[string]string{
		"3c": "serve broadcast --strategy paced",
		"3d": "serve broadcast --strategy paced --interval 150ms",
		"3e": "serve broadcast --strategy paced --interval 1s",
	} {
		store := standIn(t)
		cmd := testcmd.Command(eddy)
		cmd.SetArgs([]string{"--challenge", number, "--store", store, "--quiet"})
		_ = cmd.Execute() // The recorded run need not meet the targets.
		if line := calledWith(t, store); !strings.HasSuffix(line, strategy) {
			t.Errorf("eddy test --challenge %s called Maelstrom so: %s, want it to end in %s", number, line, strategy)
		}
		store = standIn(t)
		cmd = glomers.Command(eddy)
		cmd.SetArgs([]string{"--engine", "maelstrom", "--only", number, "--store", store, "--quiet"})
		_ = cmd.Execute()
		if line := calledWith(t, store); !strings.HasSuffix(line, strategy) {
			t.Errorf("eddy glomers --only %s called Maelstrom so: %s, want it to end in %s", number, line, strategy)
		}
	}
}

func TestAFlagThatDoesNotFitTheStrategyOfAChallengeNamesTheChallenge(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"--topology tree:2": "--strategy paced cannot be used with --topology tree:2: pacing needs a star or clusters. " +
			"Challenge 3d sets the strategy: override it with --strategy",
		"--ack non": "--ack non: unknown value; did you mean none? The choices are none, each, cumulative",
	} {
		cmd := testcmd.Command(eddy)
		cmd.SetArgs(append([]string{"--challenge", "3d", "--store", t.TempDir(), "--quiet", "--"}, strings.Fields(given)...))
		if err := cmd.Execute(); err == nil || setting.Flags(err).Error() != want {
			t.Errorf("%s: %v, want %s", given, err, want)
		}
	}
}

func TestGivenFlagsOverrideThoseOfAChallengeAndAGivenStrategyReplacesThem(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	for given, want := range map[string]string{
		"--strategy flood":                "--strategy flood",
		"--ack each --strategy=flood":     "--ack each --strategy=flood",
		"--mailbox 99":                    "--strategy paced --interval 150ms --mailbox 99",
		"--latency-target 1s --retry 10s": "--strategy paced --latency-target 1s --retry 10s",
		"--interval=300ms":                "--strategy paced --interval=300ms",
	} {
		store := standIn(t)
		cmd := testcmd.Command(eddy)
		cmd.SetArgs(append([]string{"--challenge", "3d", "--store", store, "--quiet", "--"}, strings.Fields(given)...))
		_ = cmd.Execute()
		if line := calledWith(t, store); !strings.HasSuffix(line, "serve broadcast "+want) {
			t.Errorf("with %s Maelstrom was called so: %s", given, line)
		}
	}
}

func TestAnyGivenFlagReplacesADefaultStrategy(t *testing.T) {
	t.Parallel()
	c, err := eddy.Challenge("3c")
	if err != nil {
		t.Fatal(err)
	}
	if strategy := strings.Join(c.StrategyOn(false, "--topology", "tree:2"), " "); strategy != "--topology tree:2" {
		t.Errorf("3c with a topology that paced rejects: %s", strategy)
	}
}

func TestEddysChallengesHaveOneStrategyOnEveryEngine(t *testing.T) {
	t.Parallel()
	for _, c := range eddy.Challenges {
		if simulated, onProcesses := c.StrategyOn(false), c.StrategyOn(true); !slices.Equal(simulated, onProcesses) {
			t.Errorf("challenge %s has %q in the simulator, and %q on processes", c.Number, simulated, onProcesses)
		}
	}
}

func TestAServiceMayHaveAnotherStrategyForProcesses(t *testing.T) {
	t.Parallel()
	c := program.Challenge{Best: service.Strategy{
		Flags:     []string{"--fanout", "2", "--interval", "1s"},
		Processes: []string{"--interval=500ms", "--fanout", "3"},
		Timing:    []string{"interval", "deadline"},
	}}
	for _, test := range []struct {
		processes   bool
		given, want string
	}{
		{false, "", "--fanout 2 --interval 1s"},
		{true, "", "--interval=500ms --fanout 3"},
		{false, "--deadline 2s", "--fanout 2 --deadline 2s"},
		{true, "--deadline=2s", "--fanout 3 --deadline=2s"},
	} {
		got := strings.Join(c.StrategyOn(test.processes, strings.Fields(test.given)...), " ")
		if got != test.want {
			t.Errorf("processes %v, given %q: got %q, want %q", test.processes, test.given, got, test.want)
		}
	}
}

func TestARowsStrategyOrTimingReplacesTheTimingOfAChallenge(t *testing.T) {
	t.Parallel()
	const bench = "bench --challenge 3d --node-count 3 --time-limit 3 --seeds 1 --quiet"
	for row, want := range map[string]string{
		"--vary=latency-target=2s":  "-- --strategy paced --latency-target=2s",
		"--vary=interval=1s":        "-- --strategy paced --interval=1s",
		"--vary=strategy=flood":     "-- --strategy=flood",
		"--config=--strategy=batch": "-- --strategy=batch",
		"--vary=mailbox=16":         "-- --strategy paced --interval 150ms --mailbox=16",
	} {
		output := eddytest.Output(t, bench, row)
		if !strings.Contains(output, want+"\n") {
			t.Errorf("%s: want a command that ends with %q:\n%s", row, want, output)
		}

		isShown := strings.Contains(output, "interval=150ms")
		if applies := strings.Contains(want, "--interval 150ms"); isShown != applies {
			t.Errorf("%s: the challenge's interval is shown: %v, want %v:\n%s", row, isShown, applies, output)
		}
	}
}
