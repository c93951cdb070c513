package stdlog

import (
	"io"
	"log"
	"log/slog"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
)

func TestOnlyTheDateAndTheTimeAreRemoved(t *testing.T) {
	for text, want := range map[string]string{
		"2025/01/02 10:20:30 one two":        "one two",
		"2025/01/02 10:20:30.000001 one two": "one two",
		"2025/01/02 10:20:30 11:00:00 is up": "11:00:00 is up",
		"one two three":                      "one two three",
		"1 2 3":                              "1 2 3",
	} {
		if got := withoutTime(text); got != want {
			t.Errorf("withoutTime(%q) = %q, want %q", text, got, want)
		}
	}
}

// taken returns the lines that a sink gets while f runs. It restores the settings of package log afterwards.
func taken(f func()) (lines []Line) {
	defer log.SetOutput(log.Writer())
	defer log.SetFlags(log.Flags())
	defer log.SetPrefix(log.Prefix())
	log.SetOutput(writer{io.Discard})

	outer := Swap(func(line Line) bool {
		lines = append(lines, line)
		if line.Level == logline.Fatal {
			panic("the process would exit")
		}
		return true
	})
	defer func() { Swap(outer) }()
	defer func() { _ = recover() }()

	f()
	return lines
}

// talkative logs while it is being formatted.
type talkative struct{}

func (talkative) String() string {
	log.Print("ERROR is only a word")
	return "talkative"
}

func TestLevelComesOnlyFromTheCall(t *testing.T) {
	onWriter := func() *slog.Logger { return slog.New(slog.NewTextHandler(log.Writer(), nil)) }
	allFlags := []int{0, log.LstdFlags, log.Lmicroseconds | log.Lshortfile, log.Llongfile | log.Lmsgprefix}
	for name, c := range map[string]struct {
		call func()
		want logline.Level // the level of the first line
	}{
		"log.Print":         {func() { log.Print("ERROR is only a word") }, logline.NoLevel},
		"log.Fatalf":        {func() { log.Fatalf("INFO %d", 1) }, logline.Fatal},
		"Logger.Fatal":      {func() { log.Default().Fatal("no") }, logline.Fatal},
		"slog.Info":         {func() { slog.Info("ERROR is only a word") }, logline.Info},
		"slog.Warn":         {func() { slog.With("a", 1).Warn("slow") }, logline.Warn},
		"slog.Error":        {func() { slog.Error("INFO") }, logline.Error},
		"positive offset":   {func() { slog.Log(t.Context(), slog.LevelError+2, "INFO") }, logline.Error},
		"offset below warn": {func() { slog.Log(t.Context(), slog.LevelWarn-1, "WARN") }, logline.Info},
		"inside slog.Error": {func() { slog.Error("no", "value", talkative{}) }, logline.NoLevel},
		"inside log.Fatal":  {func() { log.Fatal(talkative{}) }, logline.NoLevel},
		"handler on Writer": {func() { onWriter().Info("an ERROR") }, logline.NoLevel},
		"writing to Writer": {func() { _, _ = io.WriteString(log.Writer(), "WARN\n") }, logline.NoLevel},
	} {
		for _, prefix := range []string{"", "n1", "ERROR ", "[a] WARN: "} {
			for _, flags := range allFlags {
				lines := taken(func() {
					log.SetPrefix(prefix)
					log.SetFlags(flags)
					c.call()
				})
				if len(lines) == 0 {
					t.Fatalf("%s has logged nothing", name)
				}

				got := lines[0]
				if got.Level != c.want {
					t.Errorf("%s: the level of %q is %q, want %q", name, got.Text, got.Level, c.want)
				}
				if strings.Contains(got.At, "line_test.go:") != (c.want >= logline.Error) {
					t.Errorf("%s: the position of %q is %q", name, got.Text, got.At)
				}
			}
		}
	}
}
