package trace

import (
	"strconv"
	"time"
)

// A program without a node writes its records through its own zap logger, and its ordinary log lines go to the same
// file. This file reads the keys and time formats of zap's production and development configurations.

// zapTimeLayouts are the layouts of zap's ISO8601TimeEncoder and of its RFC3339 encoders.
var zapTimeLayouts = []string{"2006-01-02T15:04:05.000Z0700", time.RFC3339Nano}

// timeOf parses a JSON value that holds a time, and returns it in nanoseconds since 1970, or 0. A number may count
// seconds, milliseconds or nanoseconds, as zap's epoch encoders do; its magnitude shows which.
func timeOf(value []byte) int64 {
	if text := inside(value); text != nil {
		for _, layout := range zapTimeLayouts {
			if t, err := time.Parse(layout, string(text)); err == nil {
				return t.UnixNano()
			}
		}
		return 0
	}

	n, _ := strconv.ParseFloat(string(value), 64)
	switch {
	case n < 1e11:
		return int64(n * 1e9)
	case n < 1e14:
		return int64(n * 1e6)
	}
	return integer(value)
}
