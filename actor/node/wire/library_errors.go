package wire

import (
	"bytes"
	"cmp"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// methodError is an error from a type's own decoding, with the offset of a byte of the value.
type methodError struct {
	offset int64
	typ    reflect.Type
	cause  error
}

func (e *methodError) Error() string { return valueFor(e.typ, e.cause) }

// methodErrorAt adds a position to an error from decoding a t. A syntax error already has one.
func methodErrorAt(offset int64, t reflect.Type, err error) error {
	switch e := err.(type) {
	case *jsontext.SyntacticError:
		return err
	case *json.SemanticError:
		err = e.Err
	case *jsonv1.UnmarshalTypeError:
		err = cmp.Or(e.Err, err)
	}
	return &methodError{offset, t, err}
}

// libraryError converts the error from decoding a field's value into a t to a [FieldError] or a [typeError].
func libraryError(name string, value []byte, t reflect.Type, err error) error {
	if e, ok := errors.AsType[*methodError](err); ok {
		return locate(value, e.offset).explain(name, e.typ, e.cause)
	}

	switch e := err.(type) {
	case *json.SemanticError:
		if e.GoType != nil {
			return locate(value, e.ByteOffset).explain(name, e.GoType, e.Err)
		}
	case *jsonv1.UnmarshalTypeError:
		cause := e.Err
		if cause == nil && strings.HasPrefix(e.Value, "number ") {
			cause = strconv.ErrSyntax // This form drops the error from parsing a number, and quotes the number instead.
		}
		// The offset follows the culprit's first token, unless no value can be decoded into the type.
		for _, offset := range []int64{e.Offset - 1, e.Offset} {
			if c := locate(value, offset); e.Type != nil && legacyPath(c.pointer) == e.Field {
				return c.explain(name, e.Type, cause)
			}
		}
	case *jsontext.SyntacticError:
		// The only syntax that the library rejects in a validated value is an unpaired surrogate.
		if c := locate(value, e.ByteOffset); c.text == nil {
			return c.surrogate(name)
		}
	case *jsonv1.SyntaxError:
		if c := locate(value, e.Offset); c.text == nil {
			return c.surrogate(name)
		}
	}
	return &FieldError{Field: name, Found: describeValue(value), Expected: valueFor(t, err)}
}

// legacyPath returns a position in the form that it has in the errors of encoding/json.
func legacyPath(p jsontext.Pointer) string {
	return strings.ReplaceAll(strings.TrimPrefix(string(p), "/"), "/", ".")
}

// culprit is the key or the value that has caused an error.
type culprit struct {
	pointer  jsontext.Pointer
	text     []byte // a whole scalar, or the first bracket of an array or an object; nil if it is not Unicode
	isKey    bool
	elements int64 // the length of an array, if the error was found at its end; otherwise -1
}

// locate returns the key or the value to which the byte at an offset belongs.
func locate(value []byte, offset int64) culprit {
	d := jsontext.NewDecoder(bytes.NewBuffer(value), jsontext.AllowDuplicateNames(true))
	for {
		c := culprit{isKey: isAtKey(d), elements: -1}
		kind := d.PeekKind()
		if kind == ']' {
			_, c.elements = d.StackIndex(d.StackDepth())
		}

		start := d.InputOffset()
		if _, err := d.ReadToken(); err != nil {
			if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
				c.pointer = e.JSONPointer
			}
			return c
		}
		if d.InputOffset() <= offset && d.StackDepth() > 0 {
			continue
		}

		c.pointer = d.StackPointer()
		switch kind {
		case ']':
			c.text = []byte("[")
		case '}':
			c.text = []byte("{")
			c.isKey = false
		default:
			c.text = bytes.TrimLeft(value[start:d.InputOffset()], " \t\r\n,:")
		}
		return c
	}
}

// surrogate returns the error for a string with an unpaired surrogate inside the named field.
func (c culprit) surrogate(name string) *FieldError {
	const found = "a string with an unpaired surrogate"
	return &FieldError{Field: dotted(name, c.pointer), Found: found, Expected: wholeString}
}

// explain returns the error for a culprit inside the named field that cannot be decoded into a t. cause is the reason
// that the library gives, or nil.
func (c culprit) explain(name string, t reflect.Type, cause error) error {
	if c.text == nil {
		return c.surrogate(name)
	}

	flaw := flawOf(t, cause)
	position := c.pointer
	if c.isKey {
		flaw = flawOfKey(t)
		position = position.Parent()
	}
	if flaw != "" {
		return &typeError{field: dotted(name, position), typ: t, reason: flaw}
	}
	return c.mismatch(name, t, cause)
}

// mismatch is the part of explain for a fault of the JSON.
func (c culprit) mismatch(name string, t reflect.Type, cause error) *FieldError {
	e := &FieldError{Field: dotted(name, c.pointer), Found: describeValue(c.text), Expected: expectedFor(t)}
	isString := c.text[0] == '"'
	switch {
	case t == numberType && !isNumber(c.text):
	case t != numberType && decodesItself(t):
		e.Expected = valueFor(t, cause)
	case c.elements >= 0 && t.Kind() == reflect.Array:
		e.Found = "an array of " + counted(int(c.elements), "element")
	case isQuotable(t) && !c.isKey && (isString && cause != nil || !isString && fits(c.text, t)):
		e.Expected = "a string that contains " + e.Expected + `, because the field's tag has the option "string"`
	case cause != nil && !isQuotable(t):
		e.Expected += fmt.Sprintf(" (%v)", cause)
	}

	if c.isKey {
		e.Field = dotted(name, c.pointer.Parent())
		e.Found = "an object with " + strings.Replace(e.Found, "the string", "the key", 1)
		e.Expected = "each key to be " + e.Expected
	}
	return e
}

// isQuotable reports whether the tag option "string" applies to a type.
func isQuotable(t reflect.Type) bool {
	v := reflect.Zero(t)
	return v.CanInt() || v.CanUint() || v.CanFloat() || t.Kind() == reflect.Bool || t.Kind() == reflect.String
}

// fits reports whether a scalar could be decoded into a t that has no tag.
func fits(scalar []byte, t reflect.Type) bool {
	return json.Unmarshal(scalar, reflect.New(t).Interface(), attemptsOf[AnyStandard].thorough) == nil
}

func isNumber(value []byte) bool { return value[0] == '-' || isDigit(value[0]) }

// valueFor describes what was expected if only the error of a Go type can explain that.
func valueFor(t reflect.Type, cause error) string {
	if cause == nil {
		return fmt.Sprintf("a value for %s", t)
	}
	return fmt.Sprintf("a value for %s (%v)", t, cause)
}

// dotted returns the dotted path of a position inside the named field.
func dotted(name string, inside jsontext.Pointer) string {
	for token := range inside.Tokens() {
		name += "." + token
	}
	return strings.TrimPrefix(name, ".")
}
