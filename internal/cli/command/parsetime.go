package command

import (
	"strings"
	"time"

	"eddy/internal/cli/cmdline"
)

// ParseRunTime parses a time of a run. It may be negative, because Maelstrom sets up the nodes before time 0.
func ParseRunTime(text string) (at time.Duration, err error) {
	text, negative := strings.CutPrefix(text, "-")
	err = cmdline.Seconds(&at).Set(text)
	if negative {
		at = -at
	}
	return at, err
}
