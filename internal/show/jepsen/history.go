package jepsen

import (
	"io"
	"strconv"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/redact"
	"eddy/internal/logformat/jepsenlog"
	"eddy/testbench"
	"eddy/workload/history"
)

// appendOp appends an operation as a line of history.edn, without the line feed.
func appendOp(dst []byte, op *history.Op) []byte {
	dst = append(dst, "{:index "...)
	dst = strconv.AppendInt(dst, int64(op.Index), 10)
	dst = append(dst, ", :time "...)
	dst = strconv.AppendInt(dst, int64(op.Time), 10)
	dst = append(dst, ", :type :"...)
	dst = append(dst, op.Type.String()...)
	dst = append(dst, ", :process "...)
	dst = appendProcess(dst, op.Process)
	dst = append(dst, ", :f :"...)
	dst = append(dst, op.F...)
	dst = append(dst, ", :value "...)
	dst = appendOpValue(dst, op)

	if op.Final {
		dst = append(dst, ", :final? true"...)
	}
	if len(op.Error) > 0 {
		dst = append(dst, ", :error "...)
		dst = appendValue(dst, op.Error, "error")
	}
	return append(dst, '}')
}

// appendPrinted appends an operation as a line of history.txt, without the line feed. Jepsen prints the error without
// quotes.
func appendPrinted(dst []byte, op *history.Op) []byte {
	without := *op
	without.Error = nil
	dst = appendColumns(dst, &without)
	if len(op.Error) == 0 {
		return dst
	}

	dst = append(dst, '\t')
	for rest := appendValue(nil, op.Error, "error"); len(rest) > 0; {
		if rest[0] != '"' {
			dst = append(dst, rest[0])
			rest = rest[1:]
			continue
		}
		end := stringEnd(rest, 0)
		dst = append(dst, jsontext.Unquote(rest[:end])...)
		rest = rest[end:]
	}
	return dst
}

// appendColumns appends an operation as tab-separated columns, as it appears in
// jepsen.log.
func appendColumns(dst []byte, op *history.Op) []byte {
	dst = appendProcess(dst, op.Process)
	dst = append(dst, "\t:"...)
	dst = append(dst, op.Type.String()...)
	dst = append(dst, "\t:"...)
	dst = append(dst, op.F...)
	dst = append(dst, '\t')
	dst = appendOpValue(dst, op)

	if len(op.Error) > 0 {
		dst = append(dst, '\t')
		dst = appendValue(dst, op.Error, "error")
	}
	return dst
}

func appendProcess(dst []byte, process int) []byte {
	if process == history.Nemesis {
		return append(dst, ":nemesis"...)
	}
	return strconv.AppendInt(dst, int64(process), 10)
}

func appendOpValue(dst []byte, op *history.Op) []byte {
	if op.Process == history.Nemesis {
		return appendFault(dst, op.Value)
	}
	return appendValue(dst, op.Whole(), "value")
}

// appendFault appends the value of a nemesis operation. Words become keywords,
// and node names stay strings. For example, a partition is [:isolated {"n1"
// #{"n2"}}] and a kill is {"n1" :killed}.
func appendFault(dst, value []byte) []byte {
	if len(value) == 0 {
		return append(dst, "nil"...)
	}

	switch value[0] {
	case '"':
		return appendValue(dst, value, "type")
	case '[':
		parts := jsontext.In(value)
		if !parts.Next() || string(parts.Value) != `"isolated"` {
			return appendValue(dst, value, "")
		}
		dst = append(dst, "[:isolated"...)
		for parts.Next() {
			dst = appendFault(append(dst, ' '), parts.Value)
		}
		return append(dst, ']')
	case '{':
		return appendNodeStates(dst, value)
	}
	return appendValue(dst, value, "")
}

// appendNodeStates appends an object that maps nodes to their states. A state that is a list becomes a set.
func appendNodeStates(dst, object []byte) []byte {
	dst = append(dst, '{')
	first := true
	jsontext.Fields(object, func(node, state []byte) bool {
		if !first {
			dst = append(dst, ", "...)
		}
		first = false
		dst = append(dst, node...)
		dst = append(dst, ' ')

		if state[0] == '[' {
			set := appendValue(nil, state, "")
			dst = append(dst, "#{"...)
			dst = append(dst, set[1:len(set)-1]...)
			dst = append(dst, '}')
		} else {
			dst = appendValue(dst, state, "type")
		}
		return true
	})
	return append(dst, '}')
}

func writeLines(to io.Writer, h history.History, form func([]byte, *history.Op) []byte) error {
	var line []byte
	for i := range h {
		line = append(form(line[:0], &h[i]), '\n')
		if _, err := to.Write(line); err != nil {
			return err
		}
	}
	return nil
}

// log writes jepsen.log, which consists of the command line, an entry for each
// operation, and the results.
type log struct {
	to      io.Writer
	started time.Time
	line    []byte
	err     error
}

// entry starts a log entry. The text {GMT} is a fixed part of the format,
// whatever the actual time zone.
func (l *log) entry(at time.Duration, thread, logger string) {
	l.line = l.started.Add(at).AppendFormat(l.line[:0], "2006-01-02 15:04:05,000")
	for _, part := range []string{"{GMT}\tINFO\t[jepsen ", thread, "] jepsen.", logger, ": "} {
		l.line = append(l.line, part...)
	}
}

func (l *log) end() {
	if l.err == nil {
		_, l.err = l.to.Write(append(l.line, '\n'))
	}
}

func (l *log) add(at time.Duration, text string) {
	l.entry(at, "test runner", "core")
	l.line = append(l.line, text...)
	l.end()
}

func writeLog(w io.Writer, out *testbench.Outcome, results []byte) error {
	l, last := logRun(w, out)
	for _, text := range []string{"Run complete, writing", "Analyzing...", "Analysis complete"} {
		l.add(last, text)
	}
	l.add(last, string(results)+"\n\n\n"+LastLine(out.Results.Valid))
	return l.err
}

// writeFailedLog writes the log of a run that failed before it could be
// checked.
func writeFailedLog(w io.Writer, out *testbench.Outcome, failure string) error {
	l, last := logRun(w, out)
	l.add(last, "Test crashed!\n"+failure)
	return l.err
}

// logRun logs the command line and the operations, and returns the time of the last one.
func logRun(w io.Writer, out *testbench.Outcome) (*log, time.Duration) {
	l := &log{to: w, started: out.Run.Started}
	l.add(0, jepsenlog.CommandMessage(redact.Args(out.Meta.Flags)))

	workers := out.Options.Workers()
	var last time.Duration
	for i := range out.History {
		op := &out.History[i]
		thread := "worker nemesis"
		if op.Process != history.Nemesis {
			thread = string(appendProcess([]byte("worker "), op.Process%workers))
		}
		l.entry(op.Time, thread, "util")
		l.line = appendColumns(l.line, op)
		l.end()
		last = op.Time
	}
	return l, last
}
