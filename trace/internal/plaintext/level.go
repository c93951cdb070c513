package plaintext

import (
	"bytes"
	"strings"

	"eddy/internal/text/jsontext"
	"eddy/internal/text/logline"
)

// LevelOf returns the level of a line that has one of these forms, and the text that follows the level:
//
//	2025/01/02 10:20:30 WARN slow                 slog's default logger
//	time=2025-01-02T10:20:30Z level=WARN msg=slow slog's text handler, and logrus
//	WARN[0003] slow                               logrus with colours
//	2025-01-02T10:20:30.000Z<tab>WARN<tab>slow    zap's console encoder
//	WARNING:root:slow                             Python's logging
//	[2025-01-02T10:20:30Z WARN  node] slow        env_logger
//	{"level":"warn","msg":"slow"}                 a JSON object without a time
//
// For any other line, it returns no level and the whole text.
func LevelOf(text []byte) (level logline.Level, message []byte) {
	bare := withoutColours(text)
	for _, cut := range formats {
		if name, message := cut(bare); len(name) > 0 && len(name) <= levelBytesMax {
			if level := logline.ParseLevel(string(name)); level != logline.NoLevel {
				return level, bytes.TrimSpace(message)
			}
		}
	}
	return logline.NoLevel, text
}

// LevelOfStamped is like [LevelOf] for stamped text, from which the node has removed the date and the time.
func LevelOfStamped(text []byte) (level logline.Level, message []byte) {
	if name, message := cutSlogLevel(text); name != nil {
		return logline.ParseLevel(string(name)), message
	}
	return LevelOf(text)
}

// levelBytesMax exceeds the length of every level's name.
const levelBytesMax = 12

// formats has a function for each form of line. It returns the word that stands where that form has the level, or nil.
var formats = [...]func(text []byte) (name, message []byte){
	cutSlog, cutKeyValue, cutLogrus, cutZap, cutPython, cutEnvLogger, cutJSON,
}

// cutSlog also accepts the variations that package log offers: a prefix, microseconds, and a source position.
func cutSlog(text []byte) (name, message []byte) {
	if time, rest, _ := bytes.Cut(text, []byte(" ")); isTimeOfDay(time) {
		return cutSlogLevel(rest)
	}

	const prefixWordsMax = 2
	for range prefixWordsMax + 1 {
		var word []byte
		word, text, _ = bytes.Cut(text, []byte(" "))
		if !endsWithDate(word) {
			continue
		}

		time, rest, _ := bytes.Cut(text, []byte(" "))
		if !isTimeOfDay(time) {
			return nil, nil
		}
		return cutSlogLevel(rest)
	}
	return nil, nil
}

// cutSlogLevel takes the text that follows the time in a line of package log.
func cutSlogLevel(text []byte) (name, message []byte) {
	name, message, _ = bytes.Cut(text, []byte(" "))
	if bytes.HasSuffix(name, []byte(":")) && bytes.Contains(name, []byte(".go:")) {
		name, message, _ = bytes.Cut(message, []byte(" "))
	}

	base := name
	if i := bytes.IndexAny(name, "+-"); i >= 0 {
		base = name[:i]
	}
	switch string(base) {
	case "DEBUG", "INFO", "WARN", "ERROR":
		if logline.ParseLevel(string(name)) != logline.NoLevel {
			return name, message
		}
	}
	return nil, nil
}

// endsWithDate reports whether a word ends with a date such as 2025/01/02. A prefix may come directly before it.
func endsWithDate(word []byte) bool {
	date := word[max(len(word)-len("2025/01/02"), 0):]
	return len(date) == len("2025/01/02") && date[4] == '/' && date[7] == '/' && len(bytes.Trim(date, "0123456789/")) == 0
}

// isTimeOfDay reports whether a word is a time such as 10:20:30, with or without a fraction.
func isTimeOfDay(word []byte) bool {
	return len(word) >= len("10:20:30") && word[2] == ':' && word[5] == ':' && len(bytes.Trim(word, "0123456789:.")) == 0
}

func cutKeyValue(text []byte) (name, message []byte) {
	if rest, found := bytes.CutPrefix(text, []byte("time=")); found {
		separator := " "
		if bytes.HasPrefix(rest, []byte(`"`)) {
			separator = `" `
		}
		_, text, _ = bytes.Cut(rest, []byte(separator))
	}

	rest, found := bytes.CutPrefix(text, []byte("level="))
	if !found {
		return nil, nil
	}
	name, message, _ = bytes.Cut(rest, []byte(" "))
	if !bytes.Contains(message, []byte("msg=")) { // It is a program's own variable.
		return nil, nil
	}
	return name, message
}

// cutLogrus expands the level, which logrus truncates to four letters.
func cutLogrus(text []byte) (name, message []byte) {
	if len(text) < len("WARN[0]") || text[4] != '[' || !isDigit(text[5]) {
		return nil, nil
	}

	_, message, _ = bytes.Cut(text, []byte("]"))
	for _, level := range [...]string{"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "PANIC"} {
		if strings.HasPrefix(level, string(text[:4])) {
			return []byte(level), message
		}
	}
	return nil, nil
}

func cutZap(text []byte) (name, message []byte) {
	if len(text) == 0 || !isDigit(text[0]) {
		return nil, nil
	}

	time, rest, _ := bytes.Cut(text, []byte("\t"))
	if len(time) < len("1735689600") || len(bytes.Trim(time, "0123456789-+:.eTZ")) > 0 {
		return nil, nil
	}
	name, message, _ = bytes.Cut(rest, []byte("\t"))
	return name, message
}

func cutPython(text []byte) (name, message []byte) {
	name, rest, _ := bytes.Cut(text[:min(len(text), levelBytesMax)], []byte(":"))
	switch string(name) {
	case "DEBUG", "INFO", "WARNING", "ERROR", "CRITICAL":
	default:
		return nil, nil
	}
	if rest == nil {
		return nil, nil
	}

	message = text[len(name)+1:]
	logger, _, found := bytes.Cut(message, []byte(":"))
	if !found || len(logger) == 0 || bytes.ContainsAny(logger, " \t") {
		return nil, nil
	}
	return name, bytes.TrimPrefix(message, []byte("root:"))
}

func cutEnvLogger(text []byte) (name, message []byte) {
	if len(text) < 2 || text[0] != '[' || !isDigit(text[1]) {
		return nil, nil
	}

	header, message, _ := bytes.Cut(text[1:], []byte("]"))
	time, rest, _ := bytes.Cut(header, []byte(" "))
	if len(time) < len("2025-01-02T10:20:30Z") || time[10] != 'T' {
		return nil, nil
	}
	name, _, _ = bytes.Cut(rest, []byte(" "))
	return name, message
}

func cutJSON(text []byte) (name, message []byte) {
	if !bytes.HasPrefix(text, []byte(`{"`)) || !bytes.HasSuffix(text, []byte("}")) {
		return nil, nil
	}
	return bytes.Trim(jsontext.Field(text, "level"), `"`), text
}

// withoutColours removes the codes that set the colours of a terminal.
func withoutColours(text []byte) []byte {
	const escape = "\x1b["
	var bare []byte
	for {
		before, code, found := bytes.Cut(text, []byte(escape))
		after := bytes.TrimLeft(code, "0123456789;")
		if !found || !bytes.HasPrefix(after, []byte("m")) {
			break
		}
		bare = append(bare, before...)
		text = after[1:]
	}

	if bare == nil {
		return text
	}
	return append(bare, text...)
}
