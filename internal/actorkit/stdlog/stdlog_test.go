package stdlog

import "testing"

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
