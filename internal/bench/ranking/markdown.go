package ranking

import (
	"io"
	"math"
	"slices"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/workload/report"
)

// Markdown writes any comparison with [Sweep.Earlier], the headline, the table with its notes, and the command, in
// GitHub Flavored Markdown.
func (s Sweep) Markdown(w io.Writer, command string) error {
	var text markdown
	if s.Earlier != nil {
		text.changes(s)
	}
	text.results(s)
	text.command(command)
	_, err := io.WriteString(w, text.String())
	return err
}

// markdown builds a document from blocks of plain text, which it escapes.
type markdown struct{ strings.Builder }

// changes writes the comparison of a sweep with the earlier one, after any caution.
func (m *markdown) changes(s Sweep) {
	if caution := s.caution(); caution != "" {
		m.paragraphs(caution)
	}

	c := s.changesSince(s.Earlier.Sweep, math.MaxInt)
	m.paragraphs("Against " + s.Earlier.Name + ":")
	m.paragraphs(c.summary...)
	for _, columns := range c.tables {
		m.table(columns)
	}
	m.list(c.notes)
}

// results writes the headline of a sweep, and its table with the notes.
func (m *markdown) results(s Sweep) {
	r := s.rank()
	m.paragraphs(strings.Split(r.opening(), "\n")...)
	if len(r.order) == 0 {
		return
	}

	t := r.table(math.MaxInt, false)
	if shared := s.shared(); shared != "" {
		m.paragraphs(shared)
	}
	m.table(t.columns)
	m.list(slices.Concat(t.legend, r.notes(math.MaxInt), s.skipped()))
}

func (m *markdown) paragraphs(texts ...string) {
	for _, text := range texts {
		m.WriteString(markdownText(text) + "\n\n")
	}
}

func (m *markdown) table(columns []column) {
	line := func(cell func(c column) string) {
		for _, c := range columns {
			m.WriteString("| " + cell(c) + " ")
		}
		m.WriteString("|\n")
	}

	line(func(c column) string { return markdownText(strings.ReplaceAll(c.heading, "\n", " ")) })
	line(func(c column) string {
		if c.left {
			return ":--"
		}
		return "--:"
	})

	for n := range columns[0].cells {
		line(func(c column) string {
			if c.left {
				return markdownText(c.cells[n])
			}
			return markdownText(strings.Join(strings.Fields(c.cells[n]), " ")) // The spread is on a second line.
		})
	}
	m.WriteString("\n")
}

func (m *markdown) list(items []string) {
	for _, item := range items {
		m.WriteString("- " + markdownText(item) + "\n")
	}
	if len(items) > 0 {
		m.WriteString("\n")
	}
}

func (m *markdown) command(command string) {
	fence := "```"
	for strings.Contains(command, fence) {
		fence += "`"
	}
	m.WriteString(fence + "sh\n" + report.Printable(command) + "\n" + fence + "\n")
}

// markup matches the characters that have a meaning anywhere in a line, and the starts of lists and rules.
var markup = lazy.Regexp("[\\\\`*_\\[\\]<>|&~#$]|^[-+=]|^[0-9]+[.)]( |$)")

// markdownText escapes text so that it is displayed as it is, on one line.
func markdownText(text string) string {
	return markup().ReplaceAllStringFunc(strings.TrimSpace(report.OneLine(text)), func(match string) string {
		rest := strings.TrimLeft(match, "0123456789")
		return match[:len(match)-len(rest)] + `\` + rest
	})
}
