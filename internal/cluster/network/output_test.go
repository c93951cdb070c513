package network

import (
	"slices"
	"strings"
	"testing"
)

// split feeds input to an Output in small chunks.
func split(input string, limit int) (lines []string, rest string, tooLong bool) {
	out := Output{LineMax: limit}
	for part := range slices.Chunk([]byte(input), 16) {
		var some [][]byte
		some, tooLong = out.Split(part)
		for _, line := range some {
			lines = append(lines, string(line))
		}
		if tooLong {
			break
		}
	}
	return lines, string(out.Rest), tooLong
}

func TestLinesAreReadWhole(t *testing.T) {
	long := strings.Repeat("x", 1000)
	for _, c := range []struct {
		input string
		want  []string
		rest  string
	}{
		{"", nil, ""},
		{"a\nb\n", []string{"a", "b"}, ""},
		{"a\r\nb", []string{"a"}, "b"},
		{"\n\na", []string{"", ""}, "a"},
		{long + "\n" + long, []string{long}, long},
	} {
		if got, rest, _ := split(c.input, 1<<20); !slices.Equal(got, c.want) || rest != c.rest {
			t.Errorf("%.20q: %.60q, then %.20q", c.input, got, rest)
		}
	}
}

func TestALineOverTheLimitIsReported(t *testing.T) {
	got, rest, tooLong := split("ok\n"+strings.Repeat("y", 5000)+"\nmore\n", 1000)
	if !slices.Equal(got, []string{"ok"}) || !tooLong || strings.Trim(rest, "y") != "" {
		t.Errorf("lines %q, then %q", got, rest)
	}
}

// The caller keeps lines, so each needs its own memory.
func TestLinesDoNotShareMemory(t *testing.T) {
	out := Output{LineMax: 1000}
	kept, _ := out.Split([]byte(strings.Repeat("0123456789\n", 500)))
	for _, line := range kept {
		line = append(line, "overrun"...)
		copy(line, "XXXXXXXXXX")
	}
	for _, line := range kept {
		if string(line) != "0123456789" && string(line) != "XXXXXXXXXX" {
			t.Fatalf(`got %q, want "0123456789" or "XXXXXXXXXX"`, line)
		}
	}
}
