package overview

import (
	"cmp"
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
	Message string        `json:"message"` // empty for the lines beyond loggedMax
	Count   int           `json:"count"`
	Nodes   []string      `json:"nodes"`
	First   time.Duration `json:"first_ns"`
}

// loggedMax limits the different messages that are counted apart, because a program may put variable text into them.
const loggedMax = 1000

// isAlarming reports whether a log level means a warning or an error, in the spelling of any common logger.
func isAlarming(level string) bool {
	return slices.Contains([]string{"warn", "warning", "error", "dpanic", "panic", "fatal", "critical"}, strings.ToLower(level))
}

// logCounter counts the warnings and errors in the logs.
type logCounter struct {
	counts   map[logKey]*logged
	hasPanic bool
}

type logKey struct {
	level, message string
	isRecord       bool // the runtime also records this event in a trace, as it does a panic
}

func newLogCounter() *logCounter { return &logCounter{counts: make(map[logKey]*logged)} }

func (c *logCounter) add(e *trace.Record) error {
	c.hasPanic = c.hasPanic || e.Kind == trace.Panic
	if !isAlarming(e.Level) || logline.IsPlain(e.Raw) {
		return nil
	}
	k := logKey{strings.ToLower(e.Level), jsontext.Unescape([]byte(e.Kind)), slices.Contains(trace.Kinds(), e.Kind) && logline.FromRuntime(e.Raw)}
	if c.counts[k] == nil && len(c.counts) >= loggedMax {
		k.message = ""
	}
	l := cmp.Or(c.counts[k], &logged{Level: k.level, Message: k.message, First: e.At})
	c.counts[k], l.Count, l.First = l, l.Count+1, min(l.First, e.At)
	if i, found := slices.BinarySearchFunc(l.Nodes, e.Node, trace.CompareNames); !found {
		l.Nodes = slices.Insert(l.Nodes, i, e.Node)
	}
	return nil
}

// summary returns the counts, with the most frequent first. If the nodes were traced, it omits the lines that repeat
// records.
func (c *logCounter) summary(traced bool) (all []logged) {
	for k, l := range c.counts {
		if !traced || !k.isRecord {
			all = append(all, *l)
		}
	}
	slices.SortFunc(all, func(a, b logged) int {
		return cmp.Or(b.Count-a.Count, cmp.Compare(a.First, b.First), cmp.Compare(a.Message, b.Message), cmp.Compare(a.Level, b.Level))
	})
	return all
}

// loggedLines writes the number of warnings and errors, and the most frequent ones.
func (s *Summary) loggedLines(p *timeline.Printer) {
	if len(s.Logged) == 0 {
		return
	}
	warnings, errors := 0, 0
	for _, l := range s.Logged {
		if strings.HasPrefix(l.Level, "warn") {
			warnings += l.Count
		} else {
			errors += l.Count
		}
	}
	p.Line("  the logs have %s and %s:", report.Plural(warnings, "warning", "warnings"), report.Plural(errors, "error", "errors"))
	for _, l := range s.Logged[:min(len(s.Logged), standOut)] {
		p.Line("    %s: %s (%s on %s, from %s)", l.Level, report.ClipRunes(cmp.Or(l.Message, "other messages"), 120), times(int64(l.Count)),
			faults.Names(l.Nodes), report.Seconds(l.First))
	}
	if more := len(s.Logged) - standOut; more > 0 {
		p.Line("    and %s", report.Plural(more, "other message", "other messages"))
	}
	if s.lineKinds.plain > 0 {
		p.Line("    not counted: %s", report.Plural(s.lineKinds.plain, "plain line", "plain lines"))
	}
}
