package realtime

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"eddy/internal/loggap"
	"eddy/testbench"
	"eddy/workload/report"
)

// nodeLog takes what one incarnation of a node writes to its stderr. All incarnations append to one file. When that
// exceeds its limit, its second half is cut off, so that a node that floods stderr does not fill the disk. The file
// keeps how the node started and how it ended. A trace with a gap would show wrong causes, so trace records end for
// good at a smaller size, which leaves space for metrics, warnings and a panic.
type nodeLog struct {
	file     *os.File
	bytes    int64 // in the file
	bytesMax int64 // 0: no limit
	cut      int64 // bytes that were cut off
	last     report.Tail

	traced     bool   // the node was asked for a trace
	traceEnded bool   // records are being dropped
	partial    []byte // start of an incomplete line of a traced node
}

func openLog(path string, o *testbench.Options) (*nodeLog, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	before, err := file.Seek(0, io.SeekEnd)
	return &nodeLog{file: file, bytes: before, bytesMax: o.StoreBytesMax, traced: isTraced(o)}, err
}

func isTraced(o *testbench.Options) bool {
	return slices.ContainsFunc(slices.Concat(o.Args, o.Env), func(text string) bool {
		return strings.HasPrefix(text, "--trace") || strings.HasPrefix(text, "EDDY_TRACE=")
	})
}

// partialBytesMax is the length from which an incomplete line is written without waiting for its end.
const partialBytesMax = 1 << 20

// Write never fails: a node runs on when the disk is full.
func (l *nodeLog) Write(text []byte) (int, error) {
	if l.traced && l.bytesMax > 0 {
		l.store(l.limitTrace(text))
	} else {
		l.store(text)
	}
	return l.last.Write(text)
}

// limitTrace returns the lines that text completes, without the records that exceed the limit of the trace.
func (l *nodeLog) limitTrace(text []byte) (kept []byte) {
	text = append(l.partial, text...)
	end := bytes.LastIndexByte(text, '\n') + 1
	if len(text)-end > partialBytesMax {
		end = len(text)
	}
	text, l.partial = text[:end], bytes.Clone(text[end:])
	if !l.traceEnded && l.bytes+int64(len(text)) <= l.bytesMax/8*7 {
		return text
	}
	for line := range bytes.Lines(text) {
		if !bytes.HasPrefix(line, []byte(`{"time":`)) || bytes.Contains(line[:min(len(line), 64)], []byte(`"event":"metrics"`)) {
			kept = append(kept, line...)
		} else if !l.traceEnded {
			kept, l.traceEnded = append(kept, loggap.Line(time.Now(), "the trace has reached --store-max")...), true
		}
	}
	return kept
}

func (l *nodeLog) store(text []byte) {
	if kept := l.bytesMax / 2; kept > 0 && l.bytes+int64(len(text)) > l.bytesMax && l.file.Truncate(kept) == nil {
		l.cut += l.bytes - kept
		n, _ := fmt.Fprintf(l.file, "\n[eddy: %d MiB omitted here]\n", (l.bytes-kept)>>20)
		l.bytes = kept + int64(n)
	}
	n, _ := l.file.Write(text)
	l.bytes += int64(n)
}

// copy copies the stderr of a node. It calls show for each line, unless show is nil.
func (l *nodeLog) copy(from io.Reader, show func(line string)) {
	defer l.file.Close()
	defer func() { l.store(l.partial) }()
	if show == nil {
		_, _ = io.Copy(l, from)
		return
	}
	source := bufio.NewReaderSize(from, 64<<10)
	for {
		part, err := source.ReadSlice('\n')
		if len(part) > 0 {
			_, _ = l.Write(part)
			show(strings.TrimRight(string(part), "\r\n"))
		}
		if err != nil && err != bufio.ErrBufferFull {
			return
		}
	}
}

// cutLogs returns a warning for each node whose log was cut.
func (e *engine) cutLogs() (warnings []string) {
	for _, id := range e.options.Nodes() {
		cut, traceEnded := int64(0), false
		for _, p := range e.processes {
			select {
			case <-p.ended:
				if p.id == id {
					cut, traceEnded = cut+p.log.cut, traceEnded || p.log.traceEnded
				}
			default: // it did not end in time
			}
		}
		if traceEnded {
			warnings = append(warnings, fmt.Sprintf("The trace of %s ends early, because its log is limited to %d MiB. --store-max sets the limit.", id, e.options.StoreBytesMax>>20))
		}
		if cut > 0 {
			warnings = append(warnings, fmt.Sprintf("%s wrote more than %d MiB to stderr: %d MiB are missing from the middle of its log. --store-max sets the limit.", id, e.options.StoreBytesMax>>20, cut>>20))
		}
	}
	return warnings
}
