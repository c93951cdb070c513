package jsontext

import (
	"io"
	"unicode/utf8"
)

// Visible returns a writer for JSON that escapes the characters that a terminal would interpret: the control characters
// that JSON does not escape anyway, and those that change the direction of the text. JSON has them in strings only.
func Visible(to io.Writer) io.Writer { return &visible{to: to} }

type visible struct {
	to   io.Writer
	rest []byte // the first bytes of an incomplete character
	line []byte
}

func (v *visible) Write(p []byte) (int, error) {
	text := append(v.rest, p...)
	v.line = v.line[:0]
	for len(text) > 0 && utf8.FullRune(text) {
		r, size := utf8.DecodeRune(text)
		if affectsTerminal(r) {
			v.line = append(v.line, '\\', 'u',
				hexDigits[r>>12&15], hexDigits[r>>8&15], hexDigits[r>>4&15], hexDigits[r&15])
		} else {
			v.line = append(v.line, text[:size]...)
		}
		text = text[size:]
	}
	v.rest = append([]byte(nil), text...)

	if _, err := v.to.Write(v.line); err != nil {
		return 0, err
	}
	return len(p), nil
}

// affectsTerminal reports whether r is a control character beyond U+001F, or changes the direction of the text.
func affectsTerminal(r rune) bool {
	isControl := r >= 0x7f && r < 0xa0
	isOverride := r >= 0x202a && r <= 0x202e
	isIsolate := r >= 0x2066 && r <= 0x2069
	return isControl || isOverride || isIsolate
}
