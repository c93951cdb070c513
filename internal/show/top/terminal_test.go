package top

import (
	"slices"
	"strings"
	"testing"
)

func TestEscapeSequencesBecomeKeys(t *testing.T) {
	keys := make(chan rune, 16)
	readKeys(strings.NewReader("é\x1b[A\x1bOD\x1b[5~\nq\x1b"), keys) // Page Up is ignored
	var got []rune
	for key := range keys {
		got = append(got, key)
	}
	if want := []rune{'é', keyUp, keyLeft, keyEnter, 'q', keyEscape}; !slices.Equal(got, want) {
		t.Errorf("keys %v, want %v", got, want)
	}
}
