package drawing

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"eddy/internal/model"
	"eddy/internal/text/elide"
	"eddy/internal/text/jsontext"
	"eddy/internal/text/logline"
	"eddy/testbench/show/internal/loglist"
	"eddy/trace"
	"eddy/workload/report"
)

const (
	kindLinesMax = 10  // the number of lines that are kept of one kind
	kindBytesMax = 512 // the part of a message that determines its kind
)

// kindSteps limits the kinds of one level, and sets the number of words that distinguish them. Fewer words count as the
// list fills up, so that a message with a variable word in it leaves capacity for other messages.
var kindSteps = [...]struct{ kindsMax, words int }{{20, 12}, {30, 4}, {40, 2}, {50, 1}}

// logSelection selects the warnings and errors that the page lists. Each level and each kind of message has a limit of
// its own, so that warnings do not displace errors, and a common message does not displace a rare one.
type logSelection struct {
	part Span

	kinds   []*logKind
	byWords [logline.Fatal + 1]map[string]*logKind // for each level, its kinds by their first words

	errors, warnings int // the number of lines in the part
	untimed          int // the number of lines that cannot be assigned to a part of the run
}

// logKind holds some of the lines whose messages begin with the same words.
type logKind struct {
	level logline.Level
	count int
	lines []keptLine // ordered by [priority.compare]

	node   string // the node of the latest line; the logs are read one at a time
	ofNode int    // the number of lines of that node
}

type keptLine struct {
	priority
	loglist.Line
}

// priority decides which lines of a kind are kept. The first line of every node precedes the second line of any.
type priority struct {
	ofNode int           // the position among the node's lines of this kind
	at     time.Duration // [model.Forever] if it is unknown
}

func (p priority) compare(q priority) int {
	return cmp.Or(cmp.Compare(p.ofNode, q.ofNode), cmp.Compare(p.at, q.at))
}

// add takes the next line that is not a trace record.
func (s *logSelection) add(e *trace.Record) error {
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
	if kind := s.kindOf(e); kind != nil {
		kind.add(e)
	}
	return nil
}

// kindOf returns the kind of a line, or nil if that is new and its level has no capacity left.
func (s *logSelection) kindOf(e *trace.Record) *logKind {
	level := e.Log.Level
	if s.byWords[level] == nil {
		s.byWords[level] = make(map[string]*logKind)
	}
	kinds := s.byWords[level]

	words := wordsOf(e)
	for _, step := range kindSteps {
		key := strings.Join(words[:min(len(words), step.words)], " ")
		if kinds[key] == nil && len(kinds) < step.kindsMax {
			kinds[key] = &logKind{level: level}
			s.kinds = append(s.kinds, kinds[key])
		}
		if kinds[key] != nil {
			return kinds[key]
		}
	}
	return nil
}

// wordsOf returns the first words of a line's message and of its error; see [logline.Words].
func wordsOf(e *trace.Record) []string {
	start := string(e.Log.Message[:min(len(e.Log.Message), kindBytesMax)])
	if e.Log.Kind == logline.Structured {
		start = e.Kind[:min(len(e.Kind), kindBytesMax)] + " " + string(e.Text[:min(len(e.Text), kindBytesMax)])
	}
	return logline.Words(start)
}

func (k *logKind) add(e *trace.Record) {
	if e.Node != k.node {
		k.node = e.Node
		k.ofNode = 0
	}
	k.ofNode++
	k.count++

	p := priority{ofNode: k.ofNode, at: e.At}
	if e.Log.Timing == logline.Untimed {
		p.at = model.Forever
	}

	i := len(k.lines)
	for i > 0 && p.compare(k.lines[i-1].priority) < 0 {
		i--
	}
	if i < kindLinesMax {
		k.lines = slices.Insert(k.lines[:min(len(k.lines), kindLinesMax-1)], i, keptLine{p, lineOf(e)})
	}
}

// lineOf returns a line as the page shows it.
func lineOf(e *trace.Record) loglist.Line {
	line := loglist.Line{
		Inferred: e.Log.Timing == logline.Inferred,
		Node:     elide.Name(printable(e.Node)),
		Actor:    elide.Name(printable(e.Actor)),
		Text:     elide.Line(printable(messageOf(e))),
	}
	if e.Log.Timing != logline.Untimed {
		line.At = new(e.At.Microseconds())
	}
	return line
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
func (s *logSelection) isEmpty() bool { return s.errors+s.warnings+s.untimed == 0 }

// list returns the selected lines. No line may be added afterwards.
func (s *logSelection) list() loglist.List {
	for _, kind := range s.kinds {
		slices.SortStableFunc(kind.lines, func(a, b keptLine) int { return cmp.Compare(a.at, b.at) })
	}
	slices.SortStableFunc(s.kinds, func(a, b *logKind) int {
		return cmp.Or(cmp.Compare(b.level, a.level), cmp.Compare(a.lines[0].at, b.lines[0].at))
	})

	list := loglist.List{Title: s.title()}
	omitted := s.errors + s.warnings
	hasInferred := false
	for _, kind := range s.kinds {
		listed := loglist.Kind{Level: kind.level.String(), Count: kind.count}
		for _, line := range kind.lines {
			listed.Lines = append(listed.Lines, line.Line)
			hasInferred = hasInferred || line.Inferred
		}
		list.Kinds = append(list.Kinds, listed)
		omitted -= len(kind.lines)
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

func (s *logSelection) title() string {
	counts := report.Plural(s.errors, "error", "errors") + " and " + report.Plural(s.warnings, "warning", "warnings")
	if s.part == (Span{}) {
		return "The logs have " + counts
	}
	return "This part of the logs has " + counts
}

func notShown(count int, one, many string) string {
	return "Not shown: " + report.Plural(count, one, many) + ", which eddy trace --level warn lists."
}
