package timeline

import (
	"testing"
	"time"
)

func TestShortRoundsUpToTheNextUnit(t *testing.T) {
	for d, want := range map[time.Duration]string{
		999:         "999 ns",
		999_499:     "999 us",
		999_500:     "1 ms",
		999_999:     "1 ms",
		999_499_999: "999 ms",
		999_500_000: "1.000 s",
		999_999_999: "1.000 s",
	} {
		if got := Short(d); got != want {
			t.Errorf("Short(%d) = %q, want %q", d, got, want)
		}
	}
}
