package prose

import (
	"strings"
	"unicode/utf8"
)

// paragraphWidth is the number of columns at which the paragraphs of reports wrap.
const paragraphWidth = 96

// Paragraph returns the lines of a title followed by text. The first has the given indentation, and the others two more
// columns. A very long text is shortened by [ShortParagraph].
func Paragraph(title, text, indent string) []string {
	return Wrap(ShortParagraph(text), indent+title, indent+"  ", paragraphWidth)
}

// Wrap fills lines of the given width with the words of text. The first line begins with first, and the others with
// indent. Every line has at least one word, even if that makes it too long.
func Wrap(text, first, indent string, width int) (lines []string) {
	line := first
	separator := ""
	for word := range strings.FieldsSeq(text) {
		if separator != "" && utf8.RuneCountInString(line+separator+word) > width {
			lines = append(lines, line)
			line = indent
			separator = ""
		}
		line += separator + word
		separator = " "
	}
	return append(lines, line)
}
