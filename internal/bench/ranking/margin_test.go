package ranking

import (
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

// challenged returns a simulated sweep of a challenge that allows 30 messages and a maximum latency of 600 ms.
func challenged(rows ...Row) Sweep {
	goal := Targets{MessagesPerOp: 30, MaxMs: 600}.Goal()
	return Sweep{Axes: []Axis{{Flag: "interval"}}, Goal: goal, Rows: rows}
}

func TestANarrowWinnerIsFollowedByTheBestRowWithAMargin(t *testing.T) {
	s := challenged(
		withMaxima("a", 1, 589, 589, 589, 589),
		withMaxima("narrow-once", 2, 480, 480, 480, 520),
		withMaxima("b", 4, 510, 510, 510, 510),
		withMaxima("c", 8, 200, 200, 200, 200),
		withMaxima("slow", 0.5, 900, 900, 900, 900),
	)
	var markdown, page strings.Builder
	if err := s.Markdown(&markdown, "eddy bench"); err != nil {
		t.Fatal(err)
	}
	if err := s.HTML(&page, "eddy bench", Targets{}); err != nil {
		t.Fatal(err)
	}

	for _, text := range []string{s.Table(), reread(t, s).Table(), markdown.String(), page.String()} {
		expectText(t, text, "Use interval=a.",
			"With interval=a, the margin is narrow: the simulated maximum latency (589 of 600 ms) is less than 15 % "+
				"below its target. Confirm the result with --engine builtin, or try interval=b, the best row that is not narrow.",
			"interval=narrow-once: narrow maximum latency (520 of 600 ms in one run)")
		if n := strings.Count(oneLine(text), ": narrow maximum"); n != 1 { // The headline has the winner's.
			t.Errorf("%d notes on narrow rows, want 1:\n%s", n, text)
		}
	}
}

func TestARowWithTooManyMessagesIsNotToldToSendSooner(t *testing.T) {
	s := challenged(withMaxima("a", 40, 589, 589, 589, 589), withMaxima("b", 80, 589, 589, 589, 589))
	if text := s.Table(); strings.Contains(text, "narrow") || strings.Contains(text, "sooner") {
		t.Errorf("rows that miss a target get advice about their margin:\n%s", text)
	}
}

func TestARowThatMissesATargetIsNoAlternativeToANarrowWinner(t *testing.T) {
	s := challenged(
		withMaxima("a", 1, 589, 589, 589, 589),
		withMaxima("erratic", 2, 200, 200, 200, 700),
		withMaxima("chatty", 40, 200, 200, 200, 200),
	)
	expectText(t, s.Headline(), "No row meets the targets with more margin, so try sending sooner, or confirm")
}

func TestTheOnlyRowCanBeNarrow(t *testing.T) {
	s := challenged(withMaxima("a", 1, 589, 589))
	expectText(t, s.Table(), "narrow maximum latency (589 of 600 ms)", "confirm the result with --engine builtin")
}

func TestProcessesMissedTargetsAndMessagesAreNeverNarrow(t *testing.T) {
	processes := onProcesses(random(), 0, "interval", []string{"a", "b"}, metrics{MaxMs: 589, MessagesPerOp: 1})
	processes.Goal = challenged().Goal
	for name, s := range map[string]Sweep{
		"processes": processes,
		"missed":    challenged(withMaxima("a", 1, 590, 620), withMaxima("b", 2, 600, 600)),
		"messages":  challenged(withMaxima("a", 28, 200, 200), withMaxima("b", 29.9, 200, 200)),
	} {
		if text := s.Table(); strings.Contains(text, "narrow") {
			t.Errorf("%s: want no row to be called narrow, got:\n%s", name, text)
		}
	}
}

func TestASearchKeepsTheBestRowWithAMargin(t *testing.T) {
	testscale.CheckOnly(t) // It takes seconds.
	for first := uint64(1); first < 1000; first += 100 {
		for _, goal := range []string{"median < 300ms", "median < 270ms", "median < 500ms", "max < 900ms"} {
			s := simulated(t, first, "messages-per-op, "+goal, 5000)
			s.Find()
			all, final := s.All(), s.Result()
			if !final.isNarrow(final.rank().order[0]) {
				t.Fatalf("%s from seed %d: the winner is not narrow:\n%s", goal, first, final.Table())
			}

			order := all.guess().order
			want := all.Rows[order[slices.IndexFunc(order, all.hasMargin)]]
			expectText(t, final.Headline(), "interval="+want.Values[1]+", the best row that is not narrow.")
			if want.Runs != s.Seeds() {
				t.Errorf("%s from seed %d: %v has %d runs, want %d", goal, first, want.Values, want.Runs, s.Seeds())
			}
		}
	}
}

func TestASearchRestoresADiscardedRowWhenMoreSeedsMakeAnotherNarrow(t *testing.T) {
	names := []string{"a", "b", "c", "d", "erratic", "steady"}
	s := &Trial{Axes: []Axis{{Flag: "strategy", Values: names}}, SeedsMax: 4}
	s.Goal, _ = ParseGoal("messages-per-op, max < 600ms")
	s.Rows = Grid(s.Axes, func([]string) string { return "" })
	s.Run = func(rows []int, first, count int) bool {
		for _, i := range rows {
			for seed := first; seed < first+count; seed++ {
				latency := 590.0
				if names[i] == "steady" || names[i] == "erratic" && seed == 0 {
					latency = 300
				}
				s.Add(i, Run{Seed: uint64(seed), Metrics: sampleWith(float64(1+i*i), 10, latency)})
			}
		}
		return true
	}

	s.Find()
	expectText(t, s.Result().Table(), "try strategy=steady, the best row that is not narrow.", "the mean of 4 runs")
}
