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

// ParseLevel returns the level for its name in any common logger, in full or abbreviated, and in upper or lower case.
// It ignores an offset, as in slog's "ERROR+2", and returns NoLevel for an unknown name.
func ParseLevel(name string) Level {
	var lower [len("critical")]byte // The first word of every line comes here, so it is not copied to the heap.
	n := 0
	for ; n < len(name) && name[n] != '+' && name[n] != '-'; n++ {
		if n == len(lower) || name[n] < 'A' {
			return NoLevel
		}
		lower[n] = name[n] | ('a' - 'A')
	}
	if n < len(name) && !isNumber(name[n+1:]) {
		return NoLevel
	}

	switch string(lower[:n]) {
	case "trace", "trac", "trce", "trc", "debug", "debu", "dbug", "dbg", "fine", "finer", "finest":
		return Debug
	case "info", "inf", "notice":
		return Info
	case "warning", "warn", "wrn":
		return Warn
	case "error", "erro", "eror", "err", "severe", "fail", "dpanic":
		return Error
	case "fatal", "fata", "ftl", "panic", "pani", "pnc", "critical", "crit":
		return Fatal
	}
	return NoLevel
}

func isNumber(text string) bool {
	return text != "" && strings.Trim(text, "0123456789") == ""
}
