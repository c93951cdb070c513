package wire

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Shape is a precomputed plan for decoding the fields of a body into a T. Create it once, where a route is declared,
// and use it for every message. It is immutable, so any number of goroutines may share it.
//
// A body is decoded as by encoding/json, so a name also matches in another case, and unknown fields are ignored. These
// are the differences:
//
//   - A field of T, or of a struct that T embeds, must be present if it has the tag `wire:"required"`. It may be null
//     only if it is a Raw or an any.
//   - An integer is never rounded in a value of type any; see [AnyStandard].
//   - A string with an unpaired surrogate, and a list whose length differs from that of its Go array, are errors.
//   - If two keys match one field or map entry, the last value replaces the first, but both must be valid.
//   - If the name of a field is type, msg_id or in_reply_to in any case, a key with exactly that name hides the other
//     spellings. So a field named Type gets the key "Type", and the message's type only if there is no such key.
//   - A byte array is also decoded from base64.
type Shape[T any] struct {
	shape shape
}

// shape is the part of a Shape that does not depend on T.
type shape struct {
	isStruct bool // T is a struct that does not decode itself
	plain    bool // this package decodes each field; otherwise the JSON library decodes the whole value
	fields   []field
	form     AnyForm
}

// field is a field of a struct, or of a struct that it embeds.
type field struct {
	name       string
	typ        reflect.Type
	index      int // its position in the struct that declares it
	as         decoding
	required   bool
	likeHeader bool // its name is that of a reserved field, in any case
}

// decoding selects how a value is decoded into a field.
type decoding uint8

const (
	byLibrary decoding = iota
	asRaw
	asRaws
	asIntegers
	asString
	asBool
	asInt
	asUint
)

// ShapeOf computes the Shape of T. It returns an error if a field has invalid tags.
func ShapeOf[T any]() (Shape[T], error) {
	s, err := shapeOf(reflect.TypeFor[T]())
	return Shape[T]{s}.With(AnyStandard), err
}

// MustShapeOf is like ShapeOf, but panics on error. It is for initialising package variables.
func MustShapeOf[T any]() Shape[T] {
	shape, err := ShapeOf[T]()
	if err != nil {
		panic(err)
	}
	return shape
}

// With returns a Shape that decodes values of type any in the given form.
func (s Shape[T]) With(form AnyForm) Shape[T] {
	s.shape.form = form
	return s
}

// Unmarshal decodes a body, or any JSON value, into *into, which it first resets to the zero value.
//
// If the JSON is at fault, the error is a *SyntaxError, or a *FieldError that names the field, what was found and what
// was expected. Any other error names a Go type that cannot be decoded. After an error, *into may be partly filled.
func (s Shape[T]) Unmarshal(body []byte, into *T) error {
	return s.shape.unmarshal(body, reflect.ValueOf(into).Elem())
}

// Unmarshal is like [Shape.Unmarshal], but computes the shape on each call, so it suits types that are rarely decoded.
// into must be a non-nil pointer.
func Unmarshal(body []byte, into any) error { return AnyStandard.Unmarshal(body, into) }

// Unmarshal is like the function [Unmarshal], but decodes values of type any in the form f.
func (f AnyForm) Unmarshal(body []byte, into any) error {
	v := reflect.ValueOf(into)
	switch {
	case v.Kind() != reflect.Pointer:
		return fmt.Errorf("a body must be decoded into a pointer, not into %T", into)
	case v.IsNil():
		return errors.New("a body cannot be decoded into a nil pointer")
	}

	s, err := shapeOf(v.Type().Elem())
	if err != nil {
		return err
	}
	s.form = f
	return s.unmarshal(body, v.Elem())
}

// maxFields is the maximum number of fields in a plain struct. A 64-bit mask records which of them were present.
const maxFields = 64

func shapeOf(t reflect.Type) (shape, error) {
	if t.Kind() != reflect.Struct || decodesItself(t) {
		return shape{}, nil
	}

	s := shape{isStruct: true, plain: true, fields: make([]field, 0, t.NumField())}
	// The search is breadth-first, because a field hides those of the same name that are embedded more deeply.
	structs := append(make([]reflect.Type, 0, 4), t)
	for i := 0; i < len(structs); i++ {
		for n := range structs[i].NumField() {
			embedded, err := s.addField(structs[i], n)
			if err != nil {
				return shape{}, err
			}
			if embedded != nil && !slices.Contains(structs, embedded) {
				structs = append(structs, embedded)
			}
		}
	}

	if len(s.fields) > maxFields {
		s.plain = false
		if slices.ContainsFunc(s.fields[maxFields:], func(f field) bool { return f.required }) {
			return shape{}, fmt.Errorf("cannot decode %s: only its first %d fields can be required", t, maxFields)
		}
	}
	return s, nil
}

// addField adds a field of the struct t, unless encoding/json ignores it. If the field is an embedded struct whose own
// fields count instead, addField returns its type.
func (s *shape) addField(t reflect.Type, index int) (embedded reflect.Type, err error) {
	f := t.Field(index)
	required, err := requiredTag(t, f)
	tag := f.Tag.Get("json")
	if err != nil || tag == "-" || !f.IsExported() && !f.Anonymous {
		return nil, err
	}

	name, options, _ := strings.Cut(tag, ",")
	if f.Anonymous || strings.ContainsAny(name, "\\'\"`") || hasUnusualOption(options) {
		s.plain = false
	}
	if name == "" {
		name = f.Name
		if embedded := embeddedStruct(f); embedded != nil {
			if required {
				return nil, fmt.Errorf("field %s of %s is embedded and required, expected the tag on its own fields",
					f.Name, t)
			}
			return embedded, nil
		}
	}

	if slices.ContainsFunc(s.fields, func(earlier field) bool { return earlier.name == name }) {
		s.plain = false // The library decides which of the two is decoded, if any.
		return nil, nil
	}
	s.fields = append(s.fields, field{
		name:       name,
		typ:        f.Type,
		index:      index,
		as:         decodingOf(f.Type),
		required:   required,
		likeHeader: isLikeHeader(name),
	})
	return nil, nil
}

// embeddedStruct returns the type of the struct that a field embeds, directly or through a pointer, or nil.
func embeddedStruct(f reflect.StructField) reflect.Type {
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if !f.Anonymous || t.Kind() != reflect.Struct {
		return nil
	}
	return t
}

// isLikeHeader reports whether a name equals that of a reserved field if case is ignored.
func isLikeHeader(name string) bool {
	return strings.EqualFold(name, "type") || strings.EqualFold(name, "msg_id") ||
		strings.EqualFold(name, "in_reply_to")
}

// hasUnusualOption reports whether a json tag has an option that only the library implements.
func hasUnusualOption(options string) bool {
	for o := range strings.SplitSeq(options, ",") {
		if o != "" && o != "omitempty" && o != "omitzero" {
			return true
		}
	}
	return false
}

func requiredTag(t reflect.Type, f reflect.StructField) (bool, error) {
	switch tag := f.Tag.Get("wire"); {
	case tag == "":
		return false, nil
	case tag != "required":
		return false, fmt.Errorf("field %s of %s has the tag wire:%q, expected wire:\"required\" or none",
			f.Name, t, tag)
	case !f.IsExported() || f.Tag.Get("json") == "-":
		return false, fmt.Errorf("field %s of %s is required but never decoded, expected an exported field with a name",
			f.Name, t)
	default:
		return true, nil
	}
}

var (
	rawType      = reflect.TypeFor[Raw]()
	rawsType     = reflect.TypeFor[[]Raw]()
	integersType = reflect.TypeFor[map[string]int64]()
)

// decodingOf returns how a value is decoded into a field of type t.
func decodingOf(t reflect.Type) decoding {
	switch {
	case t == rawType:
		return asRaw
	case t == rawsType:
		return asRaws
	case t == integersType:
		return asIntegers
	case decodesItself(t):
		return byLibrary
	}

	switch t.Kind() {
	case reflect.String:
		return asString
	case reflect.Bool:
		return asBool
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return asInt
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return asUint
	default:
		return byLibrary
	}
}
