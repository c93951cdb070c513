package plaintext

import "bytes"

// Fingerprint identifies a message by its addresses, its msg_id and its in_reply_to. It is the sum of a hash for each
// of those fields, so it depends neither on their order nor on the notation in which a language prints them.
type Fingerprint struct {
	Sum   uint64
	HasID bool // the message has a msg_id or an in_reply_to; without one, many messages share the sum
}

// The fields that make up a fingerprint.
const (
	srcField = iota
	destField
	idField
	replyField
)

var fieldNames = [...][]byte{
	srcField:   []byte("src"),
	destField:  []byte("dest"),
	idField:    []byte("msg_id"),
	replyField: []byte("in_reply_to"),
}

// FingerprintOf returns the fingerprint of a message.
func FingerprintOf(src, dest string, body []byte) Fingerprint {
	f := Fingerprint{Sum: hash(srcField, src) + hash(destField, dest)}
	f.add(body)
	return f
}

// add adds the fields in a part of a printed message. It includes those of nested objects.
func (f *Fingerprint) add(text []byte) {
	for field, name := range fieldNames {
		for at := 0; ; {
			i := bytes.Index(text[at:], name)
			if i < 0 {
				break
			}
			isWhole := at+i == 0 || !isWordByte(text[at+i-1])
			at += i + len(name)
			if isWhole {
				f.addValue(field, valueAfterName(text[at:]))
			}
		}
	}
}

// addValue ignores an ID that is null or 0, because libraries print or omit those as they like.
func (f *Fingerprint) addValue(field int, value []byte) {
	if len(value) == 0 {
		return
	}
	if field == idField || field == replyField {
		if !isDigit(value[0]) || string(value) == "0" {
			return
		}
		f.HasID = true
	}
	f.Sum += hash(field, value)
}

// valueAfterName returns the word that is the value of a field, given the text that follows the field's name.
func valueAfterName(text []byte) []byte {
	text = bytes.TrimLeft(text, `\"' `)
	if len(text) == 0 || (text[0] != ':' && text[0] != '=') {
		return nil
	}

	text = bytes.TrimLeft(text, ":=> ")
	text = bytes.TrimPrefix(text, []byte("u'")) // Python 2 marks Unicode strings.
	return wordAt(bytes.TrimLeft(text, `\"'`))
}

// wordAt returns the name or the number with which text begins.
func wordAt(text []byte) []byte {
	n := 0
	for n < len(text) && isWordByte(text[n]) {
		n++
	}
	return text[:n]
}

// hash is FNV-1a. Its last step spreads the bits, because otherwise the sums of similar numbers would collide.
func hash[T string | []byte](field int, value T) uint64 {
	const offset, prime = 14695981039346656037, 1099511628211
	h := (offset ^ uint64(field)) * prime
	for i := range len(value) {
		h = (h ^ uint64(value[i])) * prime
	}

	h = (h ^ h>>32) * 0x9e3779b97f4a7c15
	return h ^ h>>29
}
