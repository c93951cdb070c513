package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"unicode/utf8"

	"eddy/internal/base/jsontext"
)

// ednReader converts EDN, Clojure's data notation, to JSON, form by form and without intermediate values, so that
// numbers keep all digits.
//
// General EDN decoders reject integers over 64 bits without an N, ratios, ##Inf and the 0x… of #object, all of which
// Jepsen prints, and read characters as numbers.
//
// Forms without a JSON equivalent are converted as follows:
//   - Keywords, symbols and characters become strings, without the colon or backslash.
//   - Lists become arrays, and sets become arrays sorted by Compare.
//   - Ratios and non-finite numbers become strings, and BigDecimals become numbers with a decimal point.
//   - A tagged form becomes the form without its tag.
//   - A map key that is not a string becomes its name if it is a keyword, and its canonical JSON otherwise.
type ednReader struct {
	src   []byte
	pos   int
	depth int
	keys  int // number of map keys that enclose the current position
}

// ednDepthMax limits nesting to the same depth as encoding/json.
const ednDepthMax = 10_000

// ednKeysMax limits the nesting of maps within the keys of maps. Each level quotes the one inside it, which doubles the
// number of backslashes.
const ednKeysMax = 10

// next reads the next form and appends its JSON equivalent to dst. It returns more = false at the end of the input.
func (r *ednReader) next(dst []byte) (out []byte, more bool, err error) {
	if err := r.skipBlank(); err != nil || r.pos == len(r.src) {
		return dst, false, err
	}
	out, err = r.form(dst)
	return out, err == nil, err
}

// line returns the current line number, counting from 1.
func (r *ednReader) line() int {
	return 1 + bytes.Count(r.src[:min(r.pos, len(r.src))], []byte{'\n'})
}

// skipBlank skips white space, commas, comments and discarded forms.
func (r *ednReader) skipBlank() error {
	for r.pos < len(r.src) {
		c := r.src[r.pos]
		switch {
		case isBlank(c):
			r.pos++
		case c == ';':
			if end := bytes.IndexAny(r.src[r.pos:], "\r\n"); end >= 0 {
				r.pos += end + 1
			} else {
				r.pos = len(r.src)
			}
		case c == '#' && r.peek(1) == '_':
			if err := r.discard(); err != nil {
				return err
			}
		default:
			return nil
		}
	}
	return nil
}

// discard skips #_ and the next form. That counts as a level of nesting, because a further #_ may precede the form.
func (r *ednReader) discard() error {
	if err := r.descend(); err != nil {
		return err
	}
	defer func() { r.depth-- }()

	r.pos += len("#_")
	_, err := r.required(nil, "a form after #_")
	return err
}

// descend enters a level of nesting.
func (r *ednReader) descend() error {
	r.depth++
	if r.depth > ednDepthMax {
		return fmt.Errorf("EDN values are nested more than %d deep", ednDepthMax)
	}
	return nil
}

// required reads the next form. At the end of the input, it returns an error that names what was expected.
func (r *ednReader) required(dst []byte, what string) ([]byte, error) {
	if err := r.skipBlank(); err != nil {
		return dst, err
	}
	if r.pos == len(r.src) {
		return dst, fmt.Errorf("unexpected end of input: expected %s", what)
	}
	return r.form(dst)
}

// peek returns the byte at the given distance from the current position, or 0 if that is past the end of the input.
func (r *ednReader) peek(ahead int) byte {
	if r.pos+ahead < len(r.src) {
		return r.src[r.pos+ahead]
	}
	return 0
}

func (r *ednReader) form(dst []byte) ([]byte, error) {
	if err := r.descend(); err != nil {
		return dst, err
	}
	defer func() { r.depth-- }()

	switch c := r.src[r.pos]; c {
	case '"':
		return r.stringForm(dst)
	case '\\':
		return r.character(dst)
	case '(':
		return r.sequence(dst, ')')
	case '[':
		return r.sequence(dst, ']')
	case '{':
		return r.mapForm(dst, "")
	case '#':
		return r.dispatch(dst)
	case ')', ']', '}':
		return dst, fmt.Errorf("unmatched %q: expected a form", c)
	}
	return appendAtom(dst, r.token())
}

// token returns the text up to the next delimiter.
func (r *ednReader) token() []byte {
	start := r.pos
	for r.pos < len(r.src) && !isDelimiter(r.src[r.pos]) {
		r.pos++
	}
	return r.src[start:r.pos]
}

func isBlank(c byte) bool {
	return c == ' ' || c == ',' || c == '\n' || c == '\t' || c == '\r' || c == '\f'
}

func isDelimiter(c byte) bool {
	switch c {
	case '(', ')', '[', ']', '{', '}', '"', ';', '\\':
		return true
	}
	return isBlank(c)
}

// sequence reads a list or a vector.
func (r *ednReader) sequence(dst []byte, closing byte) ([]byte, error) {
	dst = append(dst, '[')
	opened := len(dst)
	return r.until(dst, ']', closing, func(dst []byte) ([]byte, error) {
		if len(dst) > opened {
			dst = append(dst, ',')
		}
		return r.form(dst)
	})
}

// until reads the forms of a collection by calling item for each one. When it reaches the EDN delimiter closing, it
// consumes that delimiter and appends the JSON delimiter end.
func (r *ednReader) until(dst []byte, end, closing byte, item func([]byte) ([]byte, error)) ([]byte, error) {
	r.pos++ // skip the opening delimiter
	for {
		if err := r.skipBlank(); err != nil {
			return dst, err
		}
		if r.pos == len(r.src) {
			return dst, fmt.Errorf("unexpected end of input: expected %q", closing)
		}
		if r.src[r.pos] == closing {
			r.pos++
			return append(dst, end), nil
		}
		var err error
		if dst, err = item(dst); err != nil {
			return dst, err
		}
	}
}

func (r *ednReader) set(dst []byte) ([]byte, error) {
	var members []string
	_, err := r.until(nil, ']', '}', func([]byte) ([]byte, error) {
		member, err := r.form(nil)
		members = append(members, Canonical(member))
		return nil, err
	})
	if err != nil {
		return dst, err
	}

	slices.SortFunc(members, Compare)
	dst = append(dst, '[')
	for i, member := range members {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, member...)
	}
	return append(dst, ']'), nil
}

// mapForm reads a map. For a namespaced map, #:namespace{…}, namespace is prefixed to each keyword that has none.
func (r *ednReader) mapForm(dst []byte, namespace string) ([]byte, error) {
	dst = append(dst, '{')
	taken := map[string]byte{}
	return r.until(dst, '}', '}', func(dst []byte) ([]byte, error) {
		key, err := r.mapKey(namespace, taken)
		if err != nil {
			return dst, err
		}
		if len(taken) > 1 {
			dst = append(dst, ',')
		}
		dst = jsontext.Requote(dst, key)
		dst = append(dst, ':')
		return r.required(dst, "a value for the key "+key)
	})
}

// mapKey reads a key and returns its name in the JSON object. Keys that differ in EDN only by kind, such as :a and "a",
// stay distinct, because the later one is printed in full. The map taken holds the kinds of the earlier names.
func (r *ednReader) mapKey(namespace string, taken map[string]byte) (string, error) {
	if r.keys == ednKeysMax {
		return "", fmt.Errorf("EDN maps are nested more than %d deep within the keys of maps", ednKeysMax)
	}

	start := r.pos
	r.keys++
	raw, err := r.form(nil)
	r.keys--
	if err != nil {
		return "", err
	}

	written := r.src[start:r.pos]
	name := string(raw)
	switch {
	case written[0] == ':' && namespace != "" && !bytes.ContainsRune(written, '/'):
		name = namespace + "/" + jsontext.Unquote(raw)
	case raw[0] == '"':
		name = jsontext.Unquote(raw)
	case raw[0] == '[' || raw[0] == '{':
		name = Canonical(raw)
	}

	kind := written[0]
	if bytes.IndexByte([]byte{':', '"', '\\'}, kind) < 0 {
		kind = 0
	}
	if other, named := taken[name]; named {
		full := string(written)
		if _, again := taken[full]; again || kind == other {
			return "", fmt.Errorf("the key %s appears twice in one map", excerpt(written))
		}
		name = full
	}
	taken[name] = kind
	return name, nil
}

// dispatch reads a form that starts with #: a set, a tagged form, ##Inf or #"regex".
func (r *ednReader) dispatch(dst []byte) ([]byte, error) {
	r.pos++
	switch c := r.peek(0); {
	case c == '{':
		return r.set(dst)
	case c == '"':
		return r.regex(dst)
	case c == '#':
		r.pos++
		return jsontext.Requote(dst, string(r.token())), nil
	case c == '\'':
		r.pos++
		return jsontext.Requote(dst, string(r.token())), nil
	case c == 0 || isDelimiter(c):
		return dst, fmt.Errorf("unexpected lone #: expected a tag, a set or ##Inf")
	}

	tag := string(r.token())
	if err := r.skipBlank(); err != nil {
		return dst, err
	}
	if tag[0] == ':' && r.peek(0) == '{' {
		return r.mapForm(dst, tag[1:])
	}
	return r.required(dst, "a form after the tag #"+tag)
}

// stringForm copies a string literal to dst. Apart from octal escapes, EDN has the same escape sequences as JSON.
func (r *ednReader) stringForm(dst []byte) ([]byte, error) {
	start := r.pos
	dst = append(dst, '"')
	for r.pos++; r.pos < len(r.src); r.pos++ {
		switch c := r.src[r.pos]; {
		case c == '"':
			r.pos++
			return append(dst, '"'), nil
		case c == '\\':
			escaped := r.src[r.pos:min(r.pos+6, len(r.src))]
			size := escapeSize(escaped)
			if size == 0 {
				return dst, fmt.Errorf("invalid escape %s in a string: "+
					"expected one of \\t \\r \\n \\b \\f \\\" \\\\ \\u0000", excerpt(escaped))
			}
			dst = append(dst, escaped[:size]...)
			r.pos += size - 1
		case c < 0x20:
			dst = jsontext.AppendCharacter(dst, rune(c))
		default:
			dst = append(dst, c)
		}
	}

	r.pos = start // report the position at which the string was opened
	return dst, fmt.Errorf("unterminated string: expected a closing quote")
}

// escapeSize returns the length of the escape sequence at the start of b, or 0 if there is no valid one.
func escapeSize(b []byte) int {
	if _, ok := jsontext.ReadUnicodeEscape(b, 0); ok {
		return 6
	}
	if len(b) >= 2 && bytes.IndexByte([]byte(`tnrbf"\/`), b[1]) >= 0 {
		return 2
	}
	return 0
}

// regex reads a regular expression literal, #"…", and converts it to a string. Backslashes are kept literally.
func (r *ednReader) regex(dst []byte) ([]byte, error) {
	start := r.pos
	end := jsontext.SkipString(r.src, start)
	if r.src[end-1] != '"' || end == start+1 {
		return dst, fmt.Errorf("unterminated regular expression: expected a closing quote")
	}
	r.pos = end
	return jsontext.Requote(dst, string(r.src[start+1:end-1])), nil
}

var namedCharacters = map[string]string{
	"newline": "\n", "space": " ", "tab": "\t", "return": "\r", "backspace": "\b", "formfeed": "\f",
}

// character reads a character literal, such as \a, \newline or \uXXXX, and converts it to a string.
func (r *ednReader) character(dst []byte) ([]byte, error) {
	r.pos++
	_, size := utf8.DecodeRune(r.src[r.pos:])
	start := r.pos
	r.pos = min(r.pos+max(size, 1), len(r.src))
	r.token()
	name := string(r.src[start:r.pos])

	if named, ok := namedCharacters[name]; ok {
		return jsontext.Requote(dst, named), nil
	}
	if len(name) == 5 && name[0] == 'u' {
		if code, ok := jsontext.ReadUnicodeEscape([]byte(`\`+name), 0); ok {
			return jsontext.Requote(dst, string(jsontext.AppendCodePoint(nil, code))), nil
		}
	}
	if name == "" || utf8.RuneCountInString(name) > 1 {
		return dst, fmt.Errorf("\\%s is not a character: expected a single character, or a name such as \\newline",
			name)
	}
	return jsontext.Requote(dst, name), nil
}

// ednToJSON converts a text that contains exactly one EDN form to JSON.
func ednToJSON(src []byte) (json.RawMessage, *ednReader, error) {
	r := &ednReader{src: src}
	form, more, err := r.next(nil)
	if err == nil && !more {
		err = fmt.Errorf("the input is empty: expected an EDN value")
	}
	if err != nil {
		return nil, r, err
	}

	if err := r.skipBlank(); err != nil {
		return nil, r, err
	}
	if r.pos < len(src) {
		return nil, r, fmt.Errorf("unexpected %s after EDN value", excerpt(src[r.pos:]))
	}
	return form, r, nil
}
