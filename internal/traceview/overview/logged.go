package overview

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/actor"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/actorevents"
	"eddy/internal/stored/loggroup"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/alike"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

const (
	kindsShown       = 3 // the number of kinds of line that are shown below the level warn
	warningsShownMin = 2 // the number of kinds of warning that are shown, however many errors there are

	exampleBytesMax = 1024 // the part of a line that is kept
	exampleRunesMax = 120  // the part of a line that is shown
)

// logLines sorts the lines of the logs into the sections of the summary.
type logLines struct {
	problems loggroup.Groups // the warnings and errors
	recorded loggroup.Groups // those of the runtime that a trace would also record, such as a panic
	others   loggroup.Groups // the program's other lines

	messages messageCounts
	blocking actorevents.Blocking
	hasPanic bool
}

// recordKinds lists the kinds of the runtime's lines that a trace records too. The watchdog writes only to the log.
var recordKinds = slices.DeleteFunc(slices.Clone(trace.Kinds()), func(kind string) bool {
	return kind == string(actor.RecordBlocked) || kind == string(actor.RecordBlockingCall)
})

// add takes the next line that is not a trace record.
func (l *logLines) add(e *trace.Record) error {
	if !e.Log.IsListed() {
		return nil
	}
	l.hasPanic = l.hasPanic || e.Kind == trace.Panic
	isPlain := e.Log.Kind == logline.Plain

	if e.Log.Level >= logline.Warn {
		l.blocking.Add(e.Raw)
		isRecorded := !isPlain && slices.Contains(recordKinds, e.Kind) && logline.FromRuntime(e.Raw)
		groups := &l.problems
		if isRecorded {
			groups = &l.recorded
		}

		kind := groups.AddRecord(e, loggroup.OriginOf(e), func(x *loggroup.Example) { x.Text = startOf(messageOf(e)) })
		l.messages.add(e, kind, isRecorded)
	} else if isPlain || (e.Type != describe.DecisionType && !logline.FromRuntime(e.Raw)) {
		l.others.AddRecord(e, loggroup.OnNode(e.Node), func(x *loggroup.Example) { x.Text = startOf(e.LogText()) })
	}
	return nil
}

// messageOf returns the part of a line that determines its kind.
func messageOf(e *trace.Record) string {
	if e.Log.Kind == logline.Plain {
		return string(e.Log.Message[:min(len(e.Log.Message), exampleBytesMax)])
	}

	message := jsontext.Unescape([]byte(e.Kind))
	if len(e.Text) > 0 {
		message += ": " + jsontext.Unescape(e.Text)
	}
	return message
}

// startOf returns a copy of the start of a text, so that a long line can be freed.
func startOf(text string) string { return strings.Clone(text[:min(len(text), exampleBytesMax)]) }

// addTo completes a summary. If the nodes were traced, it omits the lines that repeat records.
func (l *logLines) addTo(s *Summary, traced bool) {
	s.Logged = l.messages.sorted(traced)
	s.blocking = l.blocking

	s.problems = l.problems.Kinds()
	if !traced {
		s.problems = append(s.problems, l.recorded.Kinds()...)
		slices.SortStableFunc(s.problems, loggroup.Compare)
	}

	s.otherLines = slices.DeleteFunc(l.others.Kinds(), func(kind *loggroup.Kind) bool { return kind.IsRest })
	slices.SortStableFunc(s.otherLines, loggroup.CompareCounts)
}

// loggedLines returns the number of warnings and errors, and some of their kinds. Errors come first, so that no number
// of warnings hides them.
func (s *Summary) loggedLines() []string {
	kinds := slices.DeleteFunc(slices.Clone(s.problems), s.repeatsCrashes)
	if len(kinds) == 0 {
		return nil
	}

	errors, warnings := splitByLevel(s.problems)
	lines := []string{fmt.Sprintf("the logs have %s and %s:",
		report.Plural(total(warnings), "warning", "warnings"), report.Plural(total(errors), "error", "errors"))}

	errors, warnings = splitByLevel(kinds)
	errors = loggroup.Select(errors, standOut)
	warnings = loggroup.Select(warnings, max(standOut-len(errors), warningsShownMin))
	for _, kind := range slices.Concat(errors, warnings) {
		lines = append(lines, fmt.Sprintf("  %s: %s (%s%s)", kind.Level, exampleOf(kind), countOf(kind), since(kind.First)))
	}

	if more := len(kinds) - len(errors) - len(warnings); more > 0 {
		lines = append(lines, "  and "+report.Plural(more, "other message", "other messages"))
	}
	return append(lines, "  --level warn lists the lines.")
}

// splitByLevel divides kinds, which are ordered by descending level, into errors and warnings.
func splitByLevel(kinds []*loggroup.Kind) (errors, warnings []*loggroup.Kind) {
	firstWarning := slices.IndexFunc(kinds, func(kind *loggroup.Kind) bool { return kind.Level == logline.Warn })
	if firstWarning < 0 {
		return kinds, nil
	}
	return kinds[:firstWarning], kinds[firstWarning:]
}

// repeatsCrashes reports whether each line of a kind is the error with which its node exited. The summary has then
// listed it already.
func (s *Summary) repeatsCrashes(kind *loggroup.Kind) bool {
	nodes := kind.Nodes()
	if kind.Level <= logline.Warn || kind.IsRest || kind.Count > len(nodes) {
		return false
	}

	text := alike.WithoutNumbers(kind.Examples[0].Text)
	for _, node := range nodes {
		isListed := func(f trace.Failure) bool {
			return f.Node == node && strings.Contains(alike.WithoutNumbers(f.Text), text)
		}
		if !slices.ContainsFunc(s.Crashes, isListed) {
			return false
		}
	}
	return true
}

// commonestLines writes the commonest kinds of the other lines, and how to list them all.
func (s *Summary) commonestLines(p *timeline.Printer) {
	if len(s.otherLines) == 0 {
		return
	}

	p.Line("")
	p.Line("The commonest kinds of log line, with an example of each")
	for _, kind := range s.otherLines[:min(len(s.otherLines), kindsShown)] {
		p.Line("  %s: %s", countOf(kind), exampleOf(kind))
	}
	p.Line("  --event log lists the lines, and --grep searches them.")
}

// exampleOf returns the text that stands for a kind.
func exampleOf(kind *loggroup.Kind) string {
	if kind.IsRest {
		return "other messages"
	}

	text := report.NodeLine(strings.ToValidUTF8(kind.Examples[0].Text, "\uFFFD"), false)
	if utf8.RuneCountInString(text) > exampleRunesMax {
		text = loggroup.WithoutDirectories(text)
	}
	return report.ClipRunes(text, exampleRunesMax)
}

// countOf says how often a kind occurs, and on which nodes.
func countOf(kind *loggroup.Kind) string {
	count := times(int64(kind.Count))
	if kind.Varies {
		count = report.Grouped(kind.Count) + " similar lines"
	}
	return count + " on " + faults.Names(kind.Nodes())
}

func total(kinds []*loggroup.Kind) (lines int) {
	for _, kind := range kinds {
		lines += kind.Count
	}
	return lines
}

// since returns a clause with the time of the first line, or "" if that is unknown.
func since(first loggroup.Origin) string {
	switch first.Timing {
	case logline.Untimed:
		return ""
	case logline.Inferred:
		return ", from an inferred time of " + report.Seconds(first.At)
	}
	return ", from " + report.Seconds(first.At)
}
