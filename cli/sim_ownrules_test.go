package cli

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func TestBenchRunsWithoutPausesUnlessAStoredCommandHadThem(t *testing.T) {
	t.Parallel()
	args := []string{"echo", "--bin", ownNode(t), "--time-limit", "1", "--rate", "50", "--seeds", "1", "--vary", "latency=0,1", "--", "echo"}
	if runtime.GOOS != "linux" {
		t.Skip("earlier releases paused goroutines only on Linux")
	}
	rows := func(file string) string { _, rows, _ := strings.Cut(file, "\n"); return rows }
	s, unpaused := swept(t, args...)
	_, paused := swept(t, append([]string{"--pauses", "often"}, args...)...)
	if !slices.Contains(s.Command, "--pauses=never") || rows(unpaused) == rows(paused) {
		t.Fatalf("by default:\n%s\nwith pauses:\n%s", unpaused, paused)
	}
	earlier := strings.Replace(paused, `"--pauses=often",`, "", 1) // Releases did not store their default.
	for _, stored := range []string{unpaused, earlier} {
		path := filepath.Join(t.TempDir(), "stored.csv")
		if err := os.WriteFile(path, []byte(stored), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, again := swept(t, "--replay", path); rows(again) != rows(stored) || strings.Contains(again, "--pauses") != strings.Contains(stored, "--pauses") {
			t.Errorf("first\n%s\nagain\n%s", stored, again)
		}
	}
}

func TestStrictActorsChecksTheSourceOfAProgram(t *testing.T) {
	t.Parallel()
	run := ownShell(t)
	sleeper := "'" + filepath.Join(filepath.Dir(ownNode(t)), "sleeper") + "'"
	flags := " echo --time-limit 1 --seed 1 --quiet --bin "
	for _, command := range []string{"sim", "sim --seeds 3"} {
		text := run(1, command+flags+sleeper+" --strict-actors")
		if !strings.Contains(text, "Violations of the rules for actors") || !strings.Contains(text, "main.go:20:") {
			t.Errorf("%s --strict-actors:\n%s", command, text)
		}
	}
	if text := run(1, "bench --vary latency=0,1 --seeds 1"+flags+sleeper+" --strict-actors"); !strings.Contains(text, "an actor broke a rule: eddyvet") {
		t.Errorf("want eddyvet to report that an actor broke a rule, got:\n%s", text)
	}
	if text := run(0, "sim"+flags+sleeper); strings.Contains(text, "main.go:20:") {
		t.Errorf("a valid run has checked the source:\n%s", text)
	}
}

func TestMistakesInTheSourceBeginTheReport(t *testing.T) {
	t.Parallel()
	run := ownShell(t)
	bin := " --quiet --bin '" + filepath.Join(filepath.Dir(ownNode(t)), "mistaken") + "'"
	const short = " --node-count 1 --time-limit 1 --rate 20 --seed 1"
	const position = "main.go:14:"

	for _, c := range []struct {
		command string
		status  int
		named   int
	}{
		{"sim unique-ids" + short + bin, 1, 1},
		{"trace", 0, 1},
		{"check store/latest", 1, 1},
		{"sim unique-ids --seeds 3" + short + bin, 1, 1},
		{"test unique-ids --engine builtin" + short + bin, 1, 1},
		{"glomers --only 1 --seeds 0" + bin, 0, 1},
		{"sim echo" + short + bin, 0, 0},
		{"sim unique-ids --no-actor-checks" + short + bin, 1, 0},
	} {
		text := run(c.status, c.command)
		lines := strings.SplitAfter(text, "\n")
		top := strings.Join(lines[:min(len(lines), 10)], "")
		if strings.Count(top, position) != c.named || strings.Count(text, position) != c.named {
			t.Errorf("%s: want %s %d times, in the first ten lines:\n%s", c.command, position, c.named, text)
		}
	}
}
