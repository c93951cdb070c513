package help

import (
	"strings"
	"testing"
)

func TestReflowLeavesExamplesAlone(t *testing.T) {
	t.Parallel()
	word := strings.Repeat("x", 40)
	got := Reflowed(word + "\n" + word + " y\n\n  " + word + " " + word + "\nz")
	if want := word + "\n" + word + " y\n\n  " + word + " " + word + "\nz"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
