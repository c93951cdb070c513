package jsontext

import (
	"unicode/utf16"
	"unicode/utf8"
)

const hexDigits = "0123456789abcdef"

// AppendString appends s as a JSON string with the fewest escapes. Bytes that are not UTF-8 become U+FFFD.
func AppendString(dst []byte, s string) []byte { return appendString(dst, s, false) }

// Requote appends a string that [Unquote] returned. It is [AppendString], but half a surrogate pair becomes an escape.
func Requote(dst []byte, s string) []byte { return appendString(dst, s, true) }

func appendString(dst []byte, s string, surrogates bool) []byte {
	dst = append(dst, '"')
	start := 0
	for i := 0; i < len(s); {
		if c := s[i]; c >= 0x20 && c < utf8.RuneSelf && c != '"' && c != '\\' {
			i++
			continue
		}

		dst = append(dst, s[start:i]...)
		r, size := utf8.DecodeRuneInString(s[i:])
		if surrogates && r == utf8.RuneError && size == 1 && isSurrogate(s[i:]) {
			r = rune(s[i]&0x0f)<<12 | rune(s[i+1]&0x3f)<<6 | rune(s[i+2]&0x3f)
			size = 3
		}
		dst = AppendCharacter(dst, r)
		i += size
		start = i
	}

	dst = append(dst, s[start:]...)
	return append(dst, '"')
}

// AppendCharacter appends a character as strings hold it: itself, or an escape where JSON requires one or UTF-8 cannot
// hold it.
func AppendCharacter(dst []byte, r rune) []byte {
	switch {
	case r == '"' || r == '\\':
		return append(dst, '\\', byte(r))
	case r == '\n':
		return append(dst, '\\', 'n')
	case r == '\r':
		return append(dst, '\\', 'r')
	case r == '\t':
		return append(dst, '\\', 't')
	case r < 0x20 || utf16.IsSurrogate(r):
		return append(dst, '\\', 'u', hexDigits[r>>12&15], hexDigits[r>>8&15], hexDigits[r>>4&15], hexDigits[r&15])
	}
	return utf8.AppendRune(dst, r)
}

// Unquote decodes a JSON string; see [Unescape].
func Unquote(quoted []byte) string {
	content := quoted[1 : len(quoted)-1]
	for _, c := range content {
		if c == '\\' || c >= utf8.RuneSelf {
			return Unescape(content)
		}
	}
	return string(content)
}

// Unescape decodes the content of a JSON string, between its quotes. Half a surrogate pair is written as
// [AppendCodePoint] does, so the result is not valid UTF-8.
func Unescape(content []byte) string {
	text := make([]byte, 0, len(content))
	for i := 0; i < len(content); {
		var r rune
		if content[i] == '\\' {
			r, i = readEscape(content, i)
		} else {
			var size int
			r, size = utf8.DecodeRune(content[i:])
			i += size
		}
		text = AppendCodePoint(text, r)
	}
	return string(text)
}

// AppendCodePoint is [utf8.AppendRune], but it also appends half a surrogate pair, in UTF-8's pattern. UTF-8 does not
// allow that, yet two different ones must stay different.
func AppendCodePoint(dst []byte, r rune) []byte {
	if utf16.IsSurrogate(r) {
		return append(dst, 0xe0|byte(r>>12), 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f)
	}
	return utf8.AppendRune(dst, r)
}

// isSurrogate reports whether s starts with half a surrogate pair as [AppendCodePoint] writes it.
func isSurrogate(s string) bool {
	return len(s) >= 3 && s[0] == 0xed && s[1] >= 0xa0 && s[1] <= 0xbf && s[2]&0xc0 == 0x80
}

// readEscape decodes the escape whose backslash is content[i], and returns the position after it. The two escapes of a
// surrogate pair are one character; half a pair is returned as it is.
func readEscape(content []byte, i int) (r rune, next int) {
	if i+1 >= len(content) {
		return '\\', len(content)
	}

	switch c := content[i+1]; c {
	case 'b':
		return '\b', i + 2
	case 'f':
		return '\f', i + 2
	case 'n':
		return '\n', i + 2
	case 'r':
		return '\r', i + 2
	case 't':
		return '\t', i + 2
	case 'u':
	default: // a quote, a backslash or a slash
		return rune(c), i + 2
	}

	r, ok := ReadUnicodeEscape(content, i)
	if !ok {
		return utf8.RuneError, len(content)
	}
	if low, ok := ReadUnicodeEscape(content, i+6); ok && utf16.IsSurrogate(r) {
		if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
			return pair, i + 12
		}
	}
	return r, i + 6
}

// ReadUnicodeEscape decodes one \uXXXX at content[i].
func ReadUnicodeEscape(content []byte, i int) (r rune, ok bool) {
	if i+6 > len(content) || content[i] != '\\' || content[i+1] != 'u' {
		return 0, false
	}

	for _, c := range content[i+2 : i+6] {
		switch {
		case c >= '0' && c <= '9':
			c -= '0'
		case c >= 'a' && c <= 'f':
			c -= 'a' - 10
		case c >= 'A' && c <= 'F':
			c -= 'A' - 10
		default:
			return 0, false
		}
		r = r<<4 | rune(c)
	}
	return r, true
}
