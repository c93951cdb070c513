package loggap

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"
)

// LimitVariable is the name of the environment variable that tells a node the size limit of its log, in bytes. It is
// set under Maelstrom, which writes the logs itself.
const LimitVariable = "EDDY_LOG_MAX"

// TraceEnded is the reason in the [Line] that ends a trace at its limit.
const TraceEnded = "the trace has reached --store-max"

// Limit bounds the size of one node's log. A trace with a gap would show wrong causes, so trace records end for good at
// seven eighths of the limit, which leaves space for metrics, warnings and a panic. If the file still exceeds the
// limit, its second half is cut off, so that it keeps how the node started and how it ended.
type Limit struct {
	BytesMax   int64 // 0 means no limit
	Bytes      int64 // size of the log
	Traced     bool  // the node was asked for a trace
	TraceEnded bool  // records are being dropped
	Cut        int64 // number of bytes that were cut off

	partial []byte // start of an incomplete line of a traced node
}

// partialBytesMax is the length from which an incomplete line is passed on without waiting for its end.
const partialBytesMax = 1 << 20

// Filter returns the lines that text completes, without the records that exceed the limit of the trace. The caller
// writes them with [Limit.Append], or else adds their length to Bytes.
func (l *Limit) Filter(text []byte) (kept []byte) {
	if !l.Traced || l.BytesMax <= 0 {
		return text
	}

	if len(l.partial) > 0 {
		text = append(l.partial, text...)
	}
	end := bytes.LastIndexByte(text, '\n') + 1
	if len(text)-end > partialBytesMax {
		end = len(text)
	}
	l.partial = bytes.Clone(text[end:])
	text = text[:end]

	space := l.traceBytesMax() - l.Bytes
	if !l.TraceEnded && int64(len(text)) <= space {
		return text
	}

	for line := range bytes.Lines(text) {
		at, isRecord := recordTime(line)
		fits := !l.TraceEnded && int64(len(kept)+len(line)) <= space
		switch {
		case !isRecord || fits:
			kept = append(kept, line...)
		case !l.TraceEnded:
			kept = append(kept, Line(at, TraceEnded)...)
			l.TraceEnded = true
		}
	}
	return kept
}

func (l *Limit) traceBytesMax() int64 { return l.BytesMax / 8 * 7 }

// recordTime returns the time of a trace record, and false for any other line. That time is virtual in a simulation.
func recordTime(line []byte) (at time.Time, isRecord bool) {
	start, isRecord := bytes.CutPrefix(line[:min(len(line), 64)], []byte(`{"time":`))
	digits, _, _ := bytes.Cut(start, []byte(","))
	nanos, _ := strconv.ParseInt(string(digits), 10, 64)
	return time.Unix(0, nanos), isRecord && !bytes.Contains(start, []byte(`"event":"metrics"`))
}

// Rest returns the incomplete last line that Filter has held back.
func (l *Limit) Rest() []byte {
	rest := l.partial
	l.partial = nil
	return rest
}

// Append writes text to the log's file, which must be open for appending.
func (l *Limit) Append(file *os.File, text []byte) error {
	kept := l.BytesMax / 2
	mustCut := kept > 0 && l.Bytes > kept && l.Bytes+int64(len(text)) > l.BytesMax
	if mustCut && file.Truncate(kept) == nil {
		l.Cut += l.Bytes - kept
		n, _ := fmt.Fprintf(file, "\n[eddy: %d MiB omitted here]\n", (l.Bytes-kept)>>20)
		l.Bytes = kept + int64(n)
	}

	n, err := file.Write(text)
	l.Bytes += int64(n)
	return err
}

// MarksLimit reports whether a [Limit] has written a line, in the place of others that it has removed.
func MarksLimit(line []byte) bool {
	return bytes.HasPrefix(line, []byte("[eddy: ")) || bytes.HasSuffix(line, []byte(`"error":"`+TraceEnded+`"}`))
}

// Inspect sets TraceEnded for a log that a node has limited itself. It reads nothing of a file below half the limit.
func (l *Limit) Inspect(path string) {
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close()
	if l.BytesMax <= 0 {
		return
	}

	marker := fmt.Appendf(nil, `"event":%q,"error":%q}`+"\n", Event, TraceEnded)
	lines := bufio.NewReader(io.NewSectionReader(file, l.BytesMax/2, l.BytesMax))
	for !l.TraceEnded {
		line, err := lines.ReadSlice('\n')
		l.TraceEnded = bytes.HasSuffix(line, marker)
		if err != nil && err != bufio.ErrBufferFull {
			return
		}
	}
}

// Warnings returns a sentence for each way in which the limit has shortened the log of a node.
func (l *Limit) Warnings(node string) (all []string) {
	if l.TraceEnded {
		all = append(all, fmt.Sprintf("The trace of %s ends early, because its log is limited to %d MiB. "+
			"--store-max sets the limit.", node, l.BytesMax>>20))
	}
	if l.Cut > 0 {
		all = append(all, fmt.Sprintf("%s wrote more than %d MiB to stderr: "+
			"%d MiB are missing from the middle of its log. "+
			"--store-max sets the limit.", node, l.BytesMax>>20, l.Cut>>20))
	}
	return all
}
