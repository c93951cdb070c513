package logline

import (
	"bytes"
	"strconv"
	"time"
)

// zapTimeLayouts are the layouts of zap's ISO8601TimeEncoder and of its RFC3339 encoders.
var zapTimeLayouts = []string{"2006-01-02T15:04:05.000Z0700", time.RFC3339Nano}

// ParseTime parses a JSON value that holds a time in one of zap's formats, and returns it in nanoseconds since 1970, or
// 0. A number may count seconds, milliseconds or nanoseconds, as zap's epoch encoders do; its magnitude shows which.
func ParseTime(value []byte) int64 {
	if len(value) >= 2 && value[0] == '"' {
		for _, layout := range zapTimeLayouts {
			if t, err := time.Parse(layout, string(value[1:len(value)-1])); err == nil {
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

	whole, _, _ := bytes.Cut(value, []byte("."))
	nanos, _ := strconv.ParseInt(string(whole), 10, 64) // A float64 has too few digits.
	return nanos
}
