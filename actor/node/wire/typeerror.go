package wire

import (
	"encoding"
	"fmt"
	"reflect"
)

// typeError describes a value that cannot be decoded because of its Go type, so that no other JSON would help.
type typeError struct {
	field  string // as in a FieldError
	typ    reflect.Type
	reason string
}

func (e *typeError) Error() string {
	subject := "the value"
	if e.field != "" {
		subject = fmt.Sprintf("field %q", e.field)
	}
	return fmt.Sprintf("%s cannot be decoded because of the Go type %s: %s", subject, e.typ, e.reason)
}

// flawOf returns why a type is to blame for an error in decoding it, or "" if the JSON is. cause is the reason that the
// library gives, or nil.
func flawOf(t reflect.Type, cause error) string {
	if decodesItself(t) {
		return ""
	}

	switch t.Kind() {
	case reflect.Pointer:
		return flawOf(t.Elem(), cause)
	case reflect.Chan, reflect.Func, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return `JSON has no such values; use another type, or the tag json:"-"`
	case reflect.Interface:
		if t.NumMethod() > 0 {
			return "JSON does not say which type implements the interface; use a concrete type"
		}
	case reflect.Struct:
		// The only fault that JSON can have here is not to be an object, for which the library gives no reason.
		if cause != nil {
			return cause.Error()
		}
	}
	return ""
}

// flawOfKey is like [flawOf], for the type of a map's keys.
func flawOfKey(t reflect.Type) string {
	hasText := reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	isStringOrNumber := isQuotable(t) && t.Kind() != reflect.Bool
	isBytes := t.Kind() == reflect.Array && t.Elem().Kind() == reflect.Uint8
	if hasText || isStringOrNumber || isBytes {
		return ""
	}
	return "the key of a map must be a string or a number, or have an UnmarshalText method"
}
