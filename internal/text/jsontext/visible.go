package jsontext

import (
	"io"
	"unicode/utf8"
)

// Visible returns a writer for JSON that escapes what a terminal would obey: control characters beyond those that JSON
// escapes anyway, and those that turn the direction of the text. JSON has them in strings only.
func Visible(to io.Writer) io.Writer { return &visible{to: to} }

type visible struct {
	to   io.Writer
	rest []byte // the begin of a character
	line []byte
}

func (v *visible) Write(p []byte) (int, error) {
	text := append(v.rest, p...)
	v.line = v.line[:0]
	for len(text) > 0 && utf8.FullRune(text) {
		r, size := utf8.DecodeRune(text)
		if r >= 0x7f && r < 0xa0 || r >= 0x202a && r <= 0x202e || r >= 0x2066 && r <= 0x2069 {
			v.line = append(v.line, '\\', 'u', hexDigits[r>>12&15], hexDigits[r>>8&15], hexDigits[r>>4&15], hexDigits[r&15])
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
