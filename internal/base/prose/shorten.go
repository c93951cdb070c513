package prose

import (
	"fmt"
	"strings"
)

// These lengths are in bytes.
const (
	// paragraphMax is the length up to which a paragraph is left unchanged. Eddy's own sentences stay below it.
	paragraphMax = 3000

	stringMax  = 800 // the longest text between two quotation marks in a paragraph that is too long
	stringKept = 300 // how much of a longer one is kept

	lineMax  = 500 // the longest line that is left unchanged
	lineKept = 300 // how much of a longer one is kept

	nameMax  = 120 // the longest name that is left unchanged
	nameKept = 40  // how much of a longer one is kept
)

// ShortName shortens a name that a program has chosen, such as a message type, an address or the path of an actor.
func ShortName(name string) string {
	if len(name) <= nameMax {
		return name
	}
	return middle(name, nameKept)
}

// ShortLine shortens a line of a program's log.
func ShortLine(line string) string {
	if len(line) <= lineMax {
		return line
	}
	return middle(line, lineKept)
}

// ShortParagraph shortens a text that is too long. It first omits the middle of each long string, so that the sentences
// around it remain, and then the middle of the whole text if that is necessary.
func ShortParagraph(text string) string {
	if len(text) <= paragraphMax {
		return text
	}

	parts := strings.Split(text, `"`)
	for i, part := range parts {
		if len(part) > stringMax {
			parts[i] = middle(part, stringKept)
		}
	}

	text = strings.Join(parts, `"`)
	if len(text) > paragraphMax {
		return middle(text, paragraphMax/2)
	}
	return text
}

// Truncate keeps at most bytesMax bytes from the start of a text, and adds an ellipsis if it has omitted any.
func Truncate(text string, bytesMax int) string {
	if len(text) <= bytesMax {
		return text
	}
	return strings.ToValidUTF8(text[:bytesMax], "") + "…"
}

// middle keeps about the given number of bytes from the two ends of a text.
func middle(text string, kept int) string {
	head := strings.ToValidUTF8(text[:kept/2], "")
	tail := strings.ToValidUTF8(text[len(text)-kept/2:], "")
	return fmt.Sprintf("%s [%d bytes omitted] %s", head, len(text)-len(head)-len(tail), tail)
}
