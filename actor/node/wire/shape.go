package wire

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"eddy/actor/node/internal/anyfield"
)

// Shape is a precomputed plan for decoding the fields of a body into a T. Create it once, where a route is declared,
// and use it for every message. It is immutable, so any number of goroutines may share it.
//
// T is a struct whose fields are named as for encoding/json (`json:"message"`), except that names are case-sensitive.
// This package adds three rules:
//
//   - A field with the tag `wire:"required"` must be present. Without the tag, a field that is absent or null gets the
//     zero value.
//   - A required field may be null only if its type can represent null as a value, that is, if it is a Raw or an any.
//   - Integers are decoded exactly or rejected, never rounded. A field of type any receives a Raw, unless
//     [Shape.With] selects another [AnyForm].
//
// Unknown fields are ignored. If a field is duplicated, the last value wins, but all its values must be valid.
type Shape[T any] struct {
	shape shape
}

// shape is the part of a Shape that does not depend on T. If T is not a plain struct, shape has no fields, and the JSON
// library decodes the whole value.
type shape struct {
	fields []field
	plain  bool
	form   AnyForm
}

type field struct {
	name     string
	index    int
	as       decoding
	expected string
	required bool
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
	return Shape[T]{s}, err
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
	s.shape.setForm(form, reflect.TypeFor[T]())
	return s
}

// setForm selects the form for decoding into a type. The standard one makes the library slower for all values, so it is
// used only where it matters.
func (s *shape) setForm(form AnyForm, t reflect.Type) {
	s.form = AnyRaw
	if form == AnyStandard && anyfield.In(t) {
		s.form = form
	}
}

// Unmarshal decodes a body, or any JSON value, into *into, which it first resets to the zero value.
//
// The error is a *SyntaxError, or a *FieldError that names the field, what was found and what was expected. After an
// error, *into may be partly filled.
func (s Shape[T]) Unmarshal(body []byte, into *T) error {
	return s.shape.unmarshal(body, reflect.ValueOf(into).Elem())
}

// Unmarshal is like [Shape.Unmarshal], but computes the shape on each call, so it suits types that are rarely decoded.
// into must be a non-nil pointer.
func Unmarshal(body []byte, into any) error { return AnyRaw.Unmarshal(body, into) }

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
	s.setForm(f, v.Type().Elem())
	return s.unmarshal(body, v.Elem())
}

// maxFields is the maximum number of fields in a plain struct. A 64-bit mask records which of them were present.
const maxFields = 64

func shapeOf(t reflect.Type) (shape, error) {
	if t.Kind() != reflect.Struct || decodesItself(t) {
		return shape{}, nil
	}

	s := shape{plain: true}
	tagged := false
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		required, err := requiredTag(t, f)
		if err != nil {
			return shape{}, err
		}
		tagged = tagged || required
		if f.Anonymous || hasUnusualOption(options) {
			s.plain = false
		}

		if !f.IsExported() || name == "-" {
			continue
		}
		if name == "" {
			name = f.Name
		}
		s.fields = append(s.fields, field{
			name:     name,
			index:    i,
			as:       decodingOf(f.Type),
			expected: expectedFor(f.Type),
			required: required,
		})
	}

	switch {
	case s.plain && len(s.fields) <= maxFields:
		return s, nil
	case tagged:
		return shape{}, fmt.Errorf("cannot decode %s: a struct with required fields must not have embedded fields, "+
			"json options other than omitempty and omitzero, or more than %d fields", t, maxFields)
	default:
		return shape{}, nil
	}
}

// hasUnusualOption reports whether a json tag has an option that only the library implements.
func hasUnusualOption(options string) bool {
	return slices.ContainsFunc(strings.Split(options, ","), func(o string) bool {
		return o != "" && o != "omitempty" && o != "omitzero"
	})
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
