package logline

import "strings"

// Level is the severity of a log line, on a scale that all common loggers map to.
type Level uint8

// The levels, in ascending order.
const (
	NoLevel Level = iota
	Debug
	Info
	Warn
	Error
	Fatal
)

// LevelNames lists the names that [Level.String] returns, for a help text or an error.
const LevelNames = "debug, info, warn, error or fatal"

// String returns the name of the level in lower case, or "" for NoLevel.
func (l Level) String() string {
	return [...]string{"", "debug", "info", "warn", "error", "fatal"}[l]
}

// OrInfo returns l, or Info for NoLevel. It is for formats in which every log line has a level.
func (l Level) OrInfo() Level {
	if l == NoLevel {
		return Info
	}
	return l
}

// ParseLevel returns the level for its name in any common logger, in upper or lower case. It ignores an offset such as
// that of slog's "ERROR+2", and returns NoLevel for an unknown name.
func ParseLevel(name string) Level {
	if i := strings.IndexAny(name, "+-"); i > 0 && isNumber(name[i+1:]) {
		name = name[:i]
	}

	switch strings.ToLower(name) {
	case "trace", "debug":
		return Debug
	case "info":
		return Info
	case "warn", "warning":
		return Warn
	case "error", "dpanic":
		return Error
	case "fatal", "panic", "critical":
		return Fatal
	}
	return NoLevel
}

func isNumber(text string) bool {
	return text != "" && strings.Trim(text, "0123456789") == ""
}
