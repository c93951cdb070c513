package gobuild

import "testing"

func TestStrippingReplacesNoFlagOfTheUser(t *testing.T) {
	for flag, strips := range map[string]bool{"-tags=ldflags": true, "-ldflags=-X main.v=1": false, "--gcflags=-l": false} {
		if got := stripFlags([]string{"-v", flag}); (got != nil) != strips {
			t.Errorf("GOFLAGS=%s: the added flags are %q", flag, got)
		}
	}
}
