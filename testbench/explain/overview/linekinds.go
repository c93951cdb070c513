package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"eddy/internal/actorkit/describe"
	"eddy/internal/faults"
	"eddy/internal/model"
	"eddy/internal/text/logline"
	"eddy/internal/text/logtimes"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

const (
	kindsShown   = 3
	kindsMax     = 10_000 // the number of kinds at which the rarer half is forgotten
	kindBytesMax = 512    // the part of a line that is examined
	kindWordsMax = 12     // the number of words that determine a kind
)

// lineKind counts similar log lines; see [kindOf].
type lineKind struct {
	key     string
	example string // the start of the first line
	count   int
	atLeast bool // earlier lines of this kind may have been forgotten
	nodes   []string
}

// lineKinds counts the program's own log lines by their kind, except for those that a [logCounter] counts.
type lineKinds struct {
	run     *trace.Run
	filter  logline.PlainFilter
	kinds   map[string]*lineKind
	plain   int // the number of plain lines
	forgot  bool
	node    string // the last node that had a line without a time of its own
	untimed string // the path of the first log for which the run has no times
}

// kindOf returns the first words of a line, without those that contain a digit, such as times, values and node names.
func kindOf(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	words = slices.DeleteFunc(words, func(word string) bool { return strings.ContainsFunc(word, unicode.IsDigit) })
	words = slices.Compact(words) // The length of a list or a map makes no difference.
	return strings.Join(words[:min(len(words), kindWordsMax)], " ")
}

// add is a function for [trace.Visitor.Text].
func (c *lineKinds) add(node string, number int, text []byte, e *trace.Record) error {
	switch {
	case e == nil:
		if !c.filter.Keeps(text) {
			return nil
		}
		c.plain++
		c.checkTimes(node, number)
		start := string(text[:min(len(text), kindBytesMax)])
		c.count(node, start, start)
	case e.Level == "" || e.Type == describe.DecisionType || logline.RepeatsMessage([]byte(e.Kind)):
	case logline.IsPlain(e.Raw):
		c.plain++
		line := e.LogText()
		c.count(node, line, line)
	case !isAlarming(e.Level) && !logline.FromRuntime(e.Raw):
		c.count(node, e.Kind, e.LogText())
	}
	return nil
}

// checkTimes notes the log of a node if its first plain line has no time.
func (c *lineKinds) checkTimes(node string, number int) {
	if node == c.node || c.untimed != "" {
		return
	}
	c.node = node
	if _, known := logtimes.Open(c.run.Dir, node).Time(number, nil); !known {
		c.untimed = model.LogPath(c.run, node)
	}
}

func (c *lineKinds) count(node, message, line string) {
	key := kindOf(message[:min(len(message), kindBytesMax)])
	kind := c.kinds[key]
	if kind == nil {
		if len(c.kinds) == kindsMax {
			c.forgot = true
			for _, rare := range c.sorted()[kindsMax/2:] {
				delete(c.kinds, rare.key)
			}
		}
		// The copies let a long line be freed.
		kind = &lineKind{key: strings.Clone(key), example: strings.Clone(line[:min(len(line), kindBytesMax)]), atLeast: c.forgot}
		c.kinds[kind.key] = kind
	}
	kind.count++
	if len(kind.nodes) == 0 || kind.nodes[len(kind.nodes)-1] != node { // The logs are read one at a time.
		kind.nodes = append(kind.nodes, node)
	}
}

// sorted returns the kinds, with the commonest first.
func (c *lineKinds) sorted() []*lineKind {
	return slices.SortedFunc(maps.Values(c.kinds), func(a, b *lineKind) int {
		return cmp.Or(b.count-a.count, cmp.Compare(a.key, b.key))
	})
}

// write writes the commonest kinds, and where all the lines are.
func (c *lineKinds) write(p *timeline.Printer) {
	if len(c.kinds) == 0 {
		return
	}
	p.Line("")
	p.Line("The commonest kinds of log line, with an example of each")
	for _, kind := range c.sorted()[:min(len(c.kinds), kindsShown)] {
		count := times(int64(kind.count))
		if kind.atLeast {
			count = "at least " + count
		}
		example := report.NodeLine(strings.ToValidUTF8(kind.example, "\uFFFD"), false)
		p.Line("  %s on %s: %s", count, faults.Names(kind.nodes), report.ClipRunes(example, 120))
	}
	if c.untimed != "" {
		p.Line("  Plain lines without a recorded time cannot be listed. Read the nodes' logs, starting with %s.", c.untimed)
		return
	}
	p.Line("  --event log lists the lines.")
}
