// Package loggroup groups similar log lines into kinds, for the report, the summary and the page of a run.
//
// Two lines are of one kind if they have the same level, and their messages have the same words. Values and source
// positions are not words (words.go). A value that consists of letters cannot be recognised in a single line, so kinds
// that differ only in such a word are folded into one when they become numerous (fold.go).
//
// Every line is counted in exactly one kind, and no kind is ever forgotten, so the counts are true. Memory is bounded,
// because the lines that fit no kind in a full table are counted together.
//
// The package may import package trace and its dependencies.
package loggroup

import (
	"cmp"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
	"eddy/trace"
)

// Groups counts log lines by their kind. The zero value is empty, and keeps one example of each kind.
type Groups struct {
	// Examples is the number of lines that are kept of each kind, if it is more than 1.
	Examples int

	tables [logline.Fatal + 1]*table // by level

	// These buffers hold the current line.
	message []byte
	words   words
}

// Add counts a line with a level and a message, and returns its kind, which is valid until the next call of a method.
// If the line becomes an example, Add calls describe to complete that.
func (g *Groups) Add(level logline.Level, message []byte, from Origin, describe func(*Example)) *Kind {
	if g.tables[level] == nil {
		g.tables[level] = newTable(level, max(g.Examples, 1))
	}
	t := g.tables[level]

	g.words = appendWords(g.words[:0], message)
	kind := t.kindOf(g.words)
	kind.add(from, t.examples, describe)
	return kind
}

// AddRecord is like [Groups.Add] for a line that package trace has read. If the line is in JSON, the error in its
// fields counts as a part of its message.
func (g *Groups) AddRecord(e *trace.Record, from Origin, describe func(*Example)) *Kind {
	if e.Log.Kind == logline.Plain {
		return g.Add(e.Log.Level, e.Log.Message, from, describe)
	}

	g.message = append(g.message[:0], e.Kind[:min(len(e.Kind), messageBytesMax)]...)
	g.message = append(g.message, ' ')
	g.message = append(g.message, e.Text[:min(len(e.Text), messageBytesMax)]...)
	if slices.Contains(g.message, '\\') {
		g.message = append(g.message[:0], jsontext.Unescape(g.message)...)
	}
	return g.Add(e.Log.Level, g.message, from, describe)
}

// Kinds returns the kinds of all lines so far, in the order of [Compare].
func (g *Groups) Kinds() (kinds []*Kind) {
	for _, t := range g.tables {
		if t != nil {
			kinds = append(kinds, t.finish()...)
		}
	}
	slices.SortStableFunc(kinds, Compare)
	return kinds
}

// Compare orders kinds by descending level, and then with the commonest first.
func Compare(a, b *Kind) int {
	return cmp.Or(cmp.Compare(b.Level, a.Level), CompareCounts(a, b))
}

// CompareCounts orders kinds with the commonest first, whatever their level.
func CompareCounts(a, b *Kind) int {
	return cmp.Or(b.Count-a.Count, a.First.compare(b.First), strings.Compare(a.Examples[0].Text, b.Examples[0].Text))
}

// Select returns at most limit of the kinds, in their order. It takes the first ones, but gives a fifth of the capacity
// to the rarest of the others, so that no number of common lines hides a rare one.
func Select(kinds []*Kind, limit int) []*Kind {
	if len(kinds) <= limit {
		return kinds
	}

	first := limit - limit/5
	others := slices.Clone(kinds[first:])
	slices.SortStableFunc(others, CompareCounts)
	rarest := others[len(others)-limit/5:]
	slices.SortStableFunc(rarest, Compare)
	return slices.Concat(kinds[:first], rarest)
}
