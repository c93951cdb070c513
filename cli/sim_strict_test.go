package cli

import (
	"testing"

	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/testbench"
)

func TestAChallengeIsStrictOnlyForEddysOwnServices(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args   []string
		strict bool
	}{{nil, true}, {[]string{"--bin", "node.py"}, false}, {[]string{"--bin", "node.py", "--strict"}, true}} {
		of, err := eddy.Challenge("3c")
		if err != nil {
			t.Fatal(err)
		}
		o, flags := testbench.Defaults(eddy.Workloads), pflag.NewFlagSet("test", pflag.ContinueOnError)
		cmdline.Declare(flags, &o)
		if err := flags.Parse(c.args); err != nil {
			t.Fatal(err)
		}
		if err := of.Apply(flags); err != nil || o.Strict != c.strict {
			t.Errorf("%v: strict %v, %v", c.args, o.Strict, err)
		}
	}
}
