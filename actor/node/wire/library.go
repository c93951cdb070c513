package wire

import (
	"encoding"
	stdjson "encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	jsonv1 "github.com/go-json-experiment/json/v1"
)

// This file contains all uses of the JSON library. It is encoding/json/v2 under its import path from before Go 1.27; on
// Go 1.27 that package is an alias for the standard library's.

var numberType = reflect.TypeFor[stdjson.Number]()

// unmarshalOptions make the last value of a duplicate key win, decode a json.Number as a number, and decode a value of
// type any in the form that is their index. (Before Go 1.27, the library treats json.Number as a string.)
var unmarshalOptions = [...]json.Options{
	AnyRaw:      newUnmarshalOptions(json.UnmarshalFromFunc(readRaw)),
	AnyStandard: newUnmarshalOptions(json.UnmarshalFromFunc(readInterface)),
}

func newUnmarshalOptions(ofAny *json.Unmarshalers) json.Options {
	return json.JoinOptions(
		jsontext.AllowDuplicateNames(true),
		json.WithUnmarshalers(json.JoinUnmarshalers(json.UnmarshalFromFunc(readNumber), ofAny)),
	)
}

func readNumber(d *jsontext.Decoder, n *stdjson.Number) error {
	if kind := d.PeekKind(); kind != '0' {
		return &json.SemanticError{JSONKind: kind, GoType: numberType}
	}
	value, err := d.ReadValue()
	*n = stdjson.Number(value)
	return err
}

func readRaw(d *jsontext.Decoder, v *any) error {
	value, err := d.ReadValue()
	*v = Raw(value.Clone())
	return err
}

// readInterface decodes into an empty interface in the form [AnyStandard]. The library passes it a pointer to every
// value, because it would round the integers in a named interface type.
func readInterface(d *jsontext.Decoder, pointer any) error {
	into := reflect.ValueOf(pointer).Elem()
	if into.Kind() != reflect.Interface || into.NumMethod() > 0 {
		return errors.ErrUnsupported // The library decodes it.
	}
	value, err := readStandard(d)
	into.Set(reflect.ValueOf(&value).Elem())
	return err
}

// readStandard returns the next value in the form [AnyStandard].
func readStandard(d *jsontext.Decoder) (any, error) {
	if d.PeekKind() == '0' {
		text, err := d.ReadValue()
		return standardNumber(text), err
	}

	token, err := d.ReadToken()
	if err != nil {
		return nil, err
	}

	switch token.Kind() {
	case '"':
		return token.String(), nil
	case 't', 'f':
		return token.Bool(), nil
	case '[':
		list := []any{}
		err := readParts(d, ']', func() error {
			element, err := readStandard(d)
			list = append(list, element)
			return err
		})
		return list, err
	case '{':
		object := map[string]any{}
		err := readParts(d, '}', func() error {
			token, err := d.ReadToken()
			if err == nil {
				name := token.String() // The next read invalidates the token.
				object[name], err = readStandard(d)
			}
			return err
		})
		return object, err
	}
	return nil, nil
}

// readParts calls read for each element of an array or member of an object, and then reads the closing token.
func readParts(d *jsontext.Decoder, end jsontext.Kind, read func() error) error {
	for d.PeekKind() != end {
		if err := read(); err != nil {
			return err
		}
	}
	_, err := d.ReadToken()
	return err
}

// marshalOptions encode maps deterministically, keep the spelling of raw JSON except for white space, and replace
// invalid UTF-8 in Go strings with U+FFFD.
var marshalOptions = json.JoinOptions(
	json.Deterministic(true),
	jsontext.PreserveRawStrings(true),
	jsontext.AllowInvalidUTF8(true),
	json.WithMarshalers(json.MarshalToFunc(func(e *jsontext.Encoder, n stdjson.Number) error {
		return e.WriteValue(jsontext.Value(n))
	})),
)

// standardMarshalOptions are those of the form [AnyStandard].
var standardMarshalOptions = json.JoinOptions(marshalOptions, jsonv1.OmitEmptyWithLegacySemantics(true))

// unmarshalWithLibrary decodes a value that has already been validated into v. name is the field's name, for errors.
func unmarshalWithLibrary(name string, value []byte, v reflect.Value, form AnyForm) error {
	err := json.Unmarshal(value, v.Addr().Interface(), unmarshalOptions[form])
	if err == nil {
		return nil
	}

	var semantic *json.SemanticError
	if errors.As(err, &semantic) {
		return semanticError(name, value, semantic, v.Type())
	}
	var syntactic *jsontext.SyntacticError
	if errors.As(err, &syntactic) {
		// The value has been validated, so the only syntax that the library can still reject is an unpaired surrogate.
		return &FieldError{
			Field:    dotted(name, syntactic.JSONPointer),
			Found:    "a string with an unpaired surrogate",
			Expected: wholeString,
		}
	}
	return &FieldError{Field: name, Found: "a value rejected with " + err.Error(), Expected: expectedFor(v.Type())}
}

// semanticError converts the library's error to a [FieldError].
func semanticError(name string, value []byte, e *json.SemanticError, t reflect.Type) error {
	if e.GoType != nil {
		t = e.GoType
	}

	found := kindNames[e.JSONKind]
	switch {
	case e.JSONPointer == "":
		found = describeValue(value)
	case len(e.JSONValue) > 0:
		found = describeValue(e.JSONValue)
	}

	expected := expectedFor(t)
	if e.Err != nil && decodesItself(t) && t != numberType {
		expected = fmt.Sprintf("a value for %s (%v)", t, e.Err)
	}
	return &FieldError{Field: dotted(name, e.JSONPointer), Found: found, Expected: expected}
}

// kindNames describes the library's kinds of JSON values.
var kindNames = map[jsontext.Kind]string{
	0:   "a value of another kind",
	'n': "null",
	't': "true",
	'f': "false",
	'"': "a string",
	'0': "a number",
	'{': "an object",
	'[': "an array",
}

// dotted returns the dotted path of a position inside the named field.
func dotted(name string, inside jsontext.Pointer) string {
	for token := range inside.Tokens() {
		name += "." + token
	}
	return strings.TrimPrefix(name, ".")
}

// expectedFor describes the JSON values that can be decoded into a Go type.
func expectedFor(t reflect.Type) string {
	switch t {
	case rawType:
		return "a JSON value"
	case numberType:
		return "a number"
	}

	switch t.Kind() {
	case reflect.Bool:
		return "true or false"
	case reflect.String:
		return "a string"
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return fmt.Sprintf("an integer that fits in %d bits, without a fraction or an exponent", t.Bits())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return fmt.Sprintf("a non-negative integer that fits in %d bits, without a fraction or an exponent", t.Bits())
	case reflect.Float32, reflect.Float64:
		return "a number"
	case reflect.Slice, reflect.Array:
		return "an array"
	case reflect.Map, reflect.Struct:
		return "an object"
	case reflect.Pointer:
		return expectedFor(t.Elem())
	default:
		return "a JSON value"
	}
}

// decodesItself reports whether a type has custom JSON decoding, which only the library supports.
func decodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return t == numberType || p.Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		p.Implements(reflect.TypeFor[json.UnmarshalerFrom]()) ||
		p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// Marshal encodes a struct or a map as compact JSON, by the rules of [AppendMessage], but accepts reserved fields. In
// the form [AnyStandard], the tag option omitempty omits what it does in encoding/json, which includes 0 and false.
func (form AnyForm) Marshal(fields any) (Raw, error) {
	options := marshalOptions
	if form == AnyStandard {
		options = standardMarshalOptions
	}

	encoded, err := json.Marshal(fields, options)
	if err != nil {
		return nil, fmt.Errorf("fields of type %T: %w", fields, err)
	}
	return encoded, nil
}
