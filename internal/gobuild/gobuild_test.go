package gobuild

import "testing"

func TestStrippingReplacesNoFlagOfTheUser(t *testing.T) {
	for flag, strips := range map[string]bool{"-tags=ldflags": true, "-ldflags=-X main.v=1": false, "--gcflags=-l": false} {
		if got := stripFlags([]string{"-v", flag}); (got != nil) != strips {
			t.Errorf("GOFLAGS=%s: the added flags are %q", flag, got)
		}
	}
}

func TestProgramsForWindowsEndInExe(t *testing.T) {
	for system, want := range map[string]string{"windows": ".exe", "darwin": ""} {
		flags, suffix, err := Target{Env: []string{"GOOS=" + system, "GOFLAGS=-tags=a"}}.userFlags(".")
		if err != nil || suffix != want || len(flags) != 1 {
			t.Errorf("%s: suffix %q, flags %q, error %v", system, suffix, flags, err)
		}
	}
}
