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

// readLogged counts the warnings and errors in the logs, with the most frequent first. If the nodes were traced, it
// omits the lines in which the runtime repeats a record, such as a panic.
func readLogged(r *trace.Run, traced bool) (all []logged, err error) {
	type key struct{ level, message string }
	counts, nodes := make(map[key]*logged), make(map[key]map[string]bool)
	err = r.EachLogLine(func(e *trace.Record) error {
		if !isAlarming(e.Level) || traced && slices.Contains(trace.Kinds(), e.Kind) && logline.FromRuntime(e.Raw) {
			return nil
		}
		k := key{strings.ToLower(e.Level), jsontext.Unescape([]byte(e.Kind))}
		if counts[k] == nil && len(counts) >= loggedMax {
			k.message = ""
		}
		if counts[k] == nil {
			counts[k], nodes[k] = &logged{Level: k.level, Message: k.message, First: e.At}, make(map[string]bool)
		}
		counts[k].Count++
		counts[k].First, nodes[k][e.Node] = min(counts[k].First, e.At), true
		return nil
	})
	for k, l := range counts {
		l.Nodes = slices.SortedFunc(maps.Keys(nodes[k]), trace.CompareNames)
		all = append(all, *l)
	}
	slices.SortFunc(all, func(a, b logged) int {
		return cmp.Or(b.Count-a.Count, cmp.Compare(a.First, b.First), cmp.Compare(a.Message, b.Message), cmp.Compare(a.Level, b.Level))
	})
	return all, err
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
	if s.Foreign > 0 {
		p.Line("    not counted: %s without a level, a time and a message in JSON", report.Plural(int(s.Foreign), "line", "lines"))
	}
}
