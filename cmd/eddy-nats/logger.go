package main

import (
	"fmt"
	"os"
	"strings"
)

// logf writes a line to the standard error, which this program shares with eddy.
func logf(format string, args ...any) {
	fmt.Fprintln(os.Stderr, "NATS server:", strings.TrimSpace(fmt.Sprintf(format, args...)))
}

// logger passes on the warnings and errors of NATS, and keeps the first of those that need a reaction.
type logger struct {
	fatal       chan string // why the server cannot start
	writeFailed chan string // why a stream rejects all writes until the server restarts
}

func newLogger() logger {
	return logger{fatal: make(chan string, 1), writeFailed: make(chan string, 1)}
}

func (logger) Tracef(string, ...any)  {}
func (logger) Debugf(string, ...any)  {}
func (logger) Noticef(string, ...any) {}

func (logger) Warnf(format string, args ...any) {
	// That warning is about configuration files, whereas this server's password is only in memory.
	if !strings.HasPrefix(format, "Plaintext passwords detected") {
		logf("warning: %s", strings.TrimSpace(fmt.Sprintf(format, args...)))
	}
}

func (l logger) Errorf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	logf("error: %s", text)

	// The health check omits the failures of a stream's background work, so only the log has all of them.
	if strings.Contains(strings.ToLower(format), "critical write error") {
		offer(l.writeFailed, text)
	}
}

func (l logger) Fatalf(format string, args ...any) { offer(l.fatal, fmt.Sprintf(format, args...)) }

// offer never blocks, because NATS logs while it holds its locks.
func offer(to chan<- string, text string) {
	select {
	case to <- text:
	default:
	}
}
