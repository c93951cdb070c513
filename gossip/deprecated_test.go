package gossip

import "testing"

func TestDeprecatedBugFieldsStillWork(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   Bug
	}{
		{Default(), ""}, {Config{SkipRetries: true}, SkipRetries}, {Config{Fault: GivesUp}, GivesUp}, {Config{Bug: AcksOverGaps}, AcksOverGaps},
	} {
		if filled, err := c.config.withDefaults(); err != nil || filled.Bug != c.want {
			t.Errorf("%+v has the bug %q, %v; want %q", c.config, filled.Bug, err, c.want)
		}
	}
}
