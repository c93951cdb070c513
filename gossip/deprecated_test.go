package gossip

import "testing"

func TestDeprecatedBugFieldsStillWork(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   Bug
	}{
		{Default(), ""},
		{Config{SkipRetries: true}, SkipRetries},
		{Config{Fault: GivesUp}, GivesUp},
		{Config{Bug: AcksOverGaps}, AcksOverGaps},
	} {
		filled, err := c.config.withDefaults()
		if err != nil {
			t.Errorf("%+v gives the error %v, want none", c.config, err)
		}
		if filled.Bug != c.want {
			t.Errorf("%+v has the bug %q, want %q", c.config, filled.Bug, c.want)
		}
	}
}
