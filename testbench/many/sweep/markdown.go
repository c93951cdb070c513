package sweep

import (
	"io"
	"math"
	"slices"
	"strings"

	"eddy/internal/lazy"
	"eddy/workload/report"
)

// Markdown writes the headline, the table with its notes, and the command, in GitHub Flavored Markdown.
func (s Sweep) Markdown(w io.Writer, command string) error {
	r := s.rank()
	var text strings.Builder
	for line := range strings.SplitSeq(r.opening(), "\n") {
		text.WriteString(markdownText(line) + "\n\n")
	}
	if t := r.table(math.MaxInt, false); len(r.order) > 0 {
		line := func(cell func(c column) string) {
			for _, c := range t.columns {
				text.WriteString("| " + cell(c) + " ")
			}
			text.WriteString("|\n")
		}
		line(func(c column) string { return markdownText(strings.ReplaceAll(c.heading, "\n", " ")) })
		line(func(c column) string { return map[bool]string{true: ":--", false: "--:"}[c.left] })
		for n := range t.order {
			line(func(c column) string {
				if c.left {
					return markdownText(c.cells[n])
				}
				return markdownText(strings.Join(strings.Fields(c.cells[n]), " ")) // The spread is on a second line.
			})
		}
		text.WriteString("\n")
		for _, note := range slices.Concat(t.legend, s.notes(t.order, math.MaxInt), s.skipped()) {
			text.WriteString("- " + markdownText(note) + "\n")
		}
		text.WriteString("\n")
	}
	fence := "```"
	for strings.Contains(command, fence) {
		fence += "`"
	}
	_, err := io.WriteString(w, text.String()+fence+"sh\n"+report.Printable(command)+"\n"+fence+"\n")
	return err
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
