package crashmodel

import (
	"fmt"
	"path"
	"strconv"
	"strings"
)

// Loss is a change that a power cut has undone: either a change of names, or changes of one file's contents.
type Loss struct {
	Path string
	// Undone describes a change of names, such as "its creation". If it is set, the other fields below are not.
	Undone string

	File                  *File
	Reverted              []Span // ranges below SizeAfter that have their earlier contents again
	SizeBefore, SizeAfter int64
}

func (c *change) loss() Loss {
	pathOf := func(e edit) string { return path.Join(e.in.lastPath(), e.name) }
	first := c.edits[0]
	loss := Loss{Path: pathOf(first), Undone: "its creation"}
	switch {
	case len(c.edits) == 2 && first.after != nil:
		loss.Undone = "its exchange with " + quoted(pathOf(c.edits[1]))
	case len(c.edits) == 2:
		loss.Undone = "its rename to " + quoted(pathOf(c.edits[1]))
	case first.after == nil:
		loss.Undone = "its removal"
	}
	return loss
}

// spansShown is the number of reverted ranges that the description of a loss lists.
const spansShown = 4

// String describes the loss in a clause, such as "log: lost bytes 40-51 at its end".
func (l Loss) String() string {
	if l.Undone != "" {
		return fmt.Sprintf("%s: %s was undone", quoted(l.Path), l.Undone)
	}
	var parts, spans []string
	for _, s := range l.Reverted[:min(len(l.Reverted), spansShown)] {
		spans = append(spans, s.String())
	}
	if more := len(l.Reverted) - spansShown; more > 0 {
		spans = append(spans, fmt.Sprintf("%d more up to byte %d", more, l.Reverted[len(l.Reverted)-1].To-1))
	}
	if len(spans) > 0 {
		parts = append(parts, "lost the writes to "+strings.Join(spans, ", "))
	}
	switch {
	case l.SizeAfter == 0:
		parts = append(parts, fmt.Sprintf("lost %s and is empty", Span{0, l.SizeBefore}))
	case l.SizeAfter < l.SizeBefore:
		parts = append(parts, fmt.Sprintf("lost %s at its end", Span{l.SizeAfter, l.SizeBefore}))
	case l.SizeAfter > l.SizeBefore:
		parts = append(parts, fmt.Sprintf("has its earlier length of %d bytes, not %d", l.SizeAfter, l.SizeBefore))
	}
	return quoted(l.Path) + ": " + strings.Join(parts, ", and ")
}

// String names the first and the last byte of the span.
func (s Span) String() string {
	if s.To == s.From+1 {
		return fmt.Sprintf("byte %d", s.From)
	}
	return fmt.Sprintf("bytes %d-%d", s.From, s.To-1)
}

// quoted quotes a path if it has characters that could be mistaken for a part of the report.
func quoted(name string) string {
	if q := strconv.Quote(name); q[1:len(q)-1] != name || strings.ContainsAny(name, " ;") {
		return q
	}
	return name
}
