package ranking

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// tableWidth is the assumed width of a terminal, in characters.
const tableWidth = 80

type column struct {
	heading string
	cells   []string
	left    bool // the column is left-aligned
	wraps   bool // the column may wrap if the table is too wide
}

func (c column) width() int {
	width := 0
	for _, text := range strings.Split(c.heading+"\n"+strings.Join(c.cells, "\n"), "\n") {
		width = max(width, utf8.RuneCountInString(text))
	}
	return width
}

// aligned formats the columns as text. It narrows the columns that can wrap until the lines fit in [tableWidth]
// characters, but leaves them [axesWidth] characters in total.
func aligned(columns []column) string {
	widths := fittedWidths(columns)
	var text strings.Builder
	writeRow(&text, columns, widths, func(c column) string { return c.heading })
	for i := range columns[0].cells {
		writeRow(&text, columns, widths, func(c column) string { return c.cells[i] })
	}
	return text.String()
}

// fittedWidths returns the width of each column, after it has narrowed the widest of those that can wrap.
func fittedWidths(columns []column) []int {
	widths := make([]int, len(columns))
	total := -2 // Two spaces separate the columns.
	for i, c := range columns {
		widths[i] = c.width()
		total += widths[i] + 2
	}

	for total > max(tableWidth, least(columns)) {
		widest := -1
		for i, c := range columns {
			canNarrow := c.wraps && widths[i] > 4
			if canNarrow && (widest < 0 || widths[i] > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}

		widths[widest]--
		total--
	}
	return widths
}

// writeRow writes one cell of each column, on as many lines as the tallest cell needs.
func writeRow(text *strings.Builder, columns []column, widths []int, cell func(c column) string) {
	parts := make([][]string, len(columns))
	height := 1
	for i, c := range columns {
		for part := range strings.SplitSeq(cell(c), "\n") {
			parts[i] = append(parts[i], folded(part, widths[i])...)
		}
		height = max(height, len(parts[i]))
	}

	for n := range height {
		line := ""
		for i, c := range columns {
			part := ""
			if n < len(parts[i]) {
				part = parts[i][n]
			}

			pad := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(part))
			if c.left {
				line += part + pad + "  "
			} else {
				line += pad + part + "  "
			}
		}
		text.WriteString(strings.TrimRight(line, " ") + "\n")
	}
}

// folded breaks text into lines of at most width characters. Where possible, it breaks at a space or after a hyphen.
func folded(text string, width int) []string { return foldedAt(text, width, true) }

// foldedAt is like folded, but breaks after a hyphen only if hyphens is set. Sentences keep the names of flags whole.
func foldedAt(text string, width int, hyphens bool) (lines []string) {
	rest := []rune(text)
	for len(rest) > width {
		at := width
		for at > 0 && rest[at] != ' ' && !(hyphens && hyphenBefore(rest, at)) {
			at--
		}

		switch {
		case at == 0:
			lines = append(lines, string(rest[:width]))
			rest = rest[width:]
		case rest[at] == ' ':
			lines = append(lines, string(rest[:at]))
			rest = rest[at+1:]
		default:
			lines = append(lines, string(rest[:at]))
			rest = rest[at:]
		}
	}
	return append(lines, string(rest))
}

// hyphenBefore reports whether the character before index at is a hyphen that joins two parts of a word.
func hyphenBefore(text []rune, at int) bool {
	return at > 1 && text[at-1] == '-' && unicode.IsLetter(text[at-2])
}

// wrapped wraps text to the width of a terminal, and prefixes every line but the first with indent.
func wrapped(text, indent string) string {
	lines := foldedAt(text, tableWidth-len(indent), false)
	return strings.Join(lines, "\n"+indent) + "\n"
}
