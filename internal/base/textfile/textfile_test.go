package textfile

import (
	"io"
	"strings"
	"testing"
)

func TestTextIsTheSameHoweverItWasSaved(t *testing.T) {
	const want = "é 1\n2\n"
	for name, saved := range map[string]string{
		"UTF-8":                   "é 1\n2\n",
		"UTF-8 with a mark":       "\xef\xbb\xbfé 1\n2\n",
		"UTF-16, little endian":   "\xff\xfe\xe9\x00 \x001\x00\n\x002\x00\n\x00",
		"UTF-16, big endian":      "\xfe\xff\x00\xe9\x00 \x001\x00\n\x002\x00\n",
		"carriage returns":        "é 1\r2\r",
		"mark, carriage returns":  "\xef\xbb\xbfé 1\r2\r",
		"UTF-16, carriage return": "\xff\xfe\xe9\x00 \x001\x00\r\x002\x00\r\x00",
	} {
		got, err := io.ReadAll(NewReader(strings.NewReader(saved)))
		if err != nil || string(got) != want {
			t.Errorf("%s: %q, %v; want %q", name, got, err, want)
		}
	}
	for _, kept := range []string{"", "a", "1\r\n2\r\n", "a\rb\n"} {
		if got, err := io.ReadAll(NewReader(strings.NewReader(kept))); err != nil || string(got) != kept {
			t.Errorf("%q became %q, %v", kept, got, err)
		}
	}
}
