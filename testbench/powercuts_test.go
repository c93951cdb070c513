package testbench

import (
	"strings"
	"testing"
)

func TestUndoneNameComesWithRemedies(t *testing.T) {
	for _, c := range []struct {
		model                  string
		undone, failed         bool
		wantSync, wantTheModel bool
	}{
		{"", true, true, true, true},
		{"ext4", true, true, true, false},
		{"", false, true, false, false},
		{"", true, false, false, false},
	} {
		cuts := []PowerCut{{Node: "n0", Lost: []string{"a loss"}, NamesUndone: c.undone}}
		for range cutsShown { // The report lists only these.
			cuts = append(cuts, PowerCut{Node: "n0", Lost: []string{"a later loss"}})
		}
		text := strings.Join(describePowerCuts(cuts, c.model, c.failed)[1:], "\n")
		if strings.Contains(text, "sync its directory") != c.wantSync || strings.Contains(text, "--crash-model ext4") != c.wantTheModel {
			t.Errorf("%+v: want only the remedies that the case expects, got:\n%s", c, text)
		}
	}
}
