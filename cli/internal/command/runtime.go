package command

import (
	"strings"
	"time"

	"eddy/cli/cmdline"
)

// ParseRunTime parses a time of a run. It may be negative, because Maelstrom sets up the nodes before time 0.
func ParseRunTime(text string) (at time.Duration, err error) {
	text, negative := strings.CutPrefix(text, "-")
	if err = cmdline.Seconds(&at).Set(text); negative {
		at = -at
	}
	return at, err
}
