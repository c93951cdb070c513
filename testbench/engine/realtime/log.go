package realtime

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"eddy/testbench"
	"eddy/workload/report"
)

// nodeLog takes what one incarnation of a node writes to its stderr. All incarnations append to one file. When that
// exceeds its limit, its second half is cut off, so that a node that floods stderr does not fill the disk. The file
// keeps how the node started and how it ended.
type nodeLog struct {
	file     *os.File
	bytes    int64 // in the file
	bytesMax int64 // 0: no limit
	cut      int64 // bytes that were cut off
	last     report.Tail
}

func openLog(path string, bytesMax int64) (*nodeLog, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	before, err := file.Seek(0, io.SeekEnd)
	return &nodeLog{file: file, bytes: before, bytesMax: bytesMax}, err
}

// logBytesMax is the limit of each log. Logs of traced nodes have none, because a trace with a gap is of no use.
func logBytesMax(o *testbench.Options) int64 {
	for _, text := range slices.Concat(o.Args, o.Env) {
		if strings.HasPrefix(text, "--trace") || strings.HasPrefix(text, "EDDY_TRACE=") {
			return 0
		}
	}
	return o.StoreBytesMax
}

// Write never fails: a node runs on when the disk is full.
func (l *nodeLog) Write(text []byte) (int, error) {
	if kept := l.bytesMax / 2; kept > 0 && l.bytes+int64(len(text)) > l.bytesMax && l.file.Truncate(kept) == nil {
		l.cut += l.bytes - kept
		n, _ := fmt.Fprintf(l.file, "\n[eddy: %d MiB omitted here]\n", (l.bytes-kept)>>20)
		l.bytes = kept + int64(n)
	}
	n, _ := l.file.Write(text)
	l.bytes += int64(n)
	return l.last.Write(text)
}

// copy copies the stderr of a node. It calls show for each line, unless show is nil.
func (l *nodeLog) copy(from io.Reader, show func(line string)) {
	defer l.file.Close()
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
		cut := int64(0)
		for _, p := range e.processes {
			select {
			case <-p.ended:
				if p.id == id {
					cut += p.log.cut
				}
			default: // it did not end in time
			}
		}
		if cut > 0 {
			warnings = append(warnings, fmt.Sprintf("%s wrote more than %d MiB to stderr: %d MiB are missing from the middle of its log. --store-max sets the limit.", id, e.options.StoreBytesMax>>20, cut>>20))
		}
	}
	return warnings
}
