package cmdline

import (
	"errors"
	"fmt"
	"strings"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
)

// CheckDashes rejects flags that begin with a typographic dash, which web pages often substitute for hyphens. Arguments
// after "--" belong to the nodes and are not checked.
func CheckDashes(args []string) error {
	for _, arg := range args {
		if arg == "--" {
			return nil
		}

		dashes := arg[:len(arg)-len(strings.TrimLeft(arg, "-\u2010\u2011\u2012\u2013\u2014\u2212"))]
		if dashes != strings.Repeat("-", len(dashes)) {
			return fmt.Errorf("%s begins with a typographic dash, perhaps copied from a web page: write --%s",
				arg, arg[len(dashes):])
		}
	}
	return nil
}

// CheckProcesses rejects options that only the simulator supports.
func CheckProcesses(o *testbench.Options) error {
	switch {
	case o.ServiceTime != 0:
		return errors.New("--service-time works only in eddy sim: it cannot change how long real handlers take")
	case len(o.Actions) > 0:
		return errors.New("--actions works only in eddy sim: the timing of real processes is not reproducible")
	case o.Preempt != 0 || o.IndependentStreams || len(o.Branches) > 0:
		return errors.New("--preempt, --apart and --branch work only in eddy sim: " +
			"the test bench cannot control the order of messages between processes")
	case o.Stalls != "" && o.Stalls != stalls.Off:
		return errors.New("--stalls works only in eddy sim: the operating system decides when real actors run")
	case o.Ordered() || len(o.Order) > 0:
		return errors.New("--operations and --order work only in eddy sim: " +
			"the test bench cannot control the order of messages between processes")
	}
	return overrides.CheckLive(o.Overrides)
}
