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
	text     string         // the message, or the text of the first plain line of this kind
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
	l.addLine(e.Node, e.At, e.Log.Timing, text)
}

// addLine notes the node of a line, and its time and text if it is the earliest.
func (l *logged) addLine(node string, at time.Duration, timing logline.Timing, text string) {
	if i, found := slices.BinarySearchFunc(l.Nodes, node, trace.CompareNames); !found {
		l.Nodes = slices.Insert(l.Nodes, i, node)
	}

	isFirst := l.timing == logline.Untimed || at < l.First
	if isFirst && timing != logline.Untimed {
		l.First = at
		l.timing = timing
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

// warningsShownMin is the number of kinds of warning that the summary shows, however many errors there are.
const warningsShownMin = 2

// loggedLines writes the number of warnings and errors, and the most frequent kinds. Errors come first, so that no number
// of warnings hides them.
func (s *Summary) loggedLines(p *timeline.Printer) {
	if len(s.Logged) == 0 {
		return
	}

	kinds := byKind(s.Logged)
	firstWarning := slices.IndexFunc(kinds, func(l *logged) bool { return l.severity == logline.Warn })
	if firstWarning < 0 {
		firstWarning = len(kinds)
	}
	errors, warnings := kinds[:firstWarning], kinds[firstWarning:]
	p.Line("  the logs have %s and %s:", report.Plural(total(warnings), "warning", "warnings"), report.Plural(total(errors), "error", "errors"))

	errors = errors[:min(len(errors), standOut)]
	warnings = warnings[:min(len(warnings), max(standOut-len(errors), warningsShownMin))]
	for _, l := range slices.Concat(errors, warnings) {
		text := report.NodeLine(strings.ToValidUTF8(l.text, "\uFFFD"), false)
		p.Line("    %s: %s (%s on %s%s)", l.Level, report.ClipRunes(text, 120), times(int64(l.Count)), faults.Names(l.Nodes), l.since())
	}

	if more := len(kinds) - len(errors) - len(warnings); more > 0 {
		p.Line("    and %s", report.Plural(more, "other message", "other messages"))
	}
	p.Line("    --level warn lists the lines.")
}

// byKind combines the counts of similar messages; see [kindOf]. It orders them by level, and then by frequency.
func byKind(all []logged) (kinds []*logged) {
	known := make(map[[2]string]*logged)
	for _, l := range all {
		key := [2]string{l.Level, kindOf(l.text[:min(len(l.text), kindBytesMax)])}
		kind := known[key]
		if kind == nil {
			kind = &logged{Level: l.Level, severity: l.severity, text: l.text, timing: logline.Untimed}
			known[key] = kind
			kinds = append(kinds, kind)
		}

		kind.Count += l.Count
		for _, node := range l.Nodes {
			kind.addLine(node, l.First, l.timing, l.text)
		}
	}

	slices.SortStableFunc(kinds, func(a, b *logged) int { return cmp.Or(cmp.Compare(b.severity, a.severity), b.Count-a.Count) })
	return kinds
}

func total(kinds []*logged) (lines int) {
	for _, l := range kinds {
		lines += l.Count
	}
	return lines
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
