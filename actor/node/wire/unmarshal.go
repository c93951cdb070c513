package wire

import (
	"bytes"
	"reflect"
	"strconv"
	"unicode/utf8"

	"eddy/internal/base/jsontext"
)

// unmarshal reads the value into v, which is settable.
func (s *shape) unmarshal(body []byte, v reflect.Value) error {
	v.SetZero()
	i := jsontext.SkipSpace(body, 0)
	if !s.isStruct || i >= len(body) || body[i] != '{' {
		return s.unmarshalOther(body, v)
	}

	var seen uint64
	var fieldErr error // the first field error; reported only if the whole body is valid JSON
	var hidden hiddenKeys
	i, f := eachMember(body, i, func(key []byte, start int) (int, fault) {
		end, f := skipValue(body, start, 1)
		n, exact := s.find(key)
		if f != noFault || n < 0 || !exact && hidden.hides(&s.fields[n], body) {
			return end, f
		}

		seen |= 1 << n
		if fieldErr == nil {
			fieldErr = s.decodeField(&s.fields[n], body[start:end], v)
		}
		return end, f
	})

	i, f = atEnd(body, i, f)
	if f != noFault {
		return syntaxError(body, i, f)
	}
	if fieldErr == nil && !s.plain {
		object := body[jsontext.SkipSpace(body, 0):]
		fieldErr = unmarshalWithLibrary("", hidden.removeFrom(object, s), v, s.form)
	}
	if fieldErr != nil {
		return fieldErr
	}
	return s.missing(seen)
}

// unmarshalOther handles a body that is not an object, or a type that is not a struct.
func (s *shape) unmarshalOther(body []byte, v reflect.Value) error {
	value, err := validate(body)
	switch {
	case err != nil:
		return err
	case !s.isStruct:
		return unmarshalWithLibrary("", value, v, s.form)
	case string(value) == "null" && s.missing(0) == nil:
		return nil
	}
	return fieldError("", value, "an object")
}

// find returns the index of the field for a key, or -1. It prefers the field that has exactly that name.
func (s *shape) find(key []byte) (n int, exact bool) {
	for n := range s.fields {
		if string(key) == s.fields[n].name {
			return n, true
		}
	}
	if plainKey, escaped := unescapeKey(key); escaped {
		return s.find(plainKey)
	}

	for n := range s.fields {
		if bytes.EqualFold(key, []byte(s.fields[n].name)) {
			return n, false
		}
	}
	return -1, false
}

// missing returns an error for the first required field whose bit is not set in seen.
func (s *shape) missing(seen uint64) error {
	for n := range s.fields {
		if f := &s.fields[n]; f.required && seen&(1<<n) == 0 {
			return f.mismatch(nil)
		}
	}
	return nil
}

// decodeField handles a value that has already been validated. It stores the value only if the struct is plain.
func (s *shape) decodeField(f *field, value []byte, into reflect.Value) error {
	if f.required && string(value) == "null" && f.as != asRaw && f.typ.Kind() != reflect.Interface {
		return f.mismatch(value)
	}
	if !s.plain {
		return nil
	}
	return f.decode(value, into.Field(f.index), s.form)
}

// mismatch returns the error for a value that does not fit the field. The value is nil if it is missing.
func (f *field) mismatch(value []byte) error {
	if flaw := flawOf(f.typ, nil); flaw != "" {
		return &typeError{field: f.name, typ: f.typ, reason: flaw}
	}
	return fieldError(f.name, value, expectedFor(f.typ))
}

// decode decodes a value that has already been validated into v, which is the field.
func (f *field) decode(value []byte, v reflect.Value, form AnyForm) error {
	// The library gets null too, because a type that decodes itself may give it a meaning.
	if string(value) == "null" && f.as != asRaw && f.as != byLibrary {
		v.SetZero()
		return nil
	}

	switch f.as {
	case asRaw:
		v.SetBytes(bytes.Clone(value))
		return nil
	case asRaws:
		return f.decodeRaws(value, v)
	case asString:
		return f.decodeString(value, v)
	case asInt:
		if n, ok := parseInteger(value); ok && !v.OverflowInt(n) {
			v.SetInt(n)
			return nil
		}
	case asUint:
		if n, err := strconv.ParseUint(string(value), 10, 64); err == nil && !v.OverflowUint(n) {
			v.SetUint(n)
			return nil
		}
	case asBool:
		if value[0] == 't' || value[0] == 'f' {
			v.SetBool(value[0] == 't')
			return nil
		}
	case asIntegers:
		if integers, ok := parseIntegers(value); ok {
			v.Set(reflect.ValueOf(integers))
			return nil
		}
		fallthrough // The library handles nulls, and describes errors.
	default:
		return unmarshalWithLibrary(f.name, value, v, form)
	}
	return f.mismatch(value)
}

func (f *field) decodeString(value []byte, v reflect.Value) error {
	if value[0] != '"' {
		return f.mismatch(value)
	}

	text := jsontext.Unquote(value)
	if !utf8.ValidString(text) {
		return fieldError(f.name, value, wholeString)
	}
	v.SetString(text)
	return nil
}

// decodeRaws splits an array into its elements, which share one copy of the array's text.
func (f *field) decodeRaws(value []byte, v reflect.Value) error {
	if value[0] != '[' {
		return f.mismatch(value)
	}

	text := bytes.Clone(value)
	raws := make([]Raw, 0, bytes.Count(text, []byte{','})+1)
	// The array has already been validated.
	for i := jsontext.SkipSpace(text, 1); text[i] != ']'; i = jsontext.SkipSpace(text, i) {
		if text[i] == ',' {
			i = jsontext.SkipSpace(text, i+1)
		}
		start := i
		i, _ = skipValue(text, start, 0)
		raws = append(raws, Raw(text[start:i:i]))
	}

	v.Set(reflect.ValueOf(raws))
	return nil
}

// parseIntegers decodes a validated value, if it is an object of integers whose keys are valid strings.
func parseIntegers(value []byte) (map[string]int64, bool) {
	const reservedMax = 1024 // The colons may be inside keys.
	integers := make(map[string]int64, min(bytes.Count(value, []byte{':'}), reservedMax))
	ok := jsontext.Fields(value, func(quoted, number []byte) bool {
		key := jsontext.Unquote(quoted)
		n, ok := parseInteger(number)
		integers[key] = n
		return ok && utf8.ValidString(key)
	})
	return integers, ok
}

// wholeString is the value of FieldError.Expected if a string that is decoded into a Go string contains an unpaired
// surrogate.
const wholeString = "a string without unpaired surrogates"
