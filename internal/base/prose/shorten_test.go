package prose

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestParagraphIsBoundedAndKeepsItsSentences(t *testing.T) {
	long := strings.Repeat("é€ x", 10_000)
	for text, kept := range map[string]string{
		`n0 sent "` + long + `", and n1 sent "` + long + `".`: `", and n1 sent "`,
		"n0 printed " + long + " at 1 s.":                     " at 1 s.",
		"n0 sent [" + strings.Repeat(`"a",`, 10_000) + "].":   `n0 sent ["a"`,
		long[:paragraphMax-4]:                                 long[:paragraphMax-4],
	} {
		if got := ShortParagraph(text); len(got) > paragraphMax || !utf8.ValidString(got) || !strings.Contains(got, kept) {
			t.Errorf("the result has %d bytes, and should contain %.50q: %.4000s", len(got), kept, got)
		}
	}
}
