package trace

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/base/textfile"
	"eddy/internal/logformat/jepsenlog"
)

// Watcher reads the logs of a run while its nodes write them. It is not safe for concurrent use.
type Watcher struct {
	paths     []string
	dir       string                 // the run's directory with links resolved; empty for individual log files
	began     int64                  // the start of the run in ns since 1970; 0 until it is known
	logs      map[string]*watchedLog // by path
	changed   time.Time              // the latest modification of a log
	maelstrom bool                   // Maelstrom runs the test
	pending   bool                   // Maelstrom has not announced the start of the run yet
	parser    *parser
}

// watchedLog is the state of one log.
type watchedLog struct {
	offset int64 // the number of bytes that have been consumed
	reader *logReader
}

// The logs of a running cluster may stay unchanged for this long. In the directory of a run, the results usually mark
// the end, and nodes without metrics are silent during the 10 s of recovery. For single logs, silence is the only sign.
const (
	runQuietMax = 15 * time.Second
	logQuietMax = 3 * time.Second
)

// Watch returns a watcher for the directory of a run, or for log files. The logs need not exist yet. If the directory
// is a symbolic link, such as store/latest, it is resolved once, when Watch is called.
func Watch(paths ...string) (*Watcher, error) {
	w := &Watcher{paths: paths, logs: make(map[string]*watchedLog), parser: newParser()}
	r := &Run{}
	if err := r.locate(paths); err != nil {
		return nil, err
	}

	w.dir = r.Dir
	if w.dir != "" {
		info, err := os.Stat(filepath.Join(w.dir, RunFile))
		if err == nil {
			w.changed = info.ModTime()
		} else if len(r.Logs) == 0 && !r.maelstrom {
			return nil, fmt.Errorf("open a trace: found neither logs nor %s in %s: expected the directory of a run",
				RunFile, paths[0])
		}
	}
	w.maelstrom = r.maelstrom
	w.pending = r.maelstrom && r.started == 0

	slices.SortFunc(r.Logs, CompareNames)
	if len(r.Logs) > 0 && r.started == 0 {
		if err := r.findStart(); err != nil {
			return nil, err
		}
	}
	w.began = cmp.Or(r.started, r.began)
	return w, nil
}

// Dir returns the directory of the run, or "" if individual log files are watched.
func (w *Watcher) Dir() string { return w.dir }

// Replaced reports whether the watched path is a symbolic link that now points to another run.
func (w *Watcher) Replaced() bool {
	if w.dir == "" {
		return false
	}
	r := &Run{}
	return r.locate(w.paths) == nil && r.Dir != w.dir
}

// Finished reports whether the run has stored its results.
func (w *Watcher) Finished() bool {
	return w.dir != "" && slices.ContainsFunc([]string{ResultsFile, "results.edn"}, func(name string) bool {
		_, err := os.Stat(filepath.Join(w.dir, name))
		return err == nil
	})
}

// awaitsStart reports whether Maelstrom may still announce the start of the run. Until then, records have no time.
func (w *Watcher) awaitsStart() bool {
	if !w.pending {
		return false
	}
	for _, name := range []string{RunFile, jepsenlog.File, "maelstrom.log"} {
		if info, err := os.Stat(filepath.Join(w.dir, name)); err == nil && info.ModTime().After(w.changed) {
			w.changed = info.ModTime()
		}
	}

	running := w.Running() // Check this first, because the start is stored before the results.
	r := &Run{}
	if r.find(w.dir) == nil && r.started != 0 {
		w.began = r.started
	}
	w.pending = running && r.started == 0
	return w.pending
}

// Running reports whether the run appears to be in progress: it has no results, and its files changed recently. Call
// [Watcher.Poll] first.
func (w *Watcher) Running() bool {
	if w.dir == "" {
		return time.Since(w.changed) < logQuietMax
	}
	return !w.Finished() && time.Since(w.changed) < runQuietMax
}

// Poll reads the complete lines that were added since the last call, one file at a time. It calls the record callback
// for each trace record and each ordinary log line (one with a Level), and the metrics callback for each metrics line.
// Under Maelstrom, it reads nothing until the history has begun.
func (w *Watcher) Poll(record func(e *Record), metrics func(m *MetricsLine)) error {
	return w.poll(true, func(reader *logReader, kind lineKind) {
		switch kind {
		case lineRecord, lineLog:
			record(&w.parser.record)
		case lineMetrics:
			if m := w.parser.metrics(reader.path, w.began); m != nil {
				metrics(m)
			}
		}
	})
}

// PollAllLines is like [Watcher.Poll], but passes plain lines instead of metrics, as [Run.MergedWithAllLines] does.
// Such a line has a time only if the test bench has already stored it. It is intended for Eddy's own analyses.
func (w *Watcher) PollAllLines(each func(e *Record)) error {
	return w.poll(false, func(_ *logReader, kind lineKind) {
		if e := &w.parser.record; kind == lineRecord || kind == lineLog || e.Log.IsListed() {
			each(e)
		}
	})
}

// poll calls each after the parser has read a new line.
func (w *Watcher) poll(skipsPlain bool, each func(*logReader, lineKind)) error {
	if w.awaitsStart() {
		return nil
	}
	paths := w.paths
	if w.dir != "" {
		paths = logsIn(w.dir)
		slices.SortFunc(paths, CompareNames)
	}

	for _, path := range paths {
		err := w.read(path, func(reader *logReader, line, following []byte) {
			reader.began = w.began
			reader.skipsPlain = skipsPlain
			kind := reader.read(line, following)

			if e := &w.parser.record; w.began == 0 && kind != lineForeign {
				w.began = e.Time - int64(w.parser.interval)
				e.At = w.parser.interval
			}
			each(reader, kind)
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // Maelstrom moves its links at the end of a run
			return fmt.Errorf("read a trace: %w", err)
		}
	}
	return nil
}

// read calls each for the new complete lines of a log.
func (w *Watcher) read(path string, each func(reader *logReader, line, following []byte)) error {
	file, err := textfile.OpenBinary(path)
	if err != nil {
		return err
	}
	defer file.Close()

	info, err := file.Stat()
	if err != nil {
		return err
	}
	if info.ModTime().After(w.changed) {
		w.changed = info.ModTime()
	}

	run := &Run{Dir: w.dir, maelstrom: w.maelstrom}
	log := w.logs[path]
	if log == nil || info.Size() < log.offset { // The log is new, or it was truncated or replaced.
		log = &watchedLog{reader: run.newLogReader(path, w.parser, nil)}
		w.logs[path] = log
	}
	log.reader.assigner.times.Refresh()

	start := log.offset
	if isGzip(file) { // It does not grow, so it is read once.
		log.offset = info.Size()
		if start > 0 {
			return nil
		}
		return run.eachLogLine(path, func(line, following []byte, _ bool) error {
			each(log.reader, line, following)
			return nil
		})
	}

	log.offset, err = lastLineEnd(file, start, info.Size())
	size := log.offset - start
	if err != nil || size == 0 {
		return err
	}

	in := newLines(io.NewSectionReader(file, start, size), int(min(size+16, readBytes)))
	for {
		line, _, err := in.next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		line, following := in.lookAhead(line)
		each(log.reader, line, following)
	}
}

// lastLineEnd returns the offset after the last line feed between from and to, or from if there is none.
func lastLineEnd(file io.ReaderAt, from, to int64) (int64, error) {
	var block [4096]byte
	for to > from {
		start := max(from, to-int64(len(block)))
		n, err := file.ReadAt(block[:to-start], start)
		if err != nil && !errors.Is(err, io.EOF) {
			return from, err
		}
		if i := bytes.LastIndexByte(block[:n], '\n'); i >= 0 {
			return start + int64(i) + 1, nil
		}
		to = start
	}
	return from, nil
}
