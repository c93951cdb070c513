package builtin

import (
	"testing"

	"github.com/spf13/pflag"

	"eddy/cli/service"
)

func TestFlagsHaveTheirNamesOfEarlierReleases(t *testing.T) {
	for _, c := range []struct {
		service   service.Service
		old, name string
		value     string
	}{
		{Broadcast(), "fault", "bug", "gives-up"}, {TxnListAppend(), "shelf", "cache-chunks", "100"},
	} {
		flags := pflag.NewFlagSet(c.name, pflag.ContinueOnError)
		c.service.Flags(flags)
		if err := flags.Set(c.old, c.value); err != nil || !flags.Changed(c.name) || flags.Lookup(c.name).Value.String() != c.value {
			t.Errorf("--%s %s: got the error %v, want --%s to be set to that value", c.old, c.value, err, c.name)
		}
	}
}
