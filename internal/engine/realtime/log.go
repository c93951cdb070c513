package realtime

import (
	"bufio"
	"io"
	"os"
	"slices"
	"strings"

	"eddy/internal/logformat/loggap"
	"eddy/testbench"
	"eddy/workload/report"
)

// nodeLog receives the stderr of one incarnation of a node. All incarnations append to the same file.
type nodeLog struct {
	file  *os.File
	limit loggap.Limit
	last  report.Tail
}

func openLog(path string, o *testbench.Options) (*nodeLog, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}

	before, err := file.Seek(0, io.SeekEnd)
	limit := loggap.Limit{BytesMax: o.StoreBytesMax, Bytes: before, Traced: isTraced(o)}
	return &nodeLog{file: file, limit: limit}, err
}

func isTraced(o *testbench.Options) bool {
	return slices.ContainsFunc(slices.Concat(o.Args, o.Env), func(text string) bool {
		return strings.HasPrefix(text, "--trace") || strings.HasPrefix(text, "EDDY_TRACE=")
	})
}

// Write never fails, so that a node keeps running when the disk is full.
func (l *nodeLog) Write(text []byte) (int, error) {
	_ = l.limit.Append(l.file, l.limit.Filter(text))
	return l.last.Write(text)
}

// copy copies a node's stderr to the log. If show is not nil, it is called for each line.
func (l *nodeLog) copy(from io.Reader, show func(line string)) {
	defer l.file.Close()
	defer func() { _ = l.limit.Append(l.file, l.limit.Rest()) }()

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

// cutLogs returns a warning for each node whose log was truncated.
func (e *engine) cutLogs() (warnings []string) {
	for _, id := range e.options.Nodes() {
		all := loggap.Limit{BytesMax: e.options.StoreBytesMax}
		for _, p := range e.processes {
			select {
			case <-p.ended:
				if p.id == id {
					all.Cut += p.log.limit.Cut
					all.TraceEnded = all.TraceEnded || p.log.limit.TraceEnded
				}
			default: // The process did not exit in time.
			}
		}
		warnings = append(warnings, all.Warnings(id)...)
	}
	return warnings
}
