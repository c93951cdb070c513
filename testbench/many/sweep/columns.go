package sweep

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
	widths, all := make([]int, len(columns)), -2
	for i, c := range columns {
		widths[i] = c.width()
		all += widths[i] + 2
	}
	for all > max(tableWidth, least(columns)) {
		widest := -1
		for i, c := range columns {
			if c.wraps && widths[i] > 4 && (widest < 0 || widths[i] > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
		all--
	}
	var text strings.Builder
	line := func(cell func(c column) string) {
		parts, height := make([][]string, len(columns)), 1
		for i, c := range columns {
			for part := range strings.SplitSeq(cell(c), "\n") {
				parts[i] = append(parts[i], folded(part, widths[i])...)
			}
			height = max(height, len(parts[i]))
		}
		for n := range height {
			row := ""
			for i, c := range columns {
				part := ""
				if n < len(parts[i]) {
					part = parts[i][n]
				}
				if pad := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(part)); c.left {
					row += part + pad + "  "
				} else {
					row += pad + part + "  "
				}
			}
			text.WriteString(strings.TrimRight(row, " ") + "\n")
		}
	}
	line(func(c column) string { return c.heading })
	for i := range columns[0].cells {
		line(func(c column) string { return c.cells[i] })
	}
	return text.String()
}

// folded breaks text into lines of at most width characters. Where possible, it breaks at a space or after a hyphen.
func folded(text string, width int) []string { return foldedAt(text, width, true) }

// foldedAt is like folded, but breaks after a hyphen only if hyphens is set. Sentences keep the names of flags whole.
func foldedAt(text string, width int, hyphens bool) (lines []string) {
	for rest := []rune(text); ; {
		if len(rest) <= width {
			return append(lines, string(rest))
		}
		at := width
		for at > 0 && rest[at] != ' ' && !(hyphens && hyphenBefore(rest, at)) {
			at--
		}
		switch {
		case at == 0:
			lines, rest = append(lines, string(rest[:width])), rest[width:]
		case rest[at] == ' ':
			lines, rest = append(lines, string(rest[:at])), rest[at+1:]
		default:
			lines, rest = append(lines, string(rest[:at])), rest[at:]
		}
	}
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
