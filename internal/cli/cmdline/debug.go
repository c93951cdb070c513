package cmdline

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"eddy/internal/engine/guest"
	"eddy/testbench"
)

// ParseHold parses the value of --debug.
func ParseHold(text string, o *testbench.Options) (h guest.Hold, err error) {
	if text == "" {
		return h, nil
	}

	node, at, _ := strings.Cut(text, "@")
	h.Node = node
	h.At, err = time.ParseDuration(at)
	if err != nil || h.At < 0 {
		return h, fmt.Errorf("--debug %s: expected a node and a time with its unit, such as %s@0.9s",
			text, o.Nodes()[0])
	}

	switch {
	case !slices.Contains(o.Nodes(), node):
		return h, fmt.Errorf("--debug %s: there is no such node; choose from %s", text, strings.Join(o.Nodes(), ", "))
	case o.Bin == "" || o.WASM:
		return h, fmt.Errorf("--debug %s: debugging requires --bin, and does not work with --wasm", text)
	}

	h.Say = func(command string) {
		fmt.Fprintf(os.Stderr, "%s and the rest of the cluster are paused at %.3f s. "+
			"Run this in another terminal, in the program's directory:\n\n  %s\n\n"+
			"Set a breakpoint (break main.go:31) and enter continue. "+
			"To finish the run, enter exit and do not kill the process.\n", h.Node, h.At.Seconds(), command)
	}
	return h, nil
}
