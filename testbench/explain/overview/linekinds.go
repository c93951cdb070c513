package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"eddy/internal/actorkit/describe"
	"eddy/internal/faults"
	"eddy/internal/text/logline"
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
	kinds  map[string]*lineKind
	forgot bool
}

// kindOf returns the first words of a line; see [logline.Words].
func kindOf(text string) string {
	words := logline.Words(text)
	return strings.Join(words[:min(len(words), kindWordsMax)], " ")
}

// add takes a line that listings show.
func (c *lineKinds) add(e *trace.Record) {
	switch {
	case e.Log.Level >= logline.Warn:
	case e.Log.Kind == logline.Plain:
		start := string(e.Log.Text[:min(len(e.Log.Text), kindBytesMax)])
		c.count(e.Node, start, start)
	case e.Type != describe.DecisionType && !logline.FromRuntime(e.Raw):
		c.count(e.Node, e.Kind, e.LogText())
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

// write writes the commonest kinds, and how to list all lines.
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
	p.Line("  --event log lists the lines, and --grep searches them.")
}
