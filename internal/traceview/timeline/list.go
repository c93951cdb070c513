package timeline

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/prose"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// List writes the records and log lines that match a filter, ordered by time. It writes at most limit lines, or all of
// them if limit is 0. If the filter asks for log lines, those without a time follow, one node after another.
//
// If raw is true, it writes the records as they appear in the logs, with their seconds since the start, and the faults
// that match the filter. Otherwise it puts a message before its effects, folds a run of similar records into one line,
// marks lost messages, and shows the faults between the records whatever their type. If there is a limit, it only
// counts most of the messages that were delivered to a node after its exit.
func List(w io.Writer, m *model.Run, f trace.Filter, limit int, raw bool) error {
	out := bufio.NewWriter(w)
	l := &listing{w: out, p: NewPrinter(out), model: m, filter: f, limit: limit, raw: raw}
	l.unread = make(map[string]*unread)
	l.lines = newFolder(m.Files().Inferred(), l.print)
	foundFault := l.prepareFaults()

	err := m.Files().MergedWithAllLines(l.add)
	l.lines.flush(len(l.lines.pending))
	if err != nil {
		return cmp.Or(err, out.Flush())
	}

	if !raw && l.shown == 0 && !foundFault {
		l.p.Line("%s", noMatch(f, m))
	}
	l.faultsUpTo(faults.Forever)
	l.writeAllUnread()
	if !raw {
		l.writeNotes()
	}
	return cmp.Or(l.failed, l.p.Err(), out.Flush())
}

// listing is the state of one call of [List].
type listing struct {
	w      io.Writer
	p      *Printer
	model  *model.Run
	filter trace.Filter
	limit  int
	raw    bool

	lines  *folder
	faults faultLines
	lost   losses             // nil until it is needed
	unread map[string]*unread // by node, the deliveries since its exit
	failed error              // an error of writing a fault as JSON

	shown int // the number of lines, including those beyond the limit
	more  int // the number of lines beyond the limit

	hasInferred bool // a line with an inferred time has been written
	hasUntimed  bool // a line without a time has been written
	hidden      int  // the number of lines that are left out because they have no time
}

// prepareFaults selects the faults to show, and reports whether they keep the listing from being empty.
func (l *listing) prepareFaults() (found bool) {
	f := l.filter
	m := l.model
	selects := func(e faults.Event) bool { return selectsFault(f, e.Fault.Kind) }
	pending := eventsFor(m.Faults(), f)

	// If the filter asks for faults, it selects them like records. Otherwise they are the context of the records, so
	// all kinds are shown, and a long run of them is folded.
	requested := (f.Type+f.Event+f.Actor != "" || searches(f)) && slices.ContainsFunc(pending, selects)
	isContext := !l.raw && !requested && !searches(f)
	if !isContext {
		pending = slices.DeleteFunc(pending, func(e faults.Event) bool { return !selects(e) })
	}
	l.faults = faultLines{pending: pending, folds: isContext, write: l.writeFault}

	if !l.raw && !searches(f) && len(pending) > 0 {
		described, _ := EffectsOf(m, requested) // A damaged journal must not hide the nodes' records.
		l.faults.effects = func(f *faults.Fault) []string {
			for i := range described {
				if f == &m.Faults()[i] {
					return described[i]
				}
			}
			return nil
		}
	}

	// An interval that contains a fault is not empty, even if it has no records.
	inInterval := func(e faults.Event) bool { return selects(e) && e.At >= f.From }
	return requested || (f.Between && slices.ContainsFunc(pending, inInterval))
}

func (l *listing) writeFault(e faults.Event) {
	if l.faults.folds && l.more > 0 {
		return
	}
	if !l.faults.folds && !l.count() {
		return
	}

	if l.raw {
		l.failed = cmp.Or(l.failed, writeFaultJSON(l.w, e, l.model.Files().Start()))
	} else {
		l.faults.print(l.p, e)
	}
}

// faultsUpTo writes the faults until a time, unless they are only the context of lines beyond the limit.
func (l *listing) faultsUpTo(at time.Duration) {
	if l.more == 0 || !l.faults.folds {
		l.faults.upTo(l.p, at)
	}
}

// count counts a further line, and reports whether it is within the limit.
func (l *listing) count() (fits bool) {
	l.shown++
	if l.limit > 0 && l.shown > l.limit {
		l.more++
	}
	return l.more == 0
}

// add takes the next record or log line.
func (l *listing) add(e *trace.Record) error {
	l.lines.observe(e)
	switch {
	case omits(e, l.filter, l.raw):
	case e.Log.Timing == logline.Untimed:
		l.addUntimed(e)
	case !l.filter.Lets(e):
	case !l.raw:
		if step, matches := l.stepOf(e); matches {
			l.lines.add(e, step)
		}
	default:
		return l.writeJSON(e)
	}
	return l.p.Err()
}

// stepOf returns the step for a record, and reports whether it matches the filter's pattern.
func (l *listing) stepOf(e *trace.Record) (step Step, matches bool) {
	step = listed(e)
	if l.filter.Pattern == nil {
		return step, true
	}
	l.markLost(&step)
	return step, step.matches(l.filter.Pattern)
}

func (l *listing) markLost(step *Step) {
	if l.lost == nil && (step.Actor == trace.Stdout || step.isDelivery()) {
		l.lost, _ = readLosses(l.model)
	}
	l.lost.mark(step)
}

func (l *listing) writeJSON(e *trace.Record) error {
	if l.filter.Pattern != nil {
		if _, matches := l.stepOf(e); !matches {
			return nil
		}
	}

	l.faults.upTo(l.p, e.At)
	if !l.count() {
		return nil
	}
	_, err := fmt.Fprintln(l.w, withSeconds(e.Line(), e.At))
	return err
}

// addUntimed takes a line that has no time. Such lines come last.
func (l *listing) addUntimed(e *trace.Record) {
	atAnyTime := l.filter
	atAnyTime.Between = false
	if !atAnyTime.Lets(e) {
		return
	}
	step, matches := l.stepOf(e)
	if !matches {
		return
	}

	// A filter by event that lets a log line pass has asked for it.
	requested := l.filter.Event != "" || searches(l.filter)
	if !requested || l.filter.Between {
		l.hidden++
		return
	}

	l.lines.flush(len(l.lines.pending))
	step.At = faults.Forever
	l.print(&entry{Step: step})
}

// print writes a line of text, after the faults that precede it.
func (l *listing) print(line *entry) {
	l.faultsUpTo(line.At)
	l.markLost(&line.Step)
	if l.foldsUnread(line) || !l.count() {
		return
	}

	l.hasInferred = l.hasInferred || line.timing == logline.Inferred
	l.hasUntimed = l.hasUntimed || line.timing == logline.Untimed
	l.p.Line("%s", line.String())
}

// writeNotes writes what the listing has left out, and how far its times can be trusted.
func (l *listing) writeNotes() {
	if l.more > 0 {
		l.p.Line("and %s more: --list %d shows all, and --json prints the records", report.Grouped(l.more), l.shown)
	}
	if l.hasInferred {
		l.p.Line("%s", model.InferredTimes)
	}
	if l.hasUntimed {
		l.p.Line("Lines without a time are listed node by node, in the order in which each node wrote them.")
	}
	if l.hidden > 0 {
		remedy := "--event log lists such lines"
		if l.filter.Between {
			remedy += ", if --between is not given"
		}
		l.p.Line("Not shown: %s without a time. %s.", report.Plural(l.hidden, "log line", "log lines"), remedy)
	}
}

// searches reports whether a filter selects lines by their level or their text.
func searches(f trace.Filter) bool { return f.Level != "" || f.Pattern != nil }

// withSeconds adds the key at_s to a line of JSON. It holds the seconds since the start of the run, because jq rounds a
// time in nanoseconds since 1970.
func withSeconds(line []byte, at time.Duration) string {
	object, isObject := bytes.CutSuffix(bytes.TrimSpace(line), []byte("}"))
	if !isObject {
		return string(line)
	}
	return string(object) + `,"at_s":` + strconv.FormatFloat(float64(at)/1e9, 'f', -1, 64) + "}"
}

// omits reports whether a listing leaves out a log line. JSON has no plain lines, and text has no lines that only
// repeat a message. If the trace also has a record of the event, only a filter by level needs the line.
func omits(e *trace.Record, f trace.Filter, raw bool) bool {
	switch {
	case e.Log.Doubles && f.Level == "":
		return true
	case raw:
		return e.Log.Kind == logline.Plain
	}
	return e.Log.Repeats
}

// listed returns the step for a record with its body, or for a log line.
func listed(e *trace.Record) Step {
	if e.Level != "" {
		return Step{
			At:      e.At,
			Node:    e.Node,
			Actor:   e.Actor,
			Event:   Logged,
			Cause:   string(e.Cause),
			Text:    e.LogText(),
			isPlain: e.Log.Kind == logline.Plain,
			level:   e.Log.Level,
			timing:  e.Log.Timing,
		}
	}

	step := stepOf(e)
	step.Body = bodyOf(e)
	return step
}

// These are the names that --type knows even if a run has no record of them: the topics of decisions, and the kinds of
// fault.
var (
	decisionTypes = []string{
		describe.DecisionType,
		"hub", "route", "leader", "term", "vote", "voters", "suspected", "back", "owner", "catch-up",
	}
	faultTypes = slices.Concat(
		nemesis.Known(), nemesis.Maintenance(), []string{faultEvent, faultEvent + "s", "nemesis"},
	)
)

// allIn reports whether all names in a comma-separated list are known.
func allIn(list string, known []string) bool {
	isUnknown := func(name string) bool { return !slices.Contains(known, name) }
	return !slices.ContainsFunc(strings.Split(list, ","), isUnknown)
}

// noMatch explains why a listing is empty.
func noMatch(f trace.Filter, m *model.Run) string {
	r := m.Files()
	extent := "run"
	if m.Manifest().Prefix {
		extent = "traced part of the run"
	}

	scope := "in this " + extent
	selectsPart := f.Node != "" || f.Between || f.Actor != ""
	hasTypeAndEvent := f.Type != "" && f.Event != ""
	searchesSomeKinds := searches(f) && f.Type+f.Event != ""
	if selectsPart || hasTypeAndEvent || searchesSomeKinds {
		scope = "that matches the filter"
	}

	others := trace.Filter{Node: f.Node, Actor: f.Actor}
	switch {
	case f.Level != "":
		level := logline.ParseLevel(f.Level).String()
		return "No log line " + scope + " has the level " + level + " or above" + andPattern(f) +
			". A line has a level only if its logger states one; --grep also finds the others." + unknown(f, r)
	case f.Pattern != nil:
		return "No line " + scope + " matches the pattern as it is listed." +
			" Stack traces and lines that only repeat a message are not listed;" +
			" the table logs of --sql has every line as it was written." + unknown(f, r)
	case allIn(f.Type, decisionTypes):
		about := strings.TrimSuffix(" about "+strings.ReplaceAll(f.Type, ",", " or "), " about "+describe.DecisionType)
		if r.Untraced() {
			scope += ". " + m.WhyUntraced() + ". " + m.HowToTrace()
		}
		return "No actor logged a decision" + about + " " + scope + "." + unknown(others, r)
	case f.Event == Logged:
		return "No log line matches." + unknown(f, r)
	case !allIn(f.Type, faultTypes) && f.Event != faultEvent:
	case r.History == "":
		return "Faults are read from " + trace.HistoryFile + ", which is missing: specify the directory of a run."
	case len(m.Faults()) == 0:
		return "The " + extent + " has no faults."
	default:
		return "No fault matches: --type fault lists all." + unknown(others, r)
	}

	why := unknown(f, r)
	if why == "" && r.Untraced() && f.Actor+f.Event != "" {
		why = " " + m.WhyUntraced() + ", so there are only messages at stdin and stdout. " +
			m.HowToTrace() + "."
	}
	return "No record matches." + why
}

func andPattern(f trace.Filter) string {
	if f.Pattern == nil {
		return ""
	}
	return " and matches the pattern"
}

// unknown reports the nodes, message types and actors that the filter names but
// the run does not have, and lists those that it does have. It returns "" if
// all names are known.
func unknown(f trace.Filter, r *trace.Run) string {
	nodes := make(map[string]bool)
	actors := make(map[string]bool)
	types := make(map[string]bool)
	_, err := r.Records(func(e *trace.Record) error {
		nodes[e.Node] = true
		actors[e.Actor] = true
		types[e.Type] = true
		if !r.Inferred() {
			types[e.About] = true
		}
		return nil
	})
	if err != nil {
		return ""
	}

	for _, path := range r.Logs { // A node may have exited before its first message.
		if node, isLog := strings.CutSuffix(filepath.Base(path), ".log"); isLog && wire.IsNode(node) && r.Dir != "" {
			nodes[node] = true
		}
	}

	delete(types, "")
	named := slices.DeleteFunc(strings.Split(f.Type, ","), func(name string) bool {
		return slices.Contains(decisionTypes, name) || slices.Contains(faultTypes, name)
	})
	text := missing("node", f.Node, nodes) + missing("message type", strings.Join(named, ","), types)
	if !r.Untraced() && !f.LetsAny(actors) {
		text += missing("actor", f.Actor, actorPatterns(actors, nodes))
	}
	return text
}

// actorPatterns returns the paths of actors with the names of nodes replaced by *, so that links share one entry.
func actorPatterns(actors, nodes map[string]bool) map[string]bool {
	patterns := make(map[string]bool)
	for path := range actors {
		parts := strings.Split(path, "/")
		for i, part := range parts {
			if nodes[part] {
				parts[i] = "*"
			}
		}
		patterns[strings.Join(parts, "/")] = true
	}
	return patterns
}

// missing returns a sentence that reports the unknown names in a
// comma-separated list, or "" if all are known.
func missing(what, list string, known map[string]bool) string {
	if list == "" {
		return ""
	}
	names := slices.DeleteFunc(strings.Split(list, ","), func(name string) bool { return known[name] })
	if len(names) == 0 {
		return ""
	}

	has := slices.SortedFunc(maps.Keys(known), trace.CompareNames)
	for i, name := range has {
		has[i] = prose.ShortName(name)
	}
	return fmt.Sprintf(" The run has no %s %s; it has %s.", what, strings.Join(names, ", "), strings.Join(has, ", "))
}
