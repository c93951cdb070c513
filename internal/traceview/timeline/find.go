package timeline

import (
	"bytes"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/trace"
)

// findAnywhere looks for a value in all fields of a body except the protocol's
// own. The value may stand alone, be nested in lists and objects at any depth,
// or be an object key. index is its position in a list. It is for workloads
// that do not say which fields hold their values.
func findAnywhere(body, value []byte) (index int, found bool) {
	if !bytes.Contains(body, bytes.Trim(value, `"`)) {
		return 0, false
	}
	return findWithin(body, value, true)
}

// findWithin implements [findAnywhere]. top is true if text is a whole body, whose protocol fields are skipped.
func findWithin(text, value []byte, top bool) (index int, found bool) {
	if bytes.Equal(text, value) {
		return 0, true
	}

	for part := jsontext.In(text); part.Next(); index++ {
		switch isField := part.Name != nil; {
		case !isField:
			if _, found = findWithin(part.Value, value, false); found {
				return index, true
			}
		case !top && bytes.Equal(part.Name, bytes.Trim(value, `"`)):
			return 0, true
		case !top || !trace.IsProtocolField(part.Name):
			if inner, found := findWithin(part.Value, value, false); found {
				return inner, true
			}
		}
	}
	return 0, false
}

// hasWrite reports whether text pairs key with value at any depth. For key 9
// and value 5, it recognises {"9":5}, {"9":[4,5]}, {"key":9,"value":5},
// ["w",9,5] and flat lists of pairs such as [8,1,9,5].
func hasWrite(text, key, value []byte) bool {
	return namedWrite(text, key, value) != nil || hasPair(text, key, value)
}

// namedWrite returns the object, at any depth, in which the names of the fields show that key and value are a key and
// its value. It returns nil if there is none.
func namedWrite(text, key, value []byte) []byte {
	named := false // whether a field such as "key" holds the key
	for part := jsontext.In(text); part.Next(); {
		if _, is := equalOrListed(part.Value, value); is && named && namesValue(part.Name) {
			return text
		}
		if bytes.HasPrefix(part.Name, []byte("k")) && bytes.Equal(part.Value, key) {
			named = true
		}

		if isNumber(string(part.Name)) { // The field belongs to another key.
			continue
		}
		if inner := namedWrite(part.Value, key, value); inner != nil {
			return inner
		}
	}
	return nil
}

// hasPair reports whether value is next to key at any depth. Such a number may also be an offset or a count.
func hasPair(text, key, value []byte) bool {
	var items [][]byte
	for part := jsontext.In(text); part.Next(); {
		if part.Name == nil {
			items = append(items, part.Value)
		} else if _, is := equalOrListed(part.Value, value); is && bytes.Equal(part.Name, bytes.Trim(key, `"`)) {
			return true
		}
		// A field with a numeric name belongs to another key.
		if !isNumber(string(part.Name)) && hasPair(part.Value, key, value) {
			return true
		}
	}

	for i := len(items) % 2; i < len(items); i += 2 {
		if bytes.Equal(items[i], key) && bytes.Equal(items[i+1], value) {
			return true
		}
	}
	return false
}

// namesValue reports whether a field next to a key is likely to hold its value, rather than a version or a time.
func namesValue(field []byte) bool {
	name := strings.ToLower(string(field))
	return name == "v" || name == "to" || strings.Contains(name, "val")
}

// equalOrListed reports whether field equals value or is a list that contains
// it.
func equalOrListed(field, value []byte) (index int, found bool) {
	if bytes.Equal(field, value) {
		return 0, true
	}
	for item := jsontext.In(field); item.Next() && item.Name == nil; index++ {
		if bytes.Equal(item.Value, value) {
			return index, true
		}
	}
	return 0, false
}

// mentions reports whether text contains word as a whole token, rather than as
// part of a longer one.
func mentions(text []byte, word string) bool {
	for from := 0; ; {
		at := bytes.Index(text[from:], []byte(word))
		if at < 0 {
			return false
		}

		at += from
		end := at + len(word)
		startsToken := at == 0 || !wordByte(text[at-1])
		endsToken := end == len(text) || !wordByte(text[end])
		if startsToken && endsToken {
			return true
		}
		from = at + 1
	}
}

// wordByte reports whether c can be part of a token.
func wordByte(c byte) bool {
	switch {
	case '0' <= c && c <= '9', 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
		return true
	}
	return c == '_' || c == '-' || c == '.' || c == '/' || c == ':'
}

// isMessageID reports whether text is a message ID, such as n1/17 or n1:2.1.88,
// rather than a value or a key.
func isMessageID(text string) bool {
	at := strings.LastIndexAny(text, "/:")
	if at <= 0 || at == len(text)-1 || strings.ContainsAny(text, "\"{[ ") {
		return false
	}
	if number := text[at+1:]; strings.Trim(number, "0123456789.") != "" {
		return strings.Contains(number, "-")
	}
	return true
}
