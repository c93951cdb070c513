// Package tracecmd implements eddy trace. It checks the flags, opens the run, and passes it to the view that the flags
// select: the summary, a listing, a query, a comparison or an export. Package reproduce implements --state.
package tracecmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/base/redact"
	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/reproduce"
	"eddy/internal/cli/rundir"
	"eddy/internal/logformat/logline"
	"eddy/internal/recheck"
	"eddy/internal/show/drawing"
	"eddy/internal/show/tables"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/slowest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// traceCommand holds the flags of eddy trace.
type traceCommand struct {
	program   *program.Program
	filter    trace.Filter
	between   string
	grep      string
	follow    string
	diff      bool
	json      bool
	otlp      string
	html      string
	store     string
	list      int
	listGiven bool // whether --list was given; its default does not apply to --follow
	slowest   int
	tail      bool
	growth    bool
	perfetto  string
	state     string // the nodes named by --state
	at        string
	bin       string
	sql, db   string
}

// Command returns the command eddy trace.
func Command(p *program.Program) *cobra.Command {
	c := &traceCommand{program: p}
	cmd := &cobra.Command{Args: cobra.ArbitraryArgs, RunE: c.runArgs}
	c.declare(cmd.Flags())
	return cmd
}

// runArgs checks the flags, prepares the output files, and runs the command.
func (c *traceCommand) runArgs(cmd *cobra.Command, args []string) error {
	flags := cmd.Flags()
	c.listGiven = flags.Changed("list")
	if err := c.checkValues(flags); err != nil {
		return err
	}
	if err := cmp.Or(c.parseSearch(flags), c.checkSQL(flags), checkTraceModes(flags)); err != nil {
		return err
	}

	inputs := args
	if len(args) == 0 {
		inputs = []string{stored.Newest(c.store)}
	}
	reports, err := outfile.Prepare(flags, inputs...)
	if err != nil {
		return err
	}
	return c.run(reports, args)
}

// spanFiles returns the file that --otlp writes, unless its value is the address of a collector.
func spanFiles(value string) []string {
	if isCollector(value) {
		return nil
	}
	return []string{value}
}

// checkValues rejects invalid values of --follow, --list and --slowest.
func (c *traceCommand) checkValues(flags *pflag.FlagSet) error {
	isSlowestInRange := 1 <= c.slowest && c.slowest <= slowest.Max
	switch {
	case flags.Changed("follow") && c.follow == "":
		return errors.New("--follow \"\": expected a value, such as 412, a message ID, such as n4/17, or a key")
	case c.list < 0:
		return fmt.Errorf("--list %d: expected 0 or more", c.list)
	case flags.Changed("slowest") && !isSlowestInRange:
		return fmt.Errorf("--slowest %d: expected a number of requests from 1 to %d", c.slowest, slowest.Max)
	}
	return nil
}

// parseSearch checks --grep and --level, and completes the filter.
func (c *traceCommand) parseSearch(flags *pflag.FlagSet) error {
	for _, search := range []string{"grep", "level"} {
		for _, mode := range []string{"slowest", "perfetto", "diff", "otlp", "html", "state", "sql", "db"} {
			if flags.Changed(search) && flags.Changed(mode) {
				return fmt.Errorf("--%s and --%s cannot be combined: "+
					"--%[1]s selects only the lines of a listing, of --follow or of --tail", search, mode)
			}
		}
	}

	if flags.Changed("level") && logline.ParseLevel(c.filter.Level) == logline.NoLevel {
		return fmt.Errorf("--level %q: unknown level; expected %s", c.filter.Level, logline.LevelNames)
	}
	if !flags.Changed("grep") {
		return nil
	}

	var err error
	c.filter.Pattern, err = regexp.Compile(c.grep)
	if err != nil {
		reason := strings.TrimPrefix(err.Error(), "error parsing regexp: ")
		return fmt.Errorf(`--grep: %s: expected a regular expression in Go's syntax; `+
			`to find a character such as ( or [, put \ before it`, reason)
	}
	return nil
}

// checkTraceModes rejects combinations of flags that select different outputs, because one of them would be ignored.
func checkTraceModes(flags *pflag.FlagSet) error {
	for _, mode := range []string{"slowest", "tail", "perfetto", "state"} {
		for _, other := range []string{"slowest", "tail", "perfetto", "follow", "diff", "otlp", "html", "state"} {
			if mode != other && flags.Changed(mode) && flags.Changed(other) {
				return fmt.Errorf("--%s and --%s cannot be combined: run the command once for each", mode, other)
			}
		}
	}

	if err := checkStateFlags(flags); err != nil {
		return err
	}
	filtersRecords := flags.Changed("actor") || flags.Changed("event")
	if flags.Changed("slowest") && filtersRecords {
		return errors.New("--slowest selects requests by --node, --type and --between, not by --actor or --event")
	}
	return nil
}

// checkStateFlags rejects the flags that need --state if it is missing, and those that it would ignore.
func checkStateFlags(flags *pflag.FlagSet) error {
	hasState := flags.Changed("state")
	coversWholeRun := hasState && !flags.Changed("at")
	nodes := flags.Lookup("state").Value.String()
	isAtMessage := strings.ContainsAny(flags.Lookup("at").Value.String(), "/:")
	needsOneNode := flags.Changed("growth") || isAtMessage

	switch {
	case flags.Changed("at") && !hasState:
		return errors.New("--at needs --state with a node, as in --state n0 --at 4.2s")
	case flags.Changed("growth") && !coversWholeRun:
		return errors.New("--growth needs --state and cannot be used with --at, because it covers the whole run; " +
			"for example, use --state n1 --growth")
	case needsOneNode && strings.Contains(nodes, ","):
		return fmt.Errorf("--state %s: expected one node with --growth, or with a message ID in --at", nodes)
	case flags.Changed("bin") && !hasState:
		return errors.New("--bin needs --state: only --state runs the nodes' program")
	case hasState && slices.ContainsFunc([]string{"node", "event", "type", "between"}, flags.Changed):
		return errors.New("--state already specifies the node, and accepts only the filters --at and --actor")
	}
	return nil
}

func (c *traceCommand) declare(flags *pflag.FlagSet) {
	flags.StringVar(&c.filter.Actor, "actor", "",
		"show only actors whose path matches this pattern, such as gossip/link/*")
	flags.StringVar(&c.filter.Node, "node", "", "show only these nodes, such as n1,n2")
	flags.StringVar(&c.filter.Event, "event", "",
		"show only these events or log messages, such as retry,drop; log selects all log lines")
	flags.StringVar(&c.filter.Type, "type", "",
		"show only these types of message or state change, such as gossip,read, decision or fault")
	flags.StringVar(&c.grep, "grep", "",
		"show only the messages and log lines that match this `regexp`; begin it with (?i) to ignore case")
	flags.StringVar(&c.filter.Level, "level", "",
		"show only the log lines of this `level` and above: "+logline.LevelNames)
	flags.StringVar(&c.between, "between", "", "show only this part of the run, such as 3.2s..4s")

	flags.StringVar(&c.follow, "follow", "", "follow a value, a message ID or a key through the run")
	flags.StringVar(&c.sql, "sql", "",
		"answer this `query` about the tables requests, messages, records, logs and faults")
	outfile.Var(flags, &c.db, "db", outfile.Only("a database", tables.IsUnchanged),
		"write the tables of --sql to an SQLite database in this `file`")
	flags.IntVar(&c.slowest, "slowest", 0, "break down the latency of the `n` slowest client requests")

	flags.StringVar(&c.state, "state", "",
		"print the states of the actors of these `nodes`, such as n0,n1, by replaying or simulating the run")
	flags.StringVar(&c.at, "at", "", "with --state: a time, such as 4.2s, or a message ID, "+
		"to see what that message changed (default: the end of the run)")
	flags.BoolVar(&c.growth, "growth", false,
		"with --state: show the size of each actor's state over the run, and the field that grows")
	flags.StringVar(&c.bin, "bin", "",
		"with --state: replay with this `program`, or Go package, instead of the recorded one")

	flags.BoolVar(&c.tail, "tail", false, "print records and log lines as the nodes write them, until the run ends")
	outfile.Var(flags, &c.perfetto, "perfetto", outfile.JSON,
		"write a timeline of all actors to this `file`, for ui.perfetto.dev")
	flags.BoolVar(&c.diff, "diff", false, "show how two runs differ")
	flags.BoolVar(&c.json, "json", false, "print JSON")
	outfile.Var(flags, &c.otlp, "otlp", outfile.JSON.WithFiles(spanFiles),
		"write OpenTelemetry spans to this file, or send them to a collector: http://localhost:4318")
	outfile.Var(flags, &c.html, "html", outfile.HTML,
		"write charts of state and a space-time diagram to this HTML file; --between limits it to part of the run")
	flags.StringVar(&c.store, "store", stored.DefaultStore, "directory in which runs are stored")
	flags.IntVar(&c.list, "list", linesShown,
		"the maximum number of lines to show, or 0 for no limit; unless it is given, --follow shows only 24")
}

// linesShown is the default of --list.
const linesShown = 200

// run prints the output that the flags select for the runs or logs in args.
func (c *traceCommand) run(to io.Writer, args []string) error {
	if c.json && c.html == "" && c.otlp == "" && c.perfetto == "" {
		to = jsontext.Visible(to)
	}
	if err := c.parseBetween(); err != nil {
		return err
	}

	shown := progress.New(false)
	defer shown.Clear()
	to = shown.Above(to)
	if c.diff {
		shown.Show("comparing " + strings.Join(args, " and "))
		return c.runDiff(to, args)
	}

	args = rundir.Chosen(c.store, args)
	if c.tail {
		return c.runTail(to, args)
	}
	if c.state != "" {
		return c.runState(to, args)
	}

	shown.Show("reading " + strings.Join(args, ", "))
	run, release, err := rundir.Converted(c.program, c.view(), args...)
	if err != nil {
		return explainMissingLatest(err, args)
	}
	defer release()
	if err := c.checkEvents(run); err != nil {
		return err
	}
	return c.showRun(to, shown, run, args)
}

// view returns the results that the selected output needs.
func (c *traceCommand) view() rundir.View {
	isSummary := !c.isExport() && c.slowest == 0 && c.follow == "" && c.filter.Any()
	switch {
	case c.html != "":
		return rundir.Page
	case isSummary && !c.json:
		return rundir.Report
	}
	return rundir.Records
}

func (c *traceCommand) isExport() bool { return c.sql+c.db+c.otlp+c.html+c.perfetto != "" }

// runState implements --state.
func (c *traceCommand) runState(to io.Writer, args []string) error {
	if len(args) > 1 {
		return errors.New("--state takes the directory of one run")
	}

	query := reproduce.Query{
		Program: c.program,
		Nodes:   c.state,
		At:      c.at,
		Actor:   c.filter.Actor,
		Bin:     c.bin,
		Growth:  c.growth,
		JSON:    c.json,
	}
	return query.Print(to, args[0])
}

// showRun prints or writes the selected view of a run that was opened from args. The default is its summary.
func (c *traceCommand) showRun(to io.Writer, shown *progress.Line, run *model.Run, args []string) error {
	warn := func() {
		if warnings := recheck.MissingFromTrace(run); len(warnings) > 0 {
			shown.Clear()
			command.Warn(warnings)
		}
	}

	// The summary and --follow find the gaps in the logs while they read them, so they warn afterwards.
	isListing := c.follow == "" && !c.filter.Any()
	if c.isExport() || c.slowest > 0 || isListing {
		warn()
	}

	switch {
	case c.sql != "" || c.db != "":
		shown.Clear()
		return c.runSQL(to, run)
	case c.otlp != "":
		// Span IDs are derived from the directory, so use the run's own directory rather than the temporary copy.
		if len(args) == 1 && recheck.IsForeign(args[0]) {
			run.Files().Dir, _ = filepath.EvalSymlinks(args[0])
		}
		return c.writeOTLP(to, run)
	case c.html != "":
		return c.writeHTML(to, run)
	case c.perfetto != "":
		return c.writePerfetto(to, run)
	case c.slowest > 0:
		requests, err := slowest.Find(run.CallsOnly(), c.slowest, c.filter)
		if err != nil {
			return err
		}
		return command.Print(to, c.json, requests)
	case c.follow != "":
		return c.runFollow(to, run, warn)
	case !c.filter.Any():
		err := c.runFilter(to, run)
		if c.json {
			shown.Clear()
			command.Warn(skippedPlainLines(run, c.filter))
		}
		return err
	}
	return c.runSummary(to, run, args, warn)
}

// checkEvents rejects values of --event that are neither a kind of record nor the message of a log line in the run.
func (c *traceCommand) checkEvents(run *model.Run) error {
	known := append(trace.Kinds(), "fault", timeline.Logged)
	unknown := slices.DeleteFunc(strings.Split(c.filter.Event, ","), func(name string) bool {
		return slices.Contains(known, name)
	})
	if c.filter.Event == "" || len(unknown) == 0 {
		return nil
	}

	filter := trace.Filter{Event: c.filter.Event}
	check := func(e *trace.Record) error {
		if e.Level == "" {
			return nil
		}
		if filter.Lets(e) { // The message may itself contain commas.
			parts := strings.Split(e.Kind+","+jsontext.Unescape([]byte(e.Kind)), ",")
			unknown = slices.DeleteFunc(unknown, func(name string) bool { return slices.Contains(parts, name) })
		}

		isName := len(e.Kind) <= suggestionBytesMax && e.Log.Kind != logline.Plain
		if isName && len(known) < eventsSuggested && !slices.Contains(known, report.OneLine(e.Kind)) {
			known = append(known, report.OneLine(e.Kind))
		}
		return nil
	}

	err := run.Files().EachLogLine(check)
	if err == nil && len(unknown) > 0 {
		err = run.Files().MergedWithAllLines(check) // This is slower, but includes the plain lines.
	}
	if err != nil || len(unknown) == 0 {
		return err
	}
	return fmt.Errorf("--event %s: unknown event, and no log line of the run has this message "+
		"(levels below warn need -- --log-level)%s",
		unknown[0], prose.Suggest(unknown[0], known))
}

// These constants limit the names that the error for an unknown event offers.
const (
	eventsSuggested    = 40
	suggestionBytesMax = 60
)

// parseBetween parses the value of --between, which has the form FROM..TO. Either end may be omitted.
func (c *traceCommand) parseBetween() error {
	if c.between == "" {
		return nil
	}

	from, until, found := strings.Cut(c.between, "..")
	c.filter.Between = true
	var fromErr, untilErr error
	c.filter.From, fromErr = parseTimeOr(from, 0)
	c.filter.To, untilErr = parseTimeOr(until, 1<<63-1)
	if !found || fromErr != nil || untilErr != nil {
		return fmt.Errorf("--between %s: expected a start and an end time, such as 3.2s..4s", c.between)
	}

	if c.filter.From > c.filter.To {
		return fmt.Errorf("--between %s: the start is after the end", c.between)
	}
	return nil
}

// parseTimeOr parses a time of a run, or returns fallback if text is empty.
func parseTimeOr(text string, fallback time.Duration) (time.Duration, error) {
	if text == "" {
		return fallback, nil
	}
	return command.ParseRunTime(text)
}

// runFilter lists the records and log lines that match the filter.
func (c *traceCommand) runFilter(to io.Writer, run *model.Run) error {
	limit := c.list
	if c.json {
		limit = 0
	}
	return timeline.List(to, run, c.filter, limit, c.json)
}

// skippedPlainLines returns a warning if lines of plain text match a filter. It is for outputs that omit such lines.
func skippedPlainLines(run *model.Run, f trace.Filter) []string {
	if f.Type != "" || f.Actor != "" { // Most such lines have no type and no actor.
		return nil
	}

	f.Between = false // It would leave out the lines without a time.
	count := 0
	countPlain := func(e *trace.Record) error {
		if e.Log.Kind != logline.Plain || !e.Log.IsListed() || !f.Lets(e) {
			return nil
		}
		if f.Pattern == nil || f.Pattern.Match(e.Log.Text) {
			count++
		}
		return nil
	}

	// The error is ignored because the listing reports a log that cannot be read.
	_, _ = run.Files().Visit(trace.Visitor{PlaceFrom: logline.Fatal, Line: countPlain})
	if count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Skipped %s of plain text. "+
		"Use --event log without --json, or query the table logs with --sql.",
		report.Plural(count, "line", "lines"))}
}

// runFollow implements --follow. It calls warn when it has read the logs. The exit status is 1 if it finds nothing.
func (c *traceCommand) runFollow(to io.Writer, run *model.Run, warn func()) error {
	story, err := timeline.Follow(run, c.follow)
	warn()
	if err != nil {
		return err
	}

	if !c.listGiven {
		c.list = -1
	}
	story.Select(c.filter, c.list)

	err = command.Print(to, c.json, story)
	if err == nil && story.Empty() {
		return command.ExitStatus(1)
	}
	return err
}

// runDiff implements --diff. The exit status is 1 if the runs differ.
func (c *traceCommand) runDiff(to io.Writer, args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("--diff: expected the directories of two runs, found %d", len(args))
	}

	var runs [2]*trace.Run
	for i, path := range args {
		run, release, err := rundir.Converted(c.program, rundir.Records, path)
		if err != nil {
			return err
		}
		defer release()
		command.Warn(recheck.PrefixWarnings(run))
		runs[i] = run.Files()
	}

	parting, err := timeline.Diff(runs[0], runs[1])
	if err != nil {
		return err
	}
	same := parting.Same
	var result command.Result = parting
	bothSimulated := runs[0].Virtual() && runs[1].Virtual()
	if !same && !bothSimulated {
		comparison, err := overview.Compare(runs[0], runs[1])
		if err != nil {
			return err
		}
		same = comparison.Same
		result = liveDifference{parting, comparison, comparison.Same}
	}

	err = command.Print(to, c.json, result)
	if err == nil && !same {
		return command.ExitStatus(1)
	}
	return err
}

// liveDifference is the result of --diff for real-time runs. Its JSON form includes all the keys of the result for
// simulated runs.
type liveDifference struct {
	*timeline.Divergence
	*overview.Comparison
	Same bool `json:"same"`
}

func (d liveDifference) WriteText(w io.Writer) error { return d.Comparison.WriteText(w) }

// writePerfetto writes a timeline of the run to the file of --perfetto.
func (c *traceCommand) writePerfetto(to io.Writer, run *model.Run) error {
	count := 0
	err := outfile.Write(c.perfetto, func(w io.Writer) (err error) {
		count, err = trace.WritePerfetto(w, run.Files(), c.filter)
		return err
	})
	if err == nil {
		_, err = fmt.Fprintf(to, "%d slices in %s\n", count, c.perfetto)
	}
	return err
}

// writeOTLP sends the spans of the run to the collector that --otlp names, or writes them to its file.
func (c *traceCommand) writeOTLP(to io.Writer, run *model.Run) error {
	if isCollector(c.otlp) {
		spans, err := sendToCollector(c.otlp, run.Files(), c.filter)
		if err == nil {
			_, err = fmt.Fprintf(to, "%d spans sent to %s\n", spans, redact.Args([]string{c.otlp})[0])
		}
		return err
	}

	spans := 0
	err := outfile.Write(c.otlp, func(w io.Writer) (err error) {
		buffered := bufio.NewWriter(w)
		spans, err = trace.WriteOTLP(buffered, run.Files(), c.filter)
		return errors.Join(err, buffered.Flush())
	})
	if err == nil {
		_, err = fmt.Fprintf(to, "%d spans in %s\n", spans, c.otlp)
	}
	return err
}

// diagramGCPercent is the GOGC value used while drawing a diagram. It makes a large diagram about 10% faster; at this
// setting, two million messages take 700 MiB.
const diagramGCPercent = 200

// writeHTML writes the diagram of a run, or of the part that --between selects.
func (c *traceCommand) writeHTML(to io.Writer, run *model.Run) error {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(diagramGCPercent)
	}

	var part drawing.Span
	if c.filter.Between {
		part = drawing.Span{From: c.filter.From, To: c.filter.To}
	}
	return command.WriteDiagram(to, run, part, c.html, c.program.Workloads)
}
