package cli

import (
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestAGoalKeepsTheTargetsThatItDoesNotReplace(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ goal, want string }{
		{"messages-per-op", "messages-per-op, median < 400ms, max < 600ms, messages-per-op < 30"},
		{"median, max < 2s", "median, max < 2000ms, median < 400ms, messages-per-op < 30"},
		{"max, max > 1ms", "max, max > 1ms, median < 400ms, max < 600ms, messages-per-op < 30"},
	} {
		_, warnings, _ := eddytest.Run(t, "bench", "--challenge", "3d", "--goal", c.goal, "--node-count", "2",
			"--time-limit", "1", "--seeds", "1", "--quiet", "--config", "--strategy flood")
		if want := "use --goal '" + c.want + "'"; !strings.Contains(strings.Join(strings.Fields(warnings), " "), want) {
			t.Errorf("--goal %q with changed flags: %q is missing in\n%s", c.goal, want, warnings)
		}
	}
}

func TestTheWinnerOfAGoalMeetsTheChallenge(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	const batch = "--strategy batch --interval "
	s, _ := swept(t, "--challenge", "3d", "--goal", "messages-per-op", "--seeds", "4",
		"--config", batch+"1s", "--config", batch+"470ms", "--config", batch+"300ms")
	eddytest.ExpectMatches(t, s.Headline(), `^Use [^.]*470ms\.`, `try [^.]*300ms, the best row that is not narrow\.$`)
}

func TestSimCallsALatencyNarrow(t *testing.T) {
	t.Parallel()
	text := eddytest.Output(t, "sim --challenge 3d --seed 1 --no-store -- --strategy batch --interval 470ms")
	eddytest.ExpectMatches(t, text,
		`warning: The margin is narrow: the simulated max stable latency \(5\d\d of 600 ms\) .* broadcast: valid$`)
}

func TestSeedsAreNarrowOnlyIfAllMeetTheTarget(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	for _, c := range []struct {
		interval, want string
		warnings       int
	}{
		{"300ms", `valid, 4 of 4 seeds$`, 0},
		{"470ms", `narrow: the simulated max stable latency \(5\d\d of 600 ms in seed \d\) .* 4 of 4 seeds$`, 1},
		{"503ms", `max stable latency < 600 ms: in [1-3] of 4 seeds`, 0},
	} {
		line := "sim --challenge 3d --seed 1 --seeds 4 --no-store -- --strategy batch --interval " + c.interval
		text, _, _ := eddytest.Run(t, strings.Fields(line)...)
		eddytest.ExpectMatches(t, text, c.want)
		if n := strings.Count(text, "narrow"); n != c.warnings {
			t.Errorf("%s: got %d warnings, want %d:\n%s", c.interval, n, c.warnings, text)
		}
	}
}

func TestBothKindsOfComparisonAreWrittenAsMarkdown(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const eddy = "'my tools/eddy' bench "
	const bench = eddy + "broadcast --node-count 5 --time-limit 2 --rate 50 --latency 50 --seeds 4 --quiet "
	for _, command := range []string{
		bench + "--csv a.csv -- --strategy flood --topology star >out && " +
			bench + "--csv b.csv --against a.csv --markdown pr.md -- --strategy flood --topology line >out && cat pr.md",
		eddy + "a.csv b.csv --markdown files.md >out && grep -q '^Got worse' out && cat files.md",
		eddy + "a.csv b.csv --markdown -",
	} {
		text, status := run(command)
		if status != 0 || strings.Count(text, "Got worse") != 1 {
			t.Errorf("%s: got status %d, want 0 and one comparison:\n%s", command, status, text)
		}
		eddytest.ExpectMatches(t, text, `Against a\.csv: Got worse: .*latency`, `\| [\d.]+ → [\d.]+ worse \|`)
		eddytest.ExpectNone(t, text, `no effect`)
	}
}
