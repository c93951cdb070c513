package wire

import (
	"encoding"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"reflect"
	"strings"
)

// The files library_*.go contain all uses of encoding/json/v2, which their comments call the library.

// asEncodingJSON are the options that give a value the meaning that it has to encoding/json. Those that would lose data
// are left out: AllowInvalidUTF8, UnmarshalArrayFromAnyLength, and MergeWithLegacySemantics, under which null does not
// replace an earlier value. Without FormatByteArrayAsArray, a byte array is read from base64 as well as from numbers.
var asEncodingJSON = json.JoinOptions(
	json.MatchCaseInsensitiveNames(true),
	jsonv1.CallMethodsWithLegacySemantics(true),
	jsonv1.FormatBytesWithLegacySemantics(true),
	jsonv1.FormatDurationAsNano(true),
	jsonv1.MatchCaseSensitiveDelimiter(true),
	jsonv1.ParseBytesWithLooseRFC4648(true),
	jsonv1.ParseTimeWithLooseRFC3339(true),
	jsonv1.StringifyWithLegacySemantics(true),
)

// attempts holds the options for decoding in one [AnyForm]. Each set accepts more than the previous one and is slower,
// so it is used only after an error that it can avoid.
type attempts struct {
	// usual fails at a duplicate key, and at a number that a float64 might round.
	usual json.Options
	// thorough handles those, but calls [readAnew] for every value.
	thorough json.Options
	// lenient also overlooks the flaws of a Go type that encoding/json overlooks, such as a malformed tag. The library
	// then validates the input again, continues after an error, and returns the errors of encoding/json.
	lenient json.Options
	// probing accepts no more, but finds the error at which the library has lost its position; see [probeStruct].
	probing json.Options
}

var attemptsOf = [...]attempts{
	AnyStandard: newAttempts(readAny),
	AnyRaw:      newAttempts(readRaw),
}

var overlookFlaws = jsonv1.ReportErrorsWithLegacySemantics(true)

func newAttempts(readAny func(*jsontext.Decoder, *any) error) attempts {
	common := json.JoinUnmarshalers(json.UnmarshalFromFunc(readNumber), json.UnmarshalFromFunc(readAny))
	with := func(more ...*json.Unmarshalers) json.Options {
		all := json.JoinUnmarshalers(common, json.JoinUnmarshalers(more...))
		return json.JoinOptions(asEncodingJSON, json.WithUnmarshalers(all))
	}

	anew := json.UnmarshalFromFunc(readAnew)
	duplicates := jsontext.AllowDuplicateNames(true)
	byMethod := json.UnmarshalFromFunc(readByMethod)
	return attempts{
		usual:    with(json.UnmarshalFromFunc(readExactFloat)),
		thorough: json.JoinOptions(with(anew), duplicates),
		lenient:  json.JoinOptions(with(anew, byMethod), duplicates, overlookFlaws),
		probing:  json.JoinOptions(with(anew, byMethod, json.UnmarshalFromFunc(probeStruct)), duplicates, overlookFlaws),
	}
}

// unmarshalWithLibrary decodes a value that has already been validated into v. name is the field's name, for errors.
func unmarshalWithLibrary(name string, value []byte, v reflect.Value, form AnyForm) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = unexportedFieldError(name, v.Type(), cause)
		}
	}()

	options := &attemptsOf[form]
	attempt := func(o json.Options) error {
		v.SetZero()
		return json.Unmarshal(value, v.Addr().Interface(), o)
	}

	err = attempt(options.usual)
	if err == nil {
		return nil
	}
	if errors.Is(err, jsontext.ErrDuplicateName) || errors.Is(err, errInexact) {
		err = attempt(options.thorough)
	}
	if mayBeFlawOfType(err) {
		err = attempt(options.lenient)
	}
	if _, isSyntax := err.(*jsonv1.SyntaxError); isSyntax {
		err = attempt(options.probing)
	}
	if err != nil {
		return libraryError(name, value, v.Type(), err)
	}
	return nil
}

// unexportedFieldError returns the error for a panic of the library, which tries to set an embedded field of an
// unexported type if its tag has a name. Any other panic comes from a method of the program, and continues.
func unexportedFieldError(name string, t reflect.Type, cause any) error {
	text, _ := cause.(string)
	if !strings.HasPrefix(text, "reflect") || !strings.Contains(text, "unexported field") {
		panic(cause)
	}
	return &typeError{field: name, typ: t, reason: "an embedded struct cannot be set (" + text + "); export its type"}
}

// mayBeFlawOfType reports whether an error may be about the Go type instead of the JSON value. The library reports
// such an error either before it has read the value, or at an object that belongs to a struct.
func mayBeFlawOfType(err error) bool {
	e, ok := errors.AsType[*json.SemanticError](err)
	if !ok || e.Err == nil && e.JSONKind != 0 {
		return false
	}
	return e.JSONKind == 0 || e.GoType != nil && e.GoType.Kind() == reflect.Struct && !decodesItself(e.GoType)
}

var numberType = reflect.TypeFor[jsonv1.Number]()

// readNumber decodes a json.Number, and adds its position to an error, which the library would not.
func readNumber(d *jsontext.Decoder, n *jsonv1.Number) error {
	if isAtKey(d) {
		return errors.ErrUnsupported // The library decodes it as a string.
	}
	*n = ""
	if err := n.UnmarshalJSONFrom(d); err != nil {
		return methodErrorAt(d.InputOffset()-1, numberType, err)
	}
	return nil
}

// readByMethod decodes a value whose type has a method for that, and adds its position to an error. In a lenient
// attempt, the library would not.
func readByMethod(d *jsontext.Decoder, pointer any) error {
	_, hasJSON := pointer.(json.Unmarshaler)
	byText, hasText := pointer.(encoding.TextUnmarshaler)
	isKey := isAtKey(d) // As in encoding/json, UnmarshalJSON does not apply to a key.
	if !hasText && (isKey || !hasJSON) {
		return errors.ErrUnsupported // The library decodes it.
	}

	value, err := d.ReadValue()
	if err != nil {
		return err
	}
	if isKey {
		text, _ := jsontext.AppendUnquote(nil, value) // The decoder has validated it.
		err = byText.UnmarshalText(text)
	} else {
		err = json.Unmarshal(value, pointer, asEncodingJSON, jsontext.AllowDuplicateNames(true))
	}
	if err != nil {
		return methodErrorAt(d.InputOffset()-1, reflect.TypeOf(pointer).Elem(), err)
	}
	return nil
}

// probeStruct fails at an object if the library rejects its struct altogether, as it does for the tag option "format".
// In a lenient attempt, the library would continue inside that object, and might end with a false syntax error.
func probeStruct(d *jsontext.Decoder, pointer any) error {
	t := reflect.TypeOf(pointer).Elem()
	if t.Kind() != reflect.Struct || decodesItself(t) || d.PeekKind() != '{' {
		return errors.ErrUnsupported // The library decodes it.
	}
	flaw := json.Unmarshal([]byte("{}"), pointer, overlookFlaws)
	if flaw == nil {
		return errors.ErrUnsupported // The library decodes it.
	}

	if err := d.SkipValue(); err != nil {
		return err
	}
	return methodErrorAt(d.InputOffset()-1, t, flaw)
}

// isAtKey reports whether the next token of a decoder or an encoder is the key of an object.
func isAtKey(coder interface {
	StackDepth() int
	StackIndex(int) (jsontext.Kind, int64)
}) bool {
	kind, tokens := coder.StackIndex(coder.StackDepth())
	return kind == '{' && tokens%2 == 0
}

// isQuoted reports whether the next value belongs to a field with the tag option "string".
func isQuoted(d *jsontext.Decoder) bool {
	quoted, _ := json.GetOption(d.Options(), json.StringifyNumbers)
	return quoted
}

var errInexact = errors.New("a float64 might not hold this number")

// readExactFloat decodes a float64 unless that might round an integer. The library also calls it for a number in a
// named interface type, which [readAny] does not get to see.
func readExactFloat(d *jsontext.Decoder, f *float64) error {
	if d.PeekKind() != '0' || isQuoted(d) {
		return errors.ErrUnsupported // The library decodes it.
	}

	text, err := d.ReadValue()
	if err != nil {
		return err
	}
	var exact bool
	if *f, exact = exactFloat(text); !exact {
		return errInexact
	}
	return nil
}

// readAnew gets a pointer to every value before the library decodes it. It discards what an earlier, equal key has
// stored there, and decodes a named empty interface in the form [AnyStandard].
func readAnew(d *jsontext.Decoder, pointer any) error {
	into := reflect.ValueOf(pointer).Elem()
	if into.Kind() != reflect.Interface || into.NumMethod() > 0 {
		into.SetZero()
		return errors.ErrUnsupported // The library decodes it.
	}

	var value any
	err := readAny(d, &value)
	into.Set(reflect.ValueOf(&value).Elem())
	return err
}

func readRaw(d *jsontext.Decoder, v *any) error {
	value, err := d.ReadValue()
	*v = Raw(value.Clone())
	return err
}

func readAny(d *jsontext.Decoder, v *any) (err error) {
	if d.PeekKind() == '"' && isQuoted(d) {
		return errors.ErrUnsupported // The library must see that the option does not apply to an interface.
	}
	*v, err = readStandard(d)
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

// decodesItself reports whether a type has custom JSON decoding, which only the library supports.
func decodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return t == numberType || p.Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		p.Implements(reflect.TypeFor[json.UnmarshalerFrom]()) ||
		p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}
