package trace

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/base/glob"
	"eddy/internal/base/textfile"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/workloadkit/carriers"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/history"
)

// Run gives access to the files of one run.
type Run struct {
	Dir      string   // the run's directory; empty if it was opened from individual log files
	Logs     []string // paths of the node logs, sorted
	Messages string   // path of the network's journal; empty if there is none
	History  string   // path of the history; empty if there is none
	Values   []string // message fields that carry client values; empty if unknown

	// Sampled is the time at which the network's journal grew too large and switched to sampling messages. It is 0 if
	// the journal is complete.
	Sampled time.Duration

	ctx        context.Context // see [OpenContext]; may be nil
	began      int64
	started    int64             // the start according to run.json or Maelstrom's log; 0 if neither has it
	maelstrom  bool              // Maelstrom runs the test, and announces its start only after the nodes have started
	simulated  int64             // the real time at which a simulated run was stored; 0 for other runs
	traceFlag  bool              // the command line of the run mentions a trace
	untraced   bool              // there is a journal, and no node recorded anything
	actorsOnly bool              // there is a journal, and the nodes recorded their actors but not their own I/O
	held       map[string][]byte // the files of a run in memory
	carriers   *carriers.Rule    // nil until it is needed
	incomplete map[string]bool   // the logs that are missing records; nil until [Run.Visit] has read all logs

	activity *activity     // nil until it is needed
	doubts   *exits.Doubts // nil until it is needed
}

// FormatVersion is the format version of a run's files, which is stored in run.json. A run has version 1 if run.json
// has no version, or if its history stores every read in full; see [history.FormatVersion].
const FormatVersion = history.FormatVersion

// Engine names in run.json.
const (
	simulator = "simulator"
	maelstrom = "Maelstrom"
)

// Names of files in the directory of a run.
const (
	LogDir       = "node-logs"
	MessagesFile = "messages.jsonl"
	HistoryFile  = "history.jsonl"
	RunFile      = runfiles.ManifestFile
	ResultsFile  = runfiles.ResultsFile
)

// Open opens a run directory, or a list of log files. It reads just enough to determine when the run began.
func Open(paths ...string) (*Run, error) { return OpenContext(context.Background(), paths...) }

// OpenContext is like [Open], but every pass over the run's logs or messages fails once ctx is done.
func OpenContext(ctx context.Context, paths ...string) (*Run, error) {
	r := &Run{ctx: ctx}
	if err := r.locate(paths); err != nil {
		return nil, err
	}
	if len(r.Logs) == 0 && r.Messages == "" && r.History == "" {
		return nil, fmt.Errorf("open a trace: found neither logs nor %s in %s: expected the directory of a run",
			MessagesFile, strings.Join(paths, " "))
	}

	slices.SortFunc(r.Logs, CompareNames)
	return r, r.findStart()
}

// locate finds the files that the paths name.
func (r *Run) locate(paths []string) error {
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("open a trace: %s does not exist: expected the directory of a run, such as store/latest",
				path)
		case err != nil:
			return fmt.Errorf("open a trace: %w", err)
		case info.Mode()&fs.ModeNamedPipe != 0:
			return fmt.Errorf("open a trace: %s is a pipe, but logs are read more than once: save it to a file first",
				path)
		case !info.IsDir():
			r.Logs = append(r.Logs, path)
		case len(paths) > 1:
			return fmt.Errorf("open a trace: %s is a directory: "+
				"expected a single run directory or a list of log files", path)
		default:
			if err := r.find(path); err != nil {
				return err
			}
		}
	}
	return nil
}

// Held returns an in-memory Run. The files map holds the content of each file, keyed by its name in a run directory.
// The values argument becomes [Run.Values].
func Held(files map[string][]byte, values []string) (*Run, error) {
	r := &Run{Values: values, held: files}
	for name := range files {
		switch {
		case path.Dir(name) == LogDir:
			r.Logs = append(r.Logs, name)
		case name == MessagesFile:
			r.Messages = name
		case name == HistoryFile:
			r.History = name
		case name == RunFile:
			var made runfiles.Manifest
			if json.Unmarshal(files[name], &made) == nil && !made.Started.IsZero() {
				r.started = made.Started.UnixNano()
			}
		}
	}

	slices.SortFunc(r.Logs, CompareNames)
	return r, r.findStart()
}

// open opens a file of the run, which may be gzipped.
func (r *Run) open(path string) (io.ReadCloser, error) {
	if r.held != nil {
		return io.NopCloser(bytes.NewReader(r.held[path])), nil
	}

	file, err := textfile.OpenBinary(path)
	if err != nil {
		return nil, err
	}
	if !isGzip(file) {
		return file, nil
	}

	plain, err := gzip.NewReader(file)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("unzip %s: %w", path, err), file.Close())
	}
	return struct {
		io.Reader
		io.Closer
	}{plain, file}, nil
}

func isGzip(file io.ReaderAt) bool {
	var magic [2]byte
	_, err := file.ReadAt(magic[:], 0)
	return err == nil && string(magic[:]) == "\x1f\x8b"
}

// logsIn returns the node logs of the run in dir. A gzipped log counts unless the plain one exists too.
func logsIn(dir string) []string {
	logs := glob.In(dir, LogDir+"/*.log")
	hasPlainLog := func(zipped string) bool { return slices.Contains(logs, strings.TrimSuffix(zipped, ".gz")) }
	return append(logs, slices.DeleteFunc(glob.In(dir, LogDir+"/*.log.gz"), hasPlainLog)...)
}

// find looks for the files of a run in its directory, or in that of its logs.
func (r *Run) find(dir string) error {
	if filepath.Base(dir) == LogDir {
		dir = filepath.Dir(dir)
	}
	r.Dir = dir
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		r.Dir = resolved
	}

	r.Logs = logsIn(r.Dir)
	for name, field := range map[string]*string{MessagesFile: &r.Messages, HistoryFile: &r.History} {
		path := filepath.Join(r.Dir, name)
		if _, err := os.Stat(path); err == nil {
			*field = path
		} else if !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("open a trace: %w", err)
		}
	}
	return r.readManifest()
}

// readManifest takes what the run needs from run.json, or else from Maelstrom's log.
func (r *Run) readManifest() error {
	manifest, found, err := runfiles.ReadManifest(r.Dir)
	if err != nil {
		return fmt.Errorf("open a trace: read %s: %w", RunFile, err)
	}
	if !found {
		if start := jepsenlog.Start(r.Dir); !start.IsZero() {
			r.started = start.UnixNano()
		}
		r.maelstrom = jepsenlog.Exists(r.Dir)
		return nil
	}

	r.Values = manifest.Values
	r.maelstrom = manifest.Engine == maelstrom
	r.traceFlag = slices.ContainsFunc(manifest.Flags, func(flag string) bool {
		return strings.HasPrefix(flag, "--trace")
	})
	if info, err := os.Stat(filepath.Join(r.Dir, RunFile)); err == nil && manifest.Engine == simulator {
		r.simulated = info.ModTime().UnixNano()
	}
	if !manifest.Started.IsZero() {
		r.started = manifest.Started.UnixNano()
	}
	return nil
}

// CompareNames compares node names in natural order, so that n2 precedes n10.
func CompareNames(a, b string) int {
	if len(a) != len(b) {
		return len(a) - len(b)
	}
	return strings.Compare(a, b)
}

// eachLine calls each for every line of a file, with the results of [lines.next].
func (r *Run) eachLine(path string, each func(line []byte, whole bool) error) error {
	return r.eachLogLine(path, func(line, _ []byte, whole bool) error { return each(line, whole) })
}

// eachLogLine is like eachLine, but also passes the start of the text that follows each line.
func (r *Run) eachLogLine(path string, each func(line, following []byte, whole bool) error) error {
	file, err := r.open(path)
	if err != nil {
		return fmt.Errorf("read a trace: %w", err)
	}
	defer file.Close()

	in := newLines(interruptible{r.ctx, file}, readBytes)
	for {
		line, whole, err := in.next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
		line, following := in.lookAhead(line)
		if err := each(line, following, whole); err != nil {
			return err
		}
	}
}

// Untraced reports whether no node recorded anything, so that all records come from the network's journal.
func (r *Run) Untraced() bool { return r.untraced }

// Inferred reports whether the records of the nodes' input and output come from the network's journal, so that their
// causes are inferred. That is the case if the nodes recorded nothing, or only their actors.
func (r *Run) Inferred() bool { return r.untraced || r.actorsOnly }

// Virtual reports whether the run used the simulator's virtual time, so that its seed determines every record.
func (r *Run) Virtual() bool {
	sinceEpoch := time.Unix(0, r.began).Sub(actor.NewSimulator(0).Now())
	beganNearEpoch := sinceEpoch >= 0 && sinceEpoch < 24*time.Hour
	return r.simulated != 0 || r.held != nil || beganNearEpoch
}

// Start returns the start of the run, in ns since 1970. [Record.At] and the times in the history and the journal are
// relative to it. If the run has no network journal, it is the time of the first record.
func (r *Run) Start() int64 { return r.began }
