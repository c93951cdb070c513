package reproduce

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/pool"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/rundir"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/logtimes"
	"eddy/internal/nodekit/replay"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/report"
)

// replayCommand holds the flags of eddy replay.
type replayCommand struct {
	store      string
	nodes      []string
	bin        string
	otherBuild bool
	debug      string
	trace      string
	storeMax   *pflag.Flag
	options    testbench.Options // holds the value of storeMax
	json       bool
}

// ReplayCommand returns the command eddy replay.
func ReplayCommand(p *program.Program) *cobra.Command {
	c := &replayCommand{options: testbench.Defaults()}
	cmd := &cobra.Command{
		Args: cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			err := c.run(os.Stdout, rundir.Chosen(c.store, args)[0])
			if simulated, ok := errors.AsType[simulatedError](err); ok {
				simulated.args = p.Services.Translate(simulated.args)
				return simulated
			}
			return err
		},
	}
	c.declare(cmd.Flags())
	return cmd
}

func (c *replayCommand) declare(flags *pflag.FlagSet) {
	flags.StringSliceVar(&c.nodes, "node", nil, "replay only these `nodes`, such as n1,n2")
	flags.BoolVar(&c.otherBuild, "other-build", false,
		"accept a program whose sources have changed since the recording")
	flags.StringVar(&c.bin, "bin", "",
		"the nodes' `program`, or its Go package (default: this program, or the recorded one)")
	flags.StringVar(&c.debug, "debug", "",
		"pause a `node` for a debugger at a given time, such as n3@4.2s (docs/debug.md)")
	flags.StringVar(&c.trace, "trace", "", "with `full`: write the full trace of the replay to the run's node logs")

	// --store-max has the syntax and the default of the flag of eddy test.
	testFlags := pflag.NewFlagSet("test", pflag.ContinueOnError)
	cmdline.Declare(testFlags, &c.options)
	c.storeMax = flags.VarPF(testFlags.Lookup("store-max").Value, "store-max", "",
		"with --trace: size limit of each log; 0 means no limit (default: the run's limit)")
	c.storeMax.DefValue = "0" // The help omits it.

	flags.BoolVar(&c.json, "json", false, "print JSON")
	flags.StringVar(&c.store, "store", stored.DefaultStore, "`directory` in which runs are stored")
}

// nodeReplay is the result for one recording, as --json prints it.
type nodeReplay struct {
	Node        string        `json:"node"`
	Incarnation int           `json:"incarnation"`
	Identical   bool          `json:"identical"`
	Steps       int           `json:"steps"`
	Lines       int           `json:"lines"`
	Reached     time.Duration `json:"reached_ns"` // time of the last step, from the start of the run
	Difference  string        `json:"difference,omitempty"`
	Ended       string        `json:"ended,omitempty"` // why the recording ended early
	Cut         string        `json:"cut,omitempty"`   // the evidence that the end of the recording is missing
	Error       string        `json:"error,omitempty"`
}

func (n nodeReplay) name() string {
	if n.Incarnation > 1 {
		return fmt.Sprintf("%s (incarnation %d)", report.OneLine(n.Node), n.Incarnation)
	}
	return report.OneLine(n.Node)
}

// run replays the selected recordings at path, and prints how they compare with the original run.
func (c *replayCommand) run(to io.Writer, path string) error {
	run, err := openRecorded(path)
	if err != nil {
		return err
	}
	chosen, request, err := c.choose(run)
	if err != nil {
		return err
	}
	replayer, err := run.runner(c.bin, c.otherBuild)
	if err != nil {
		return err
	}

	traces := ""
	if c.trace != "" {
		traces, err = os.MkdirTemp(path, ".replay-")
		if err != nil {
			return fmt.Errorf("--trace full needs a writable run directory: %w", err)
		}
		defer os.RemoveAll(traces)
	}

	results := run.replayAll(replayer, chosen, request, traces)
	isWholeRun := len(c.nodes) == 0 && c.debug == ""
	if missing := run.unrecorded(); len(missing) > 0 && isWholeRun {
		command.Warn([]string{"The run has no recording of " + report.Clip(strings.Join(missing, ", ")) + "."})
	}

	status := replayStatus(results)
	if c.json {
		err = outfile.EncodeJSON(to, results)
	} else {
		c.writeReplays(to, run, results)
	}
	if traces != "" && status == 0 && err == nil {
		err = c.keepTraces(to, path, traces, chosen)
	}
	return command.KeepVerdict(command.StatusError(status), err)
}

// replayAll replays recordings concurrently, and returns their results in the same order. Unless traces is empty, each
// replay writes its trace to a file in that directory.
func (r *recordedRun) replayAll(
	replayer *runner, chosen []Recording, request replay.Request, traces string,
) []nodeReplay {
	sent := r.sendTimes()
	replayOne := func(i int) nodeReplay {
		rec := chosen[i]
		request := request
		if traces != "" {
			request.Trace, _ = filepath.Abs(filepath.Join(traces, filepath.Base(rec.File)))
		}
		return r.replay(replayer, rec, request, sent[rec.File])
	}

	results := make([]nodeReplay, len(chosen))
	pool.Do(len(chosen), runtime.GOMAXPROCS(0), replayOne, func(i int, result nodeReplay) bool {
		results[i] = result
		return true
	})

	hasEvidence := func(result nodeReplay) bool { return result.Steps > 0 || !result.Identical }
	if !slices.ContainsFunc(results, hasEvidence) {
		for i := range results {
			results[i].Identical = false
			results[i].Error = chosen[i].File + " ends before its first step, so there is nothing to compare"
		}
	}
	return results
}

// replay replays one recording. sent holds its entry of [recordedRun.sendTimes].
func (r *recordedRun) replay(
	replayer *runner, rec Recording, request replay.Request, sent []time.Duration,
) nodeReplay {
	replayed, err := replayer.Replay(rec, request)
	if err != nil {
		return nodeReplay{Node: rec.Node, Incarnation: rec.Incarnation, Error: err.Error()}
	}

	result := nodeReplay{
		Node:        rec.Node,
		Incarnation: rec.Incarnation,
		Identical:   replayed.Difference == "",
		Steps:       replayed.Steps,
		Lines:       replayed.Outputs,
		Reached:     replayed.Reached.Sub(r.started),
		Difference:  replayed.Difference,
		Ended:       replayed.Ended,
	}
	if replayed.Finished && replayed.Ended == "" {
		result.Cut = r.cut(rec, replayed.Outputs, sent)
	}
	return result
}

// keepTraces moves the traces of a replay into the logs of the run at path, and tells the user about them.
func (c *replayCommand) keepTraces(to io.Writer, path, traces string, chosen []Recording) error {
	err := storeTraces(path, traces, chosen, c.logBytesMax(path))
	if err == nil && !c.json {
		fmt.Fprintf(to, "The node logs now have a full trace: %s\n", program.Command([]string{"trace", path}))
	}

	original := filepath.Join(path, stored.LogDir, filepath.Base(chosen[0].Node)+".log.original")
	if rundir.Exists(original) {
		command.Warn([]string{"This trace replaces the one that the nodes wrote. In it, handlers take no time, " +
			"and messages between nodes have different IDs from those in the run's report. " +
			"The original logs are kept; for example, see " + report.OneLine(original) + "."})
	}
	return err
}

// choose returns the recordings that the flags select, and the request for each.
func (c *replayCommand) choose(run *recordedRun) (chosen []Recording, request replay.Request, err error) {
	isPartialOrChanged := len(c.nodes) > 0 || c.debug != "" || c.otherBuild
	switch {
	case c.trace != "" && c.trace != "full":
		return nil, request, fmt.Errorf("--trace %s: expected full", c.trace)
	case c.trace != "" && isPartialOrChanged:
		return nil, request, errors.New("--trace full traces the whole original run, " +
			"so it cannot be used with --node, --debug or --other-build")
	case c.debug != "":
		return c.chooseToDebug(run)
	case len(c.nodes) == 0:
		return run.recordings, request, nil
	}

	nodes := slices.SortedFunc(slices.Values(c.nodes), trace.CompareNames)
	for _, node := range slices.Compact(nodes) {
		own, err := run.of(node)
		if err != nil {
			return nil, request, err
		}
		chosen = append(chosen, own...)
	}
	return chosen, request, nil
}

// chooseToDebug returns the recording that --debug selects, and the request that pauses its replay.
func (c *replayCommand) chooseToDebug(run *recordedRun) ([]Recording, replay.Request, error) {
	node, text, _ := strings.Cut(c.debug, "@")
	at, err := time.ParseDuration(text)
	if err != nil {
		return nil, replay.Request{}, fmt.Errorf("--debug %s: expected a node and a time with its unit, "+
			"such as %s@4.2s", c.debug, run.recordings[0].Node)
	}
	if runtime.GOOS != "linux" {
		return nil, replay.Request{}, errors.New("--debug needs Linux, " +
			"because other systems do not report when a debugger has attached")
	}

	rec, err := run.at(node, at)
	return []Recording{rec}, replay.Request{Hold: run.started.Add(at)}, err
}

// replayStatus returns the exit status of eddy replay.
func replayStatus(results []nodeReplay) (status int) {
	for _, r := range results {
		if r.Error != "" {
			return testbench.ExitCouldNot
		}
		if !r.Identical {
			status = 1
		}
	}
	return status
}

// replaysShown is the maximum number of lines printed for each category: differences, errors and recordings that end
// early.
const replaysShown = 3

// writeReplays prints the replays that failed, differed or ended early, and then the verdict.
func (c *replayCommand) writeReplays(to io.Writer, run *recordedRun, results []nodeReplay) {
	var differ, failed, short []string
	byTime := func(a, b nodeReplay) int { return cmp.Compare(a.Reached, b.Reached) }
	for _, r := range slices.SortedStableFunc(slices.Values(results), byTime) {
		seconds := r.Reached.Seconds()
		switch {
		case r.Error != "":
			failed = append(failed, r.Error+".")
		case !r.Identical:
			differ = append(differ, fmt.Sprintf("%s differs at %.3f s: %s.", r.name(), seconds, r.Difference))
		case r.Ended != "" || r.Cut != "":
			short = append(short, fmt.Sprintf("The recording of %s ends early, at %.3f s: %s.",
				r.name(), seconds, cmp.Or(r.Ended, r.Cut)))
		}
	}

	for _, sentences := range [][]string{failed, differ, short} {
		for _, text := range sentences[:min(len(sentences), replaysShown)] {
			fmt.Fprintln(to, report.OneLine(text))
		}
		if more := len(sentences) - replaysShown; more > 0 {
			fmt.Fprintf(to, "… and %d more like this; use --json to list them all.\n", more)
		}
	}
	if len(differ) > 0 && !c.otherBuild { // A changed program is expected to differ.
		fmt.Fprintln(to, "A replay differs if the program is not deterministic. "+run.advice())
	}

	all := report.Plural(len(results), "recording", "recordings")
	switch {
	case len(failed) > 0:
		fmt.Fprintf(to, "COULD NOT REPLAY %d of %s\n", len(failed), all)
	case len(differ) > 0:
		fmt.Fprintf(to, "DIFFERENT: %d of %s\n", len(differ), all)
	default:
		steps, lines, nodes := totals(results)
		fmt.Fprintf(to, "IDENTICAL: %s of %s, with %s steps and %s lines of output\n",
			all, report.Plural(nodes, "node", "nodes"), report.Grouped(steps), report.Grouped(lines))
	}
}

// totals returns the numbers of steps, output lines and distinct nodes in the results.
func totals(results []nodeReplay) (steps, lines, nodes int) {
	seen := map[string]bool{}
	for _, r := range results {
		steps += r.Steps
		lines += r.Lines
		seen[r.Node] = true
	}
	return steps, lines, len(seen)
}

// logBytesMax returns the size limit of a node's log: the value of --store-max, or else the limit of the original run.
func (c *replayCommand) logBytesMax(run string) int64 {
	made := model.Open(run).Manifest() // Without a manifest, the default applies.
	for i, arg := range made.Flags {
		if arg == "--" || c.storeMax.Changed {
			break
		}
		if value, found := strings.CutPrefix(arg, "--store-max="); found {
			_ = c.storeMax.Value.Set(value) // The run has accepted it.
		} else if i > 0 && made.Flags[i-1] == "--store-max" {
			_ = c.storeMax.Value.Set(arg)
		}
	}
	return c.options.StoreBytesMax
}

// storeTraces puts the traces of a replay into the run's node logs, which keep their other lines. A log that had trace
// records is kept as NODE.log.original, because only the original records have the times that handlers took.
func storeTraces(dir, traces string, recordings []Recording, bytesMax int64) error {
	for i, rec := range recordings {
		if rec.Incarnation > 1 {
			continue
		}

		parts := []string{filepath.Join(traces, filepath.Base(rec.File))}
		for _, later := range recordings[i+1:] {
			if later.Node == rec.Node {
				parts = append(parts, filepath.Join(traces, filepath.Base(later.File)))
			}
		}

		limit := loggap.Limit{BytesMax: bytesMax, Traced: true}
		if err := storeTrace(dir, filepath.Base(rec.Node), parts, &limit); err != nil {
			return fmt.Errorf("the trace of %s cannot be stored: %w", rec.Node, err)
		}
		command.Warn(limit.Warnings(report.OneLine(rec.Node)))
	}
	return nil
}

// storeTrace replaces the records in the log of a node with those in the files parts.
func storeTrace(dir, node string, parts []string, limit *loggap.Limit) error {
	log := filepath.Join(dir, stored.LogDir, node+".log")
	if err := os.MkdirAll(filepath.Dir(log), 0o700); err != nil {
		return err
	}
	// Like the recording, the trace holds the clients' data, so only its owner may read it.
	file, err := os.OpenFile(log+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(log + ".new")

	out := bufio.NewWriter(file)
	write := func(line []byte) (written bool) {
		n, _ := out.Write(limit.Filter(append(bytes.TrimSuffix(line, []byte("\n")), '\n')))
		limit.Bytes += int64(n)
		return n > 0
	}

	hadRecords := false
	times := logtimes.NewRewriter(dir, node)
	err = eachLineOf(log, func(line []byte) {
		isRecord, isGap := describesTrace(line)
		hadRecords = hadRecords || isRecord
		if isRecord || isGap {
			times.Add(line, false)
		} else {
			times.Add(line, write(withoutOldCause(line)))
		}
	})

	for _, path := range parts {
		err = errors.Join(err, eachLineOf(path, func(line []byte) {
			if _, isGap := describesTrace(line); !isGap {
				write(line)
			}
		}))
	}
	err = errors.Join(err, out.Flush(), file.Close())
	if err != nil {
		return err
	}

	return times.Replace(func() error {
		if hadRecords && !rundir.Exists(log+".original") {
			if err := os.Rename(log, log+".original"); err != nil {
				return err
			}
		}
		return os.Rename(log+".new", log)
	})
}

// withoutOldCause removes the cause from a log line, unless it is a message of a client or a service. A replay gives
// all other messages new IDs, so their old IDs would name no message, or the wrong one.
func withoutOldCause(line []byte) []byte {
	object := bytes.TrimSpace(line)
	if _, stamp := logline.CutStamp(nil, object); stamp != nil {
		object = stamp
	} else if !bytes.HasPrefix(object, []byte(`{"level":`)) || jsontext.Field(object, "actor") == nil {
		return line
	}

	cause := jsontext.Field(object, "cause")
	id, _ := jsontext.Text(cause)
	sender, _, _ := strings.Cut(id, "/")
	if id == "" || wire.IsClient(sender) || wire.IsService(sender) {
		return line
	}
	return bytes.Replace(line, slices.Concat([]byte(`,"cause":`), cause), nil, 1)
}

// describesTrace reports whether a line of a log is a record, or says that records are missing.
func describesTrace(line []byte) (isRecord, isGap bool) {
	var fields struct{ Event string }
	if json.Unmarshal(line, &fields) != nil {
		return false, false
	}

	isRecord = jsontext.Field(line, "level") == nil && slices.Contains(trace.Kinds(), fields.Event)
	return isRecord, fields.Event == loggap.Event && logline.FromRuntime(line)
}

// eachLineOf calls f for each line of a file. A missing file has no lines.
func eachLineOf(path string, f func(line []byte)) error {
	file, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()

	in := bufio.NewReader(file)
	for {
		line, err := in.ReadBytes('\n')
		if len(line) > 0 {
			f(line)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
