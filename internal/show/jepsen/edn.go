package jepsen

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
)

// These lists name the fields whose values have a different type in EDN than in
// JSON.
var (
	keywordFields = []string{
		"type", "f", "process", "outcome", "valid?", "error", "anomaly-types", "error-types", "bad-error-types",
		"not", "also-not",
	}
	setFields  = []string{"not", "also-not", offsetsField + "/errs/values"}
	listFields = []string{
		"errors", "lost", "stale", "never-read", "worst-stale", "final-reads", "acceptable", "anomaly-types",
		"error-types", "bad-error-types", "info-txn-causes", "steps", "errs", "does-not-contain", "internal",
		"incompatible-order", "G1a", "G1b", offsetsField + "/errs",
	}
	floatFields   = []string{"ok-fraction", "msgs-per-op", "server-bytes-per-op", "lag"}
	byValueFields = []string{"duplicated", "repeated", "results"} // maps whose keys are values from the run
	byTextFields  = []string{mopField, "unseen/unseen", "unseen/messages"}
)

// offsetsField names a kafka anomaly. Its values form a set, whereas the values
// of other anomalies form a list.
const offsetsField = "inconsistent-offsets"

// mopField is a pseudo field name for the arguments of a micro-operation in a
// transaction. bodyField is one for the fields of a message body, whose strings
// are never converted to keywords.
const (
	mopField  = "mop/arguments"
	bodyField = "body"
)

// mops lists the micro-operations of the transaction and kafka workloads.
var mops = []string{`"r"`, `"w"`, `"append"`, `"send"`, `"poll"`}

// appendValue appends a JSON value as EDN. The field name settles the
// distinctions that EDN makes and JSON does not, such as keywords versus
// strings and the types of map keys.
func appendValue(dst, value []byte, field string) []byte {
	if len(value) == 0 {
		return append(dst, "nil"...)
	}

	switch value[0] {
	case 'n':
		return append(dst, "nil"...)
	case '"':
		text := jsontext.Unquote(value)
		if slices.Contains(keywordFields, field) && isKeyword(text) {
			return append(append(dst, ':'), text...)
		}
		return jsontext.AppendString(dst, text)
	case '[':
		if field == "mop" && isMop(value) {
			return appendMop(dst, value)
		}
		return appendList(dst, value, field)
	case '{':
		return appendMap(dst, value, field)
	}

	dst = append(dst, value...)
	if slices.Contains(floatFields, field) && jsontext.IsInteger(string(value)) {
		dst = append(dst, ".0"...)
	}
	return dst
}

func appendList(dst, list []byte, field string) []byte {
	open := "["
	end := byte(']')
	switch {
	case slices.Contains(setFields, field):
		open = "#{"
		end = '}'
	case slices.Contains(listFields, field):
		open = "("
		end = ')'
	}

	dst = append(dst, open...)
	first := true
	for parts := jsontext.In(list); parts.Next(); first = false {
		element := parts.Value
		if !first {
			dst = append(dst, ' ')
		}
		switch {
		case field == "value" && isMop(element):
			dst = appendMop(dst, element)
		case field == "info-txn-causes":
			dst = appendValue(dst, element, "error")
		case field == "error" && !first, // as in [:precondition-failed "expected 3"]
			open != "[" && element[0] == '[': // Arrays nested in a list or a set are vectors.
			dst = appendValue(dst, element, "")
		default:
			dst = appendValue(dst, element, field)
		}
	}
	return append(dst, end)
}

// isMop reports whether a value is a micro-operation of a transaction, such as
// ["append", 3, 1].
func isMop(value []byte) bool {
	if value[0] != '[' {
		return false
	}
	parts := jsontext.In(value)
	return parts.Next() && slices.Contains(mops, string(parts.Value))
}

func appendMop(dst, mop []byte) []byte {
	parts := jsontext.In(mop)
	parts.Next()
	dst = append(dst, "[:"...)
	dst = append(dst, jsontext.Unquote(parts.Value)...)
	for parts.Next() {
		dst = appendValue(append(dst, ' '), parts.Value, mopField)
	}
	return append(dst, ']')
}

func appendMap(dst, object []byte, field string) []byte {
	dst = append(dst, '{')
	first := true
	jsontext.Fields(object, func(quoted, value []byte) bool {
		if !first {
			dst = append(dst, ", "...)
		}
		first = false

		name := jsontext.Unquote(quoted)
		dst = append(appendKey(dst, name, field), ' ')
		switch field {
		case "unseen":
			name = "unseen/" + name
		case offsetsField, offsetsField + "/errs":
			name = field + "/" + name
		case mopField:
			name = mopField
		case "value", bodyField:
			name = bodyField
		}
		dst = appendValue(dst, value, name)
		return true
	})
	return append(dst, '}')
}

func appendKey(dst []byte, name, field string) []byte {
	switch {
	case slices.Contains(byTextFields, field):
		return jsontext.AppendString(dst, name)
	case json.Valid([]byte(name)): // The key is a JSON value, or a quantile such as 0.95.
		return appendValue(dst, []byte(name), "")
	case slices.Contains(byValueFields, field) || !isKeyword(name):
		return jsontext.AppendString(dst, name)
	}
	return append(append(dst, ':'), name...)
}

func isKeyword(name string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_?!.*+'/"
	return name != "" && strings.Trim(name, allowed) == ""
}

// pretty formats single-line EDN as Jepsen does: a collection that does not fit
// in widthMax columns is printed with one element per line.
func pretty(edn []byte) []byte {
	p := printer{src: edn}
	root := p.form()
	p.print(root, 0)
	return p.out.Bytes()
}

const widthMax = 70

// form is a parsed piece of EDN: an atom, or a collection with its elements.
// The elements of a map are its keys and values, alternating.
type form struct {
	text     string
	open     string // the opening bracket with any tag, such as #{ or #jepsen.history.Op{
	elements []form
	isMap    bool
}

type printer struct {
	src []byte
	at  int
	out bytes.Buffer
}

const openers, closers = "([{", ")]}"

func (p *printer) form() form {
	start := p.at
	for ; p.at < len(p.src); p.at++ {
		switch c := p.src[p.at]; {
		case c == '"':
			p.at = stringEnd(p.src, p.at)
			return form{text: string(p.src[start:p.at])}
		case strings.IndexByte(openers, c) >= 0:
			p.at++
			f := form{open: string(p.src[start:p.at])}
			f.isMap = c == '{' && f.open != "#{"
			f.elements = p.elements()
			f.text = string(p.src[start:p.at])
			return f
		case strings.IndexByte(" ,"+closers, c) >= 0:
			return form{text: string(p.src[start:p.at])}
		}
	}
	return form{text: string(p.src[start:])}
}

// elements parses the elements of a collection, up to and including its closing
// bracket.
func (p *printer) elements() []form {
	var all []form
	for p.at < len(p.src) {
		switch c := p.src[p.at]; {
		case strings.IndexByte(closers, c) >= 0:
			p.at++
			return all
		case c == ' ' || c == ',':
			p.at++
		default:
			all = append(all, p.form())
		}
	}
	return all
}

func stringEnd(src []byte, at int) int {
	for at++; at < len(src) && src[at] != '"'; at++ {
		if src[at] == '\\' {
			at++
		}
	}
	return min(at+1, len(src))
}

func (p *printer) print(f form, column int) {
	if len(f.elements) == 0 || column+len(f.text) <= widthMax {
		p.out.WriteString(f.text)
		return
	}

	p.out.WriteString(f.open)
	column += len(f.open)
	indent := "\n" + strings.Repeat(" ", column)

	for i := 0; i < len(f.elements); i++ {
		if i > 0 {
			if f.isMap {
				p.out.WriteByte(',')
			}
			p.out.WriteString(indent)
		}
		p.print(f.elements[i], column)
		if f.isMap && i+1 < len(f.elements) {
			p.out.WriteByte(' ')
			value := column + len(f.elements[i].text) + 1
			i++
			p.print(f.elements[i], value)
		}
	}
	p.out.WriteByte(f.text[len(f.text)-1])
}
