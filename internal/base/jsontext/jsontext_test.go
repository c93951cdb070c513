package jsontext

import (
	"strings"
	"testing"
)

func TestAValueIsSkippedWhole(t *testing.T) {
	for _, value := range []string{
		`1`, `-1.5e3`, `true`, `null`, `""`, `"a\"b\\"`, `"]}"`, `[]`, `{}`, `[1,[2,"]"],{"}":3}]`, `{"a":{"b":[1]},"c":"{"}`,
	} {
		for _, after := range []string{"", ",1", " ", "]", "}", "\n"} {
			if end := SkipValue([]byte(value+after), 0); end != len(value) {
				t.Errorf("%s before %q ends at %d", value, after, end)
			}
		}
	}
}

func TestBrokenTextIsNeverLeft(t *testing.T) {
	for _, text := range []string{``, `"`, `"\`, `[`, `{"a`, `[[]`, `   `} {
		b := []byte(text)
		for i := range len(b) + 1 {
			for name, skip := range map[string]func([]byte, int) int{"SkipSpace": SkipSpace, "SkipString": SkipString, "SkipValue": SkipValue} {
				if end := skip(b, i); end > len(b) && i < len(b) {
					t.Errorf("%s(%q, %d) = %d, want at most %v", name, text, i, end, len(b))
				}
			}
		}
	}
}

func TestLongTextIsShortenedForPeople(t *testing.T) {
	if got := Abbreviate([]byte("abcdef\xff"), 6); got != "abcdef... (7 bytes)" {
		t.Errorf(`got %q, want "abcdef... (7 bytes)"`, got)
	}
	if got := Abbreviate([]byte("a\xff"), 6); got != "a\uFFFD" {
		t.Errorf("got %q, want the invalid byte to be replaced by U+FFFD", got)
	}
}

func TestVisibleEscapesWhatATerminalObeys(t *testing.T) {
	var out strings.Builder
	v := Visible(&out)
	for _, b := range []byte("{\"a\":\"\x7f\u009b2J\u202e é世\"}\n") { // characters may come in pieces
		if n, err := v.Write([]byte{b}); n != 1 || err != nil {
			t.Fatalf("Write returned %v, %v, want 1, nil", n, err)
		}
	}
	if want := `{"a":"\u007f\u009b2J\u202e é世"}` + "\n"; out.String() != want {
		t.Errorf("%q, want %q", out.String(), want)
	}
}
