package recheck

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/glob"
	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored"
	"eddy/internal/stored/actorevents"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/report"
)

// Engine is the name of the real Maelstrom in reports and in run.json.
const Engine = "Maelstrom"

// historyFiles lists the names of a run's history, starting with the best format.
var historyFiles = []string{"history.jsonl", "history.edn", "history.edn.gz", "history.jsonl.gz", "history.txt"}

// Checker computes the verdict on a stored run. The caller may change the exported fields before it calls a method, and
// must call [Checker.Close]. A Checker is not safe for concurrent use.
type Checker struct {
	Dir         string
	HistoryFile string            // the path of the history; empty if the run has none
	Options     testbench.Options // the defaults, as far as the run does not say
	// Meta describes the run for a report. Its NodeOf is nil unless the options are known, and its Dir is empty for a
	// history on its own.
	Meta report.Meta

	Interrupted bool          // the run is known to have been stopped early, whatever its files say
	SearchBytes int           // see [checker.Options]
	SearchTime  time.Duration // see [checker.Options]
	// Target is the new directory to which [Checker.Convert] writes. If it is empty, a temporary one is used.
	Target string

	manifest   *runfiles.Manifest // nil unless the run is Eddy's
	test       *jepsenstore.Test  // nil unless the run is in Maelstrom's store
	isSeparate bool               // the history is none of the run's files, although it may lie among them
	wholeLists bool               // the history must not use [history.Op.List]

	// The other fields are set on first use.
	ending     *ending.Ending
	history    *loadedHistory
	journal    *jepsenstore.Journal
	logs       *actorevents.Evidence
	conversion conversion
}

// ParseFlags returns the options that the arguments of Maelstrom give a test.
type ParseFlags func(flags []string) (testbench.Options, error)

// NewChecker returns a checker for the run in a directory, or for the run to which a history file belongs. It reads
// only the options. If they do not name the workload, it is the name of the run's parent directory, as in a store.
func NewChecker(path string, workloads workload.Workloads, parse ParseFlags) (*Checker, error) {
	r := &Checker{Dir: path, Options: testbench.Defaults(workloads)}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		r.HistoryFile = firstIn(path, historyFiles...)
	} else {
		name := filepath.Base(path)
		r.Dir = filepath.Dir(path)
		r.HistoryFile = path
		r.isSeparate = !slices.Contains(historyFiles, name) && name != jepsenlog.File
	}
	r.Options.Workload = parentName(r.Dir)

	run := model.Open(r.Dir)
	known, err := run.HasManifest()
	if err != nil {
		return nil, err
	}
	if known {
		r.takeManifest(run)
		r.takeInnerTest()
	} else {
		r.takeLog(parse)
	}

	if r.isSeparate {
		r.Meta = report.Meta{NodeOf: r.Meta.NodeOf}
	}
	return r, nil
}

// takeManifest takes the options of a run of Eddy.
func (r *Checker) takeManifest(run *model.Run) {
	made := run.Manifest()
	r.manifest = made
	r.Interrupted = made.Interrupted
	r.Meta = report.Meta{Engine: made.Engine, Flags: made.Flags, Dir: r.Dir, NodeOf: run.NodeOf()}

	o := &r.Options
	o.Workload = made.Workload
	o.NodeCount = made.Nodes
	o.NodeNames = made.NodeNames
	o.Concurrency = made.Concurrency
	o.Availability = made.Availability
	o.ConsistencyModels = made.ConsistencyModels
	o.Strict = made.Strict
	o.Lenient = made.Lenient
	o.KillsForget = made.KillsForget
	o.LatencyMs = made.LatencyMs
}

// takeInnerTest makes a run that Eddy has started under Maelstrom read Maelstrom's files, if it has no history yet.
func (r *Checker) takeInnerTest() {
	if r.HistoryFile != "" {
		return
	}

	end := r.Ending()
	if end.IsUnfinished() && end.Test != nil {
		r.test = end.Test
		r.Dir = end.Test.Dir
		r.HistoryFile = firstIn(r.Dir, historyFiles...)
	}
}

// takeLog takes the options of a run without a manifest from Maelstrom's log, if there is one.
func (r *Checker) takeLog(parse ParseFlags) {
	r.Meta.Flags = stored.LoggedFlags(r.Dir)
	options, err := parse(r.Meta.Flags)
	known := err == nil
	if known {
		r.Options = options
		r.Meta.NodeOf = options.NodeOf()
	}

	if r.isSeparate || !IsForeign(r.Dir) {
		return
	}
	r.test = &jepsenstore.Test{Dir: r.Dir}
	if known || firstIn(r.Dir, stored.LogDir) != "" { // Jepsen itself has the same files, but no node-logs.
		r.Meta.Engine = Engine
		r.Meta.Dir = r.Dir
	}

	// The log of an unfinished test is no complete history. Without the nodes' logs, it may be a copy of any test's.
	isLog := filepath.Base(r.HistoryFile) == jepsenlog.File
	if isLog && firstIn(r.Dir, stored.LogDir) != "" && r.test.Stage() == jepsenstore.Unfinished {
		r.HistoryFile = ""
	}

	if !known && r.Meta.Engine == Engine {
		r.doWithoutOptions(err)
	}
}

// doWithoutOptions names the nodes of a test after their logs, and warns that its other options are unknown. err is the
// reason why the logged command line cannot be parsed.
func (r *Checker) doWithoutOptions(err error) {
	for _, log := range glob.In(r.Dir, stored.LogDir+"/*.log*") {
		node, _, _ := strings.Cut(filepath.Base(log), ".log")
		r.Options.NodeNames = append(r.Options.NodeNames, node)
	}
	slices.SortFunc(r.Options.NodeNames, trace.CompareNames)
	r.Options.NodeNames = slices.Compact(r.Options.NodeNames)

	reason := fmt.Sprintf("The options in %s cannot be read (%s)", jepsenlog.File, report.OneLine(err.Error()))
	if !jepsenlog.Exists(r.Dir) {
		reason = "The options are unknown, because " + jepsenlog.File + " is missing"
	} else if len(r.Meta.Flags) == 0 {
		reason = "The options are unknown, because " + jepsenlog.File + " has no command line"
	}
	r.Meta.Warnings = append(r.Meta.Warnings, reason+", so the verdict may differ from Maelstrom's. "+
		"The check uses the defaults; if the test had --consistency-models or --availability, pass them to eddy check.")
}

// OfTest returns a checker for the run in dir, which is a test in Maelstrom's store that has the given options.
func OfTest(dir string, options testbench.Options, meta report.Meta) *Checker {
	meta.Engine = Engine
	meta.Dir = dir
	if meta.NodeOf == nil {
		meta.NodeOf = options.NodeOf()
	}

	r := &Checker{Dir: dir, Options: options, Meta: meta, test: &jepsenstore.Test{Dir: dir}, wholeLists: true}
	r.HistoryFile = firstIn(dir, jepsenstore.HistoryFile, jepsenstore.HistoryFile+".gz")
	return r
}

// Within is like [OfTest] for a test that Eddy has started in the run directory dir. link is the path of the test
// relative to dir. [Checker.Convert] adds Eddy's files to dir.
func Within(dir, link string, options testbench.Options, meta report.Meta) *Checker {
	r := OfTest(filepath.Join(dir, link), options, meta)
	r.Meta.Dir = dir
	r.Target = dir
	r.conversion.link = link
	return r
}

// IsForeign reports whether dir is a test in Maelstrom's store, and so has none of Eddy's files.
func IsForeign(dir string) bool { return jepsenstore.IsTest(dir) }

// MarkRunning makes the run in dir count as running until release is called or the process exits.
func MarkRunning(dir string) (release func()) { return ending.MarkRunning(dir) }

// Ending returns how the run has ended. A history on its own counts as finished.
func (r *Checker) Ending() ending.Ending {
	switch {
	case r.ending != nil:
	case r.isSeparate:
		r.ending = new(ending.Ending)
	case r.test != nil:
		r.ending = new(ending.OfTest(r.test))
	default:
		r.ending = new(model.Open(r.Dir).Ending())
	}
	return *r.ending
}

// IsIncomplete reports whether the run is a test that Maelstrom has left without a conclusion: it has no results, and
// neither has a node or Maelstrom itself crashed after the operations.
func (r *Checker) IsIncomplete() bool {
	if r.test == nil {
		return false
	}
	stage := r.test.Stage()
	return stage == jepsenstore.Aborted || stage == jepsenstore.Unchecked || stage == jepsenstore.Unfinished
}

// HasJournal reports whether the run is a test of Maelstrom whose journal can be related to its history. Maelstrom
// buffers most of the journal until it writes the history, and only history.edn has exact times.
func (r *Checker) HasJournal() bool {
	hasExactTimes := strings.HasPrefix(filepath.Base(r.HistoryFile), jepsenstore.HistoryFile)
	return r.test != nil && r.Meta.Engine == Engine && hasExactTimes
}

// hasOptions reports whether the options are the run's own, and not just the defaults.
func (r *Checker) hasOptions() bool { return r.Meta.NodeOf != nil }

// readJournal returns the journal of a test in Maelstrom's store.
func (r *Checker) readJournal() *jepsenstore.Journal {
	if r.journal == nil {
		latency := time.Duration(r.Options.LatencyMs) * time.Millisecond
		r.journal = r.test.ReadJournal(r.readHistory().ops, latency, AnnouncedStart(r.Dir))
	}
	return r.journal
}

// AnnouncedStart returns the wall-clock time at which the history of a run in Maelstrom's store starts, or the zero
// time if the history has not started.
func AnnouncedStart(dir string) time.Time {
	run := model.Open(dir)
	if known, _ := run.HasManifest(); known {
		return run.Manifest().Started // The program is `eddy maelstrom`.
	}
	return jepsenlog.Start(dir)
}

// firstIn returns the path of the first of the named files that exists in dir, or "".
func firstIn(dir string, names ...string) string {
	for _, name := range names {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	return ""
}

// parentName returns the name of the directory that holds dir, after resolving links.
func parentName(dir string) string {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	return filepath.Base(filepath.Dir(dir))
}
