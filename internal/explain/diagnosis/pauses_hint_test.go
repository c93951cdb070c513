package diagnosis

import (
	"strings"
	"testing"
)

func TestOnlyAProgramWithoutActorsIsSuspectedOfARace(t *testing.T) {
	for _, hasActors := range []bool{false, true} {
		if got := describeNoPauses(hasActors); strings.Contains(got, "race") == hasActors {
			t.Errorf("the program has actors: %t, but the phrase is %q", hasActors, got)
		}
	}
}
