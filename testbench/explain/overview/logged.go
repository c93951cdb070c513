package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/faults"
	"eddy/internal/text/jsontext"
	"eddy/internal/text/logline"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// logged counts the warnings or errors in the logs that have the same message.
type logged struct {
	Level   string        `json:"level"`
	Message string        `json:"message"` // empty for plain lines, and for the lines beyond loggedMax
	Count   int           `json:"count"`
	Nodes   []string      `json:"nodes"`
	First   time.Duration `json:"first_ns"` // 0 if none of the lines has a time

	severity logline.Level
	text     string         // the message, or that of the first plain line of this kind
	timing   logline.Timing // how First is known
}

// loggedMax limits the different messages of a level that are counted apart, because a program may put variable text
// into them.
const loggedMax = 1000

// logCounter counts the warnings and errors in the logs.
type logCounter struct {
	counts   map[logKey]*logged
	kinds    map[logline.Level]int // the number of keys with each level
	hasPanic bool
}

type logKey struct {
	level    string
	message  string // for a plain line, its kind; see [kindOf]
	isPlain  bool
	isRecord bool // the runtime also records this event in a trace, as it does a panic
	isRest   bool // the key stands for the lines beyond loggedMax
}

func newLogCounter() *logCounter {
	return &logCounter{counts: make(map[logKey]*logged), kinds: make(map[logline.Level]int)}
}

// add takes a line that listings show.
func (c *logCounter) add(e *trace.Record) {
	c.hasPanic = c.hasPanic || e.Kind == trace.Panic
	if e.Log.Level < logline.Warn {
		return
	}

	key, text := keyOf(e)
	if c.counts[key] == nil && c.kinds[e.Log.Level] >= loggedMax {
		key = logKey{level: key.level, isRecord: key.isRecord, isRest: true}
		text = "other messages"
	}

	l := c.counts[key]
	if l == nil {
		l = &logged{Level: key.level, severity: e.Log.Level, text: text, timing: logline.Untimed}
		if !key.isPlain {
			l.Message = key.message
		}
		c.counts[key] = l
		c.kinds[e.Log.Level]++
	}

	l.Count++
	if i, found := slices.BinarySearchFunc(l.Nodes, e.Node, trace.CompareNames); !found {
		l.Nodes = slices.Insert(l.Nodes, i, e.Node)
	}

	isFirst := l.timing == logline.Untimed || e.At < l.First
	if isFirst && e.Log.Timing != logline.Untimed {
		l.First = e.At
		l.timing = e.Log.Timing
		l.text = text
	}
}

// keyOf returns the key by which a line is counted, and the text that stands for the line. A plain line has its values
// in its text, so it is counted by its kind.
func keyOf(e *trace.Record) (key logKey, text string) {
	if e.Log.Kind == logline.Plain {
		text = string(e.Log.Message[:min(len(e.Log.Message), kindBytesMax)])
		return logKey{level: e.Log.Level.String(), message: kindOf(text), isPlain: true}, text
	}

	text = jsontext.Unescape([]byte(e.Kind))
	isRecord := slices.Contains(trace.Kinds(), e.Kind) && logline.FromRuntime(e.Raw)
	return logKey{level: strings.ToLower(e.Level), message: text, isRecord: isRecord}, text
}

// summary returns the counts, with the most frequent first. If the nodes were traced, it omits the lines that repeat
// records.
func (c *logCounter) summary(traced bool) (all []logged) {
	maps.DeleteFunc(c.counts, func(key logKey, _ *logged) bool { return traced && key.isRecord })
	for _, l := range c.counts {
		all = append(all, *l)
	}

	slices.SortFunc(all, func(a, b logged) int {
		return cmp.Or(b.Count-a.Count, cmp.Compare(a.First, b.First), cmp.Compare(a.text, b.text),
			cmp.Compare(a.Level, b.Level), cmp.Compare(a.Message, b.Message))
	})
	return all
}

// loggedLines writes the number of warnings and errors, and the most frequent ones. Errors come first, so that no number
// of warnings hides them.
func (s *Summary) loggedLines(p *timeline.Printer) {
	if len(s.Logged) == 0 {
		return
	}

	warnings, errors := 0, 0
	for _, l := range s.Logged {
		if l.severity == logline.Warn {
			warnings += l.Count
		} else {
			errors += l.Count
		}
	}
	p.Line("  the logs have %s and %s:", report.Plural(warnings, "warning", "warnings"), report.Plural(errors, "error", "errors"))

	ranked := slices.Clone(s.Logged)
	slices.SortStableFunc(ranked, func(a, b logged) int { return cmp.Compare(b.severity, a.severity) })
	for _, l := range ranked[:min(len(ranked), standOut)] {
		text := report.NodeLine(strings.ToValidUTF8(l.text, "\uFFFD"), false)
		p.Line("    %s: %s (%s on %s%s)", l.Level, report.ClipRunes(text, 120), times(int64(l.Count)), faults.Names(l.Nodes), l.since())
	}

	if more := len(ranked) - standOut; more > 0 {
		p.Line("    and %s", report.Plural(more, "other message", "other messages"))
	}
	p.Line("    --level warn lists the lines.")
}

// since returns a clause with the time of the first line, or "" if that is unknown.
func (l *logged) since() string {
	switch l.timing {
	case logline.Untimed:
		return ""
	case logline.Inferred:
		return ", from an inferred time of " + report.Seconds(l.First)
	}
	return ", from " + report.Seconds(l.First)
}
