package plaintext

import (
	"bytes"
	"time"
)

// TimeOf returns the time with which a line begins, if that has a date, milliseconds and a zone:
//
//	2025-01-02T10:20:30.123456Z
//	[2025-01-02 10:20:30,123 +0100]
//	time=2025-01-02T10:20:30.123+01:00
//
// Without a zone, a time could be off by hours. Without milliseconds, it would not place the line among the messages.
func TimeOf(text []byte) (t time.Time, found bool) {
	const startBytes, layout = 96, "0000-00-00T00:00:00"
	text = bytes.TrimLeft(withoutColours(text[:min(len(text), startBytes)]), " [(")
	if len(text) > 0 && text[0] == 't' {
		switch key, value, _ := bytes.Cut(text, []byte("=")); string(key) {
		case "time", "timestamp", "ts", "t":
			text = bytes.TrimPrefix(value, []byte(`"`))
		}
	}
	if !hasShape(text, layout) && !hasShape(text, "0000-00-00 00:00:00") {
		return t, false
	}

	ns, rest, hasFraction := cutFraction(text[len(layout):])
	offset, zoneLength := zoneAt(rest)
	if !hasFraction || zoneLength == 0 {
		return t, false
	}

	var date [6]int // from the year to the second
	date[0] = number(text[:4])
	for i := 1; i < len(date); i++ {
		date[i] = number(text[3*i+2 : 3*i+4])
	}

	t = time.Date(date[0], time.Month(date[1]), date[2], date[3], date[4], date[5], ns, time.UTC)
	isValid := int(t.Month()) == date[1] && t.Hour() == date[3] && t.Minute() == date[4] // Nothing has overflowed.
	return t.Add(-offset), isValid
}

// cutFraction reads the fraction of a second, if it has at least three digits.
func cutFraction(text []byte) (ns int, rest []byte, found bool) {
	if !hasShape(text, ".000") && !hasShape(text, ",000") {
		return 0, text, false
	}

	const nsDigits = 9
	digits := digitsAt(text[1:])
	ns = number(text[1 : 1+min(digits, nsDigits)])
	for range nsDigits - digits {
		ns *= 10
	}
	return ns, text[1+digits:], true
}

// zoneAt reads the zone that follows a time. The length is 0 if there is none.
func zoneAt(text []byte) (offset time.Duration, length int) {
	zone := bytes.TrimPrefix(text, []byte(" "))
	var hours, minutes int
	switch {
	case hasShape(text, "Z"):
		length = len("Z")
	case hasShape(zone, "UTC"):
		length = len("UTC")
	case hasShape(zone, "+00:00"), hasShape(zone, "-00:00"):
		length = len("+00:00")
	case hasShape(zone, "+0000"), hasShape(zone, "-0000"):
		length = len("+0000")
	default:
		return 0, 0
	}
	if length >= len("+0000") {
		hours = number(zone[1:3])
		minutes = number(zone[length-2 : length])
	}

	isWhole := length == len(zone) || !isWordByte(zone[length])
	if !isWhole || hours > 14 || minutes > 45 || minutes%15 != 0 { // It is the start of the message.
		return 0, 0
	}

	offset = time.Duration(hours)*time.Hour + time.Duration(minutes)*time.Minute
	if zone[0] == '-' {
		offset = -offset
	}
	return offset, length + len(text) - len(zone)
}

// timeLength returns the length of the date or time in any numeric format with which text begins, or 0. That includes
// the seconds since 1970 or since the start of the program.
func timeLength(text []byte) int {
	n := digitsAt(text)
	if n == 0 {
		return 0
	}

	isTime := n >= len("1735689600")
	for {
		joint := jointLength(text[n:])
		if joint == 0 || digitsAt(text[n+joint:]) == 0 {
			break
		}
		isTime = isTime || text[n] != ',' // A comma may only group the digits of a number.
		n += joint + digitsAt(text[n+joint:])
	}

	if _, zone := zoneAt(text[n:]); zone > 0 {
		n += zone
	}
	unit := text[n : n+lettersAt(text[n:])]
	switch string(unit) {
	case "", "Z", "AM", "PM", "am", "pm", "s", "ms":
		n += len(unit)
	default:
		return 0
	}

	if !isTime || n < len("10:20") {
		return 0
	}
	return n
}

// jointLength returns the length of what may stand between two numbers of a time, or 0.
func jointLength(text []byte) int {
	if len(text) < 2 {
		return 0
	}

	switch text[0] {
	case '-', '/':
		if len(text) > len("-Jan-") && text[4] == text[0] && isCalendarWord(text[1:4]) {
			return len("-Jan-")
		}
		return 1
	case ':', '.', ',', '+', 'T', '_':
		return 1
	case 'e':
		if text[1] == '+' {
			return len("e+")
		}
	}
	return 0
}

// hasShape reports whether text begins with a pattern, in which 0 stands for any digit.
func hasShape(text []byte, pattern string) bool {
	if len(text) < len(pattern) {
		return false
	}
	for i := range len(pattern) {
		if text[i] != pattern[i] && (pattern[i] != '0' || !isDigit(text[i])) {
			return false
		}
	}
	return true
}

// number returns the value of a few digits.
func number(digits []byte) (n int) {
	for _, c := range digits {
		n = n*10 + int(c-'0')
	}
	return n
}
