package loggroup

import (
	"slices"
	"unicode/utf8"

	"eddy/internal/base/lazy"
)

// These constants limit the part of a message that determines its kind.
const (
	messageBytesMax = 1024
	wordsMax        = 48
)

// words holds a hash for each word of a message.
type words []uint64

// The constants of FNV-1a.
const hashOffset, hashPrime = 14695981039346656037, 1099511628211

// sum returns a hash of all the words.
func (w words) sum() uint64 {
	sum := uint64(hashOffset)
	for _, word := range w {
		sum = (sum ^ sum>>32 ^ word) * hashPrime
	}
	return sum
}

// byteClass says which role a byte has in a message.
type byteClass uint8

const (
	punctuation byteClass = iota // it ends a word, but may be part of a path
	boundary                     // it also ends a path
	letter
	digit
)

var byteClasses = func() (classes [256]byteClass) {
	for c := range classes {
		switch {
		case '0' <= c && c <= '9':
			classes[c] = digit
		case 'a' <= c|0x20 && c|0x20 <= 'z', c >= utf8.RuneSelf:
			classes[c] = letter
		case c <= ' ', slices.Contains([]byte(`"'=:,;()[]{}<>`), byte(c)):
			classes[c] = boundary
		}
	}
	return classes
}()

// appendWords appends the words of a message to an empty list. It omits:
//   - words with a digit, such as times, values, node names and UUIDs;
//   - source positions such as /src/node/main.go:12;
//   - words that have occurred before, so that the length of a list or a map makes no difference.
func appendWords(list words, message []byte) words {
	isCut := len(message) > messageBytesMax
	message = message[:min(len(message), messageBytesMax)]

	var seen uint64 // a Bloom filter of the list
	path := 0       // the length of the list at the last boundary
	for i := 0; i < len(message) && path < wordsMax; {
		if class := byteClasses[message[i]]; class < letter {
			if class == boundary {
				path = len(list)
			}
			i += max(colourLength(message[i:]), 1)
			continue
		}

		hasDot := i > 0 && message[i-1] == '.'
		word, length, isValue := wordAt(message[i:])
		i += length

		bit := uint64(1) << (word >> 58)
		switch {
		case hasDot && beginsLineNumber(message[i:]):
			list = list[:path]
		case isValue, isCut && i == len(message):
		case seen&bit == 0 || !slices.Contains(list, word):
			list = append(list, word)
			seen |= bit
		}
	}
	return list[:min(len(list), wordsMax)]
}

// wordAt returns the hash and the length of the word with which text begins. A word may contain hyphens.
func wordAt(text []byte) (hash uint64, length int, hasDigit bool) {
	hash = hashOffset
	for i, c := range text {
		class := byteClasses[c]
		if class < letter && c != '-' {
			return hash, i, hasDigit
		}
		hasDigit = hasDigit || class == digit
		hash = (hash ^ uint64(c)) * hashPrime
	}
	return hash, len(text), hasDigit
}

func beginsLineNumber(text []byte) bool {
	return len(text) >= len(":1") && text[0] == ':' && byteClasses[text[1]] == digit
}

// colourLength returns the length of the code for a terminal's colour with which text begins, or 0.
func colourLength(text []byte) int {
	if text[0] != '\x1b' || len(text) < len("\x1b[m") || text[1] != '[' {
		return 0
	}
	for i := len("\x1b["); i < len(text); i++ {
		if text[i] == 'm' {
			return i + 1
		}
		if byteClasses[text[i]] != digit && text[i] != ';' {
			break
		}
	}
	return 0
}

// sourcePath matches a source position with its directory.
var sourcePath = lazy.Regexp(`[^\s"'=:,;()\[\]{}<>]*/([^\s/]+\.\w+:\d+)`)

// WithoutDirectories returns text with only the file and the line of each source position. It is for a view that clips
// an example, in which a path would displace the message.
func WithoutDirectories(text string) string { return sourcePath().ReplaceAllString(text, "$1") }
