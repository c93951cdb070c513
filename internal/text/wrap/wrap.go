// Package wrap breaks the prose of reports into lines.
package wrap

import (
	"strings"
	"unicode/utf8"

	"eddy/internal/text/elide"
)

// width is the number of columns at which paragraphs wrap.
const width = 96

// Paragraph returns the lines of a title followed by text. The first has the given indentation, and the others two more
// columns. A very long text is shortened by [elide.Paragraph].
func Paragraph(title, text, indent string) (lines []string) {
	line := indent + title
	separator := ""
	for word := range strings.FieldsSeq(elide.Paragraph(text)) {
		if separator != "" && utf8.RuneCountInString(line+separator+word) > width {
			lines = append(lines, line)
			line = indent + "  "
			separator = ""
		}
		line += separator + word
		separator = " "
	}
	return append(lines, line)
}
