// Package jepsenlog reads jepsen.log, which Maelstrom writes while a run is in progress: the arguments and the times of
// the run, its operations, the output of nodes that Maelstrom has rejected, and the crash that has aborted it.
// Maelstrom prints the same entries to its standard output, and [ParseEntry] reads those too.
package jepsenlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"eddy/internal/base/lazy"
	"eddy/internal/base/textfile"
)

// File is the name of the log in the directory of a run in Maelstrom's store.
const File = "jepsen.log"

// Exists reports whether dir has a log.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, File))
	return err == nil
}

// Start returns the time from which the history of the run in dir counts. It returns the zero time if the log has not
// announced that yet. The result is truncated to milliseconds.
func Start(dir string) (start time.Time) {
	_ = eachLine(dir, func(line []byte, at time.Time) bool { // A log that cannot be read announces nothing.
		if string(ParseEntry(line).Message) == "Relative time begins now" {
			start = at
		}
		return start.IsZero()
	})
	return start
}

// Span returns the times of the first and the last entry of the log.
func Span(dir string) (first, last time.Time) {
	_ = eachLine(dir, func(_ []byte, at time.Time) bool { // A log that cannot be read has no entries.
		last = at
		if first.IsZero() {
			first = at
		}
		return true
	})
	return first, last
}

// Operations returns the entries from the first operation up to an interruption, and the time of the first one. The
// operations after an interruption say nothing about the nodes, which are being stopped. Each entry is cut to its first
// line, except that a crashed operation keeps the message of its exception.
func Operations(dir string) (entries []byte, first time.Time, err error) {
	inException := false
	err = scan(dir, func(line []byte, at time.Time) bool {
		if at.IsZero() {
			inException = inException && !bytes.HasPrefix(line, []byte("\tat "))
			if inException {
				entries = append(entries, line...)
			}
			return true
		}

		entry := ParseEntry(line)
		if entry.isShutdown() {
			return false
		}

		if typ, _ := entry.Operation(); typ != "" && first.IsZero() {
			first = at
		}
		if !first.IsZero() {
			entries = append(entries, line...)
			inException = entry.IsCrashedOperation()
		}
		return true
	})
	return entries, first, err
}

// An entry of the file begins with a timestamp in stampLayout, and then zoneLabel.
const (
	stampLayout = "2006-01-02 15:04:05,000"
	zoneLabel   = "{GMT}\t"
)

// eachLine calls each for every complete line that begins with a timestamp, until each returns false.
func eachLine(dir string, each func(line []byte, at time.Time) bool) error {
	return scan(dir, func(line []byte, at time.Time) bool { return at.IsZero() || each(line, at) })
}

// scan is like eachLine, but also passes the lines that continue an entry, with the zero time.
func scan(dir string, each func(line []byte, at time.Time) bool) error {
	file, err := textfile.OpenBinary(filepath.Join(dir, File))
	if err != nil {
		return err
	}
	defer file.Close()

	in := bufio.NewReaderSize(file, headBytes)
	head, _ := in.Peek(headBytes) // A shorter log is returned whole, and the loop reports an error.
	zone := zoneOf(head, dir)
	for {
		line, err := in.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		at, _ := time.ParseInLocation(stampLayout, string(line[:min(len(line), len(stampLayout))]), zone)
		if !each(line, at) {
			return nil
		}
	}
}

// headBytes is the length of the start of a log that is searched for the options of the test.
const headBytes = 64 << 10

// startTime matches the value of the option :start-time. Its group captures the time, which ends with its offset.
var startTime = lazy.Regexp(`^\s*#object\[[^\]]*?"(\d{4}-\d\d-\d\dT[^"]+)"`)

// zoneOf returns the time zone of the run in dir, whose log begins with head. The log has local times, although it
// labels them "{GMT}". The offset is in the options that it prints, and in the name that Maelstrom gave the directory.
func zoneOf(head []byte, dir string) *time.Location {
	_, option, _ := bytes.Cut(head, []byte(" :start-time"))
	if found := startTime().FindSubmatch(option); found != nil {
		if at, err := time.Parse(time.RFC3339, string(found[1])); err == nil {
			return at.Location()
		}
	}

	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	if at, err := time.Parse("20060102T150405.000Z0700", filepath.Base(dir)); err == nil {
		return at.Location()
	}
	return time.Local
}
