package drawing

import (
	"cmp"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/logformat/logline"
	"eddy/internal/show/picture"
	"eddy/internal/stored/loggroup"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/report"
)

const (
	kindsMax     = 50 // the number of kinds that are listed of one level
	kindLinesMax = 10 // the number of lines that are listed of one kind
)

// logList makes the page's list of warnings and errors. Each level and each kind has a limit of its own, so that
// warnings do not displace errors, and a common message does not displace a rare one.
type logList struct {
	part   Span
	groups loggroup.Groups

	errors, warnings int // the number of lines in the part
	untimed          int // the number of lines that cannot be assigned to a part of the run
}

func newLogList(part Span) logList {
	return logList{part: part, groups: loggroup.Groups{Examples: kindLinesMax}}
}

// add takes the next line that is not a trace record.
func (s *logList) add(e *trace.Record) error {
	if !e.Log.IsListed() || e.Log.Level < logline.Warn {
		return nil
	}

	switch {
	case s.part == Span{}: // The whole run includes the setup of its nodes, which precedes time 0 under Maelstrom.
	case e.Log.Timing == logline.Untimed:
		s.untimed++
		return nil
	case !s.part.holds(e.At):
		return nil
	}

	if e.Log.Level == logline.Warn {
		s.warnings++
	} else {
		s.errors++
	}

	s.groups.AddRecord(e, loggroup.OriginOf(e), func(example *loggroup.Example) {
		example.Actor = prose.ShortName(printable(e.Actor))
		example.Text = prose.ShortLine(printable(messageOf(e)))
	})
	return nil
}

// messageOf returns the text of a line without its level and its time, which have their own columns.
func messageOf(e *trace.Record) string {
	if e.Log.Kind == logline.Plain {
		return string(e.Log.Message)
	}
	fields := strings.TrimPrefix(e.LogText(), e.Level+": "+e.Kind)
	return jsontext.Unescape([]byte(e.Kind)) + fields
}

// printable returns text on one line and without colours. It escapes control characters, including those that would
// make a browser reverse the text.
func printable(text string) string {
	return report.OneLine(report.NodeLine(strings.ToValidUTF8(text, "\uFFFD"), false))
}

// isEmpty reports whether the page has nothing to say about the logs.
func (s *logList) isEmpty() bool { return s.errors+s.warnings+s.untimed == 0 }

// kinds returns the kinds that are listed, by descending level and then by the time of their first line.
func (s *logList) kinds() (listed []*loggroup.Kind) {
	var byLevel [logline.Fatal + 1][]*loggroup.Kind
	for _, kind := range s.groups.Kinds() {
		byLevel[kind.Level] = append(byLevel[kind.Level], kind)
	}
	for _, kinds := range byLevel {
		listed = append(listed, loggroup.Select(kinds, kindsMax)...)
	}

	slices.SortStableFunc(listed, func(a, b *loggroup.Kind) int {
		return cmp.Or(cmp.Compare(b.Level, a.Level), cmp.Compare(a.First.Time(), b.First.Time()))
	})
	return listed
}

// linesOf returns the examples of a kind as the page shows them, ordered by time.
func linesOf(kind *loggroup.Kind) (lines []picture.LogLine) {
	byTime := func(a, b loggroup.Example) int { return cmp.Compare(a.Time(), b.Time()) }
	for _, example := range slices.SortedStableFunc(slices.Values(kind.Examples), byTime) {
		line := picture.LogLine{
			Inferred: example.Timing == logline.Inferred,
			Node:     prose.ShortName(printable(example.Node)),
			Actor:    example.Actor,
			Text:     example.Text,
		}
		if example.Timing != logline.Untimed {
			line.At = new(example.At.Microseconds())
		}
		lines = append(lines, line)
	}
	return lines
}

// list returns the selected lines.
func (s *logList) list() picture.LogList {
	list := picture.LogList{Title: s.title()}
	omitted := s.errors + s.warnings
	hasInferred := false
	for _, kind := range s.kinds() {
		lines := linesOf(kind)
		list.Kinds = append(list.Kinds, picture.LogKind{Level: kind.Level.String(), Count: kind.Count, Lines: lines})
		omitted -= len(lines)
		if slices.ContainsFunc(lines, func(line picture.LogLine) bool { return line.Inferred }) {
			hasInferred = true
		}
	}

	if omitted > 0 {
		list.Notes = append(list.Notes, notShown(omitted, "line", "lines"))
	}
	if s.untimed > 0 {
		list.Notes = append(list.Notes, notShown(s.untimed, "line without a time", "lines without a time"))
	}
	if hasInferred {
		list.Notes = append(list.Notes, "≈\u00a0"+model.InferredTimes)
	}
	return list
}

func (s *logList) title() string {
	counts := report.Plural(s.errors, "error", "errors") + " and " + report.Plural(s.warnings, "warning", "warnings")
	if s.part == (Span{}) {
		return "The logs have " + counts
	}
	return "This part of the logs has " + counts
}

func notShown(count int, one, many string) string {
	return "Not shown: " + report.Plural(count, one, many) + ", which eddy trace --level warn lists."
}
