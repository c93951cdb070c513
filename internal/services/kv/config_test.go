package kv

import "testing"

func TestRefusalOfTimesNamesTheOneThatWasGiven(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{Heartbeat: 50}, "heartbeat 50: expected at most 10, half of election"},
		{Config{Election: 5}, "election 5: expected at least 10, twice heartbeat"},
		{Config{Heartbeat: 50, Election: 60}, "election 60: expected at least 100, twice heartbeat"},
	} {
		if err := c.config.Check(); err == nil || err.Error() != c.want {
			t.Errorf("%v, want %s", err, c.want)
		}
	}
}
