package configurations

import (
	"errors"
	"slices"
	"testing"

	"eddy/internal/bench/ranking"
)

func TestOnlyAnAxisThatIsOverriddenForAllItsActorsIsDropped(t *testing.T) {
	for flags, dropped := range map[[2]string]bool{
		{"gossip/link/*:mailbox", "**:mailbox"}:             true,
		{"gossip/link/n1:mailbox", "gossip/link/*:mailbox"}: true,
		{"**:mailbox", "gossip/link/*:mailbox"}:             false,
		{"**:mailbox", "*:mailbox"}:                         false,
		{"gossip:overflow", "**:mailbox"}:                   false,
		{"*:mailbox", "**:mailbox"}:                         false, // Only the first matches stdout.
		{"link/*:mailbox", "link/?:mailbox"}:                false,
		{"interval", "**:mailbox"}:                          false,
	} {
		axes := []ranking.Axis{{Flag: flags[0], Values: []string{"1", "2"}}, {Flag: flags[1], Values: []string{"3", "4"}}}
		warnings := DropOverridden(axes)
		if (len(warnings) == 1) != dropped || slices.Contains(axes[0].Values, "1") == dropped || len(axes[1].Values) != 2 {
			t.Errorf("%q: the axes are %v, and the warnings %q", flags, axes, warnings)
		}
	}
}

func TestOtherSpellingsOfAValueGetAWarning(t *testing.T) {
	got := Repeated([]ranking.Axis{{Flag: "mailbox", Values: []string{"4", "8", "04"}}, {Flag: "interval", Values: []string{"100ms", "0.1s", "1s"}}})
	if want := []string{"--vary mailbox: 4 and 04 are the same value.", "--vary interval: 100ms and 0.1s are the same value."}; !slices.Equal(got, want) {
		t.Errorf("the warnings are %q", got)
	}
}

func TestAnErrorNamesTheFlagThatWasTyped(t *testing.T) {
	axes := []ranking.Axis{{Flag: "gosip:mailbox", Values: []string{"1", "2"}}}
	for text, want := range map[string]string{
		"--actor gosip:mailbox=2: no actor": "--vary gosip:mailbox: no actor",
		"--actor rcp:mailbox=2: no actor":   "--actor rcp:mailbox=2: no actor",
	} {
		if got := AsVaried(errors.New(text), axes).Error(); got != want {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}
