package overload

import "testing"

func TestFindRejectionLooksThroughTheWrappingOfAnError(t *testing.T) {
	for text, want := range map[string]Cause{
		`["temporarily-unavailable","the node is overloaded: its actor gossip\/link is busy; retry later"]`:                {Actor: "gossip/link"},
		`"indeterminate: error 11: \"the node is overloaded: its requests of type add are taking too long; retry later\""`: {Type: "add"},
		`["temporarily-unavailable","no leader; retry later"]`:                                                             {},
		`"the node is overloaded: go away; retry later"`:                                                                   {},
		`"the node is overloaded: its actor gossip is`:                                                                     {},
	} {
		if got, ok := FindRejection([]byte(text)); got != want || ok != (want != Cause{}) {
			t.Errorf("%s: got %+v, %v, want %+v", text, got, ok, want)
		}
	}
}
