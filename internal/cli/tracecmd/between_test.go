package tracecmd

import (
	"testing"
	"time"
)

func TestBetweenAcceptsNegativeTimesInOrder(t *testing.T) {
	t.Parallel()
	c := traceCommand{between: "-2s..-0.5"}
	if err := c.parseBetween(); err != nil || c.filter.From != -2*time.Second || c.filter.To != -time.Second/2 {
		t.Errorf("%s gives %+v, %v", c.between, c.filter, err)
	}
	for _, wrong := range []string{"3s..1s", "--1s..", "-..1s"} {
		if c := (traceCommand{between: wrong}); c.parseBetween() == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}
