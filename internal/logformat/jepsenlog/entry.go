package jepsenlog

import (
	"bytes"
	"slices"
)

// An Entry is the first line of an entry in the log. Its fields refer to the line that was parsed.
type Entry struct {
	Level   string // INFO, WARN or ERROR
	Thread  []byte
	Logger  []byte
	Message []byte
}

// levels lists the levels that Maelstrom logs.
var levels = []string{"INFO", "WARN", "ERROR"}

// ParseEntry parses a line of the log, in the layout of the file or in that of Maelstrom's standard output:
//
//	2027-01-04 11:26:48,668{GMT}	INFO	[jepsen worker 0] jepsen.util: message
//	INFO [2027-01-04 11:26:48,668] jepsen worker 0 - jepsen.util message
//
// It returns the zero Entry for a line that continues an earlier one.
func ParseEntry(line []byte) Entry {
	line = bytes.TrimRight(line, "\r\n")
	if len(line) > len(stampLayout) && bytes.HasPrefix(line[len(stampLayout):], []byte(zoneLabel)) {
		line = line[len(stampLayout)+len(zoneLabel):]
	}

	end := max(0, bytes.IndexAny(line, "\t "))
	level := slices.Index(levels, string(line[:end]))
	if level < 0 {
		return Entry{}
	}

	e := Entry{Level: levels[level]}
	bracketed, rest, _ := bytes.Cut(line[end+1:], []byte("] "))
	if line[end] == '\t' {
		e.Thread = bytes.TrimPrefix(bracketed, []byte("["))
	} else {
		e.Thread, rest, _ = bytes.Cut(rest, []byte(" - "))
	}
	e.Logger, e.Message, _ = bytes.Cut(rest, []byte(" "))
	e.Logger = bytes.TrimSuffix(e.Logger, []byte(":"))
	return e
}

// Operation returns the type of the operation that the entry logs, which is invoke, ok, fail or info, and whether it
// is a client's rather than the nemesis's. The type is empty for any other entry.
func (e Entry) Operation() (typ string, ofClient bool) {
	// Jepsen 0.3.12 has moved the function that logs operations.
	if !e.isFrom("jepsen.util") && !e.isFrom("jepsen.print") {
		return "", false
	}

	process, rest, _ := bytes.Cut(e.Message, []byte("\t:"))
	name, _, _ := bytes.Cut(rest, []byte("\t"))
	i := slices.Index(operationTypes, string(name))
	if i < 0 {
		return "", false
	}
	return operationTypes[i], !bytes.HasSuffix(process, []byte("nemesis"))
}

var operationTypes = []string{"invoke", "ok", "fail", "info"}

// IsCrashedOperation reports whether the entry logs an operation that has thrown an exception. Such an operation has
// no other completion in the log.
func (e Entry) IsCrashedOperation() bool {
	return bytes.HasPrefix(e.Message, []byte("Process ")) && bytes.HasSuffix(e.Message, []byte(" crashed"))
}

// IsOptional reports whether Maelstrom logs the entry only with --log-stderr, --log-net-send or --log-net-recv.
func (e Entry) IsOptional() bool {
	if e.isFrom("maelstrom.net") {
		return bytes.HasPrefix(e.Message, []byte(":send")) || bytes.HasPrefix(e.Message, []byte(":recv"))
	}
	return e.isFrom("maelstrom.process") && bytes.HasSuffix(e.Thread, []byte(" stderr"))
}

// BeginsRecovery reports whether the entry announces the pause before the final operations.
func (e Entry) BeginsRecovery() bool { return string(e.Message) == "Waiting for recovery..." }

// BeginsAnalysis reports whether the entry announces that the checkers have started.
func (e Entry) BeginsAnalysis() bool { return string(e.Message) == "Analyzing..." }

// isShutdown reports whether Maelstrom has logged the entry because of a signal, such as Ctrl-C.
func (e Entry) isShutdown() bool { return string(e.Thread) == "Jepsen shutdown hook" }

func (e Entry) isFrom(logger string) bool { return string(e.Logger) == logger }

// matches reports whether the entry is from the given logger, and its message begins with prefix.
func (e Entry) matches(logger, prefix string) bool {
	return e.isFrom(logger) && bytes.HasPrefix(e.Message, []byte(prefix))
}
