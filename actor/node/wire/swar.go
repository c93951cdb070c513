package wire

import (
	"encoding/binary"
	"math/bits"
)

// The functions in this file examine eight bytes at a time, as one little-endian word (SIMD within a register). The
// tests for a zero byte and for a byte below n come from "Bit Twiddling Hacks" by Sean Eron Anderson. A carry can
// produce a false mark only above a correct one, so the lowest mark, which is the only one used, is always correct.

const (
	lows  = 0x0101010101010101
	highs = 0x8080808080808080
)

// specialBytes sets the top bit of each byte that needs special handling inside a string: control characters, the
// quote, the backslash, and non-ASCII bytes.
func specialBytes(w uint64) uint64 {
	quote := w ^ lows*'"'
	backslash := w ^ lows*'\\'
	return ((w-lows*0x20)&^w | (quote-lows)&^quote | (backslash-lows)&^backslash | w) & highs
}

// notDigits sets the top bit of each byte that is not a decimal digit.
func notDigits(w uint64) uint64 {
	t := w ^ lows*'0'
	return ((t + lows*(0x80-10)) | t) & highs
}

// skipIntegers is a fast path for arrays of IDs. It skips plain integers that are each followed by a comma. A plain
// integer has one to seven digits, and no sign, leading zero or white space. skipIntegers stops before the first
// element that has any other form.
func skipIntegers(data []byte, i int) int {
	for i+8 <= len(data) {
		digits := bits.TrailingZeros64(notDigits(binary.LittleEndian.Uint64(data[i:]))) >> 3
		if digits == 0 || digits == 8 || data[i+digits] != ',' {
			return i
		}
		if data[i] == '0' && digits > 1 {
			return i
		}
		i += digits + 1
	}
	return i
}
