package wire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

// These tests compare this package with encoding/json, for types, values and bodies that draw_test.go draws. Each
// difference that they allow is marked "Difference" here, and is listed under "Bodies" in docs/node.md. Where the
// difference depends on a type, encoding/json gets a model of the type, which has that difference built in.

var anyType = reflect.TypeFor[any]()

// forDrawnTypes calls check with a drawn struct type for each seed. check reports whether the draw had a result instead
// of an error; both outcomes must be common.
func forDrawnTypes(t *testing.T, check func(d *drawer, typ reflect.Type) (succeeded bool, problem error)) {
	var succeeded, all, problems int
	for seed := range testscale.Sweep(500, 2000, 10_000, 50_000) {
		d := &drawer{Rand: rand.New(rand.NewPCG(seed, 0))}
		typ := d.structType(d.IntN(4))
		for range 5 {
			ok, problem := check(d, typ)
			if problem != nil {
				t.Errorf("seed %d, type %v:\n%v", seed, typ, problem)
				problems++
			}
			if ok {
				succeeded++
			}
			all++
		}
		if problems >= 5 {
			t.FailNow()
		}
	}

	if succeeded < all/2 || succeeded > all*99/100 {
		t.Errorf("%d of %d draws had a result, want between 50 %% and 99 %%", succeeded, all)
	}
}

func TestBodyIsDecodedAsByEncodingJSON(t *testing.T) {
	forDrawnTypes(t, func(d *drawer, typ reflect.Type) (bool, error) {
		d.duplicates = nil
		pattern := d.body(typ, 6)
		with := func(members ...string) string {
			return strings.Replace(pattern, placeholder, strings.Join(members, ","), 1)
		}
		body := with(d.duplicates...)

		// Difference: of two equal keys, the last replaces the first, although both must be valid.
		want, wantErr := decodeByStandard(body, typ)
		if len(d.duplicates) > 0 {
			_, firstErr := decodeByStandard(with(d.duplicates[0]), typ)
			want, wantErr = decodeByStandard(with(d.duplicates[1]), typ)
			wantErr = errors.Join(firstErr, wantErr)
		}

		got := reflect.New(typ)
		d.fill(got.Elem(), 2) // Difference: Unmarshal first resets its target.
		err := Unmarshal([]byte(body), got.Interface())
		rejected, isFieldError := errors.AsType[*FieldError](err)

		switch {
		case err != nil && !isFieldError && !blamesInterface(err):
			return false, fmt.Errorf("%s: got %v, want a *FieldError", body, err)
		case isFieldError && rejected.Expected == wholeString && strings.Contains(body, unpairedSurrogate):
			// Difference: text that is not Unicode is an error, in some places even if it is not stored.
			return false, nil
		case (err == nil) != (wantErr == nil):
			return false, fmt.Errorf("%s: got the error %v, want %v", body, err, wantErr)
		case isFieldError && contradictsItself(rejected):
			return false, fmt.Errorf("%s: got %q, want the reason of %q", body, err, wantErr)
		case err == nil && !reflect.DeepEqual(got.Elem().Interface(), want.Interface()):
			return false, fmt.Errorf("%s:\n got %#v\nwant %#v", body, got.Elem(), want)
		}
		return err == nil, nil
	})
}

// blamesInterface reports whether an error is about the type error, the only drawn type that cannot be decoded.
func blamesInterface(err error) bool {
	e, ok := errors.AsType[*typeError](err)
	return ok && e.typ == reflect.TypeFor[error]()
}

// contradictsItself reports whether an error expects what it has found, or calls a field missing that is not required.
func contradictsItself(e *FieldError) bool {
	return e.Found == "" || e.Found == e.Expected || e.Found == "null" ||
		e.Expected == "a JSON value" ||
		e.Expected == "a string" && strings.HasPrefix(e.Found, "the string") ||
		e.Expected == "a number" && strings.HasPrefix(e.Found, "the number") ||
		e.Expected == "true or false" && (e.Found == "true" || e.Found == "false") ||
		strings.HasPrefix(e.Expected, "an integer") && (e.Found == "the number 1" || e.Found == "the number 7")
}

// decodeByStandard returns what a body should mean.
func decodeByStandard(body string, typ reflect.Type) (reflect.Value, error) {
	// Difference: an array of the wrong length is an error, and a byte array is also read from base64.
	model := reflect.New(modelOf(typ, func(t reflect.Type) reflect.Type {
		if t.Kind() == reflect.Array {
			return reflect.SliceOf(t.Elem())
		}
		return t
	}))
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(model.Interface()); err != nil {
		return reflect.Value{}, err
	}

	var errs []error
	want := reflect.New(typ).Elem()
	convert(want, model.Elem(), func(to, from reflect.Value, _ bool) (done bool) {
		switch {
		case to.Kind() == reflect.Array && !from.IsNil() && from.Len() != to.Len():
			errs = append(errs, errors.New("an array has the wrong length"))
			return true
		case to.Kind() == reflect.String && strings.Contains(from.String(), "\ufffd"):
			errs = append(errs, errors.New("a string is not Unicode"))
		case to.Kind() == reflect.Interface && !from.IsNil():
			if number, ok := from.Interface().(json.Number); ok {
				to.Set(reflect.ValueOf(numberInAny(number)))
				return true
			}
		}
		return false
	})
	return want, errors.Join(errs...)
}

// numberInAny returns a number as a float64. Difference: it stays a json.Number if a float64 might not hold it.
func numberInAny(number json.Number) any {
	f, err := number.Float64()
	n, isInteger := new(big.Int).SetString(string(number), 10)
	if err != nil || isInteger && n.CmpAbs(big.NewInt(1<<53)) > 0 {
		return number
	}
	return f
}

// These are the models of types that are encoded differently.
type (
	valueText pointerText
	valueJSON pointerJSON
)

func (v valueText) MarshalText() ([]byte, error) { return (*pointerText)(&v).MarshalText() }
func (v valueJSON) MarshalJSON() ([]byte, error) { return (*pointerJSON)(&v).MarshalJSON() }

type base64Pair [2]byte

func (p base64Pair) MarshalJSON() ([]byte, error) { return json.Marshal(p[:]) }

var encodingModels = map[reflect.Type]reflect.Type{
	// Difference: a byte array is written in base64, and a slice of a named byte type as numbers.
	reflect.TypeFor[[2]byte](): reflect.TypeFor[base64Pair](),
	reflect.TypeFor[[]color](): reflect.TypeFor[[]uint16](),
	// Difference: a method with a pointer receiver is always called.
	reflect.TypeFor[pointerText](): reflect.TypeFor[valueText](),
	reflect.TypeFor[pointerJSON](): reflect.TypeFor[valueJSON](),
}

func TestFieldsAreEncodedAsByEncodingJSON(t *testing.T) {
	forDrawnTypes(t, func(d *drawer, typ reflect.Type) (bool, error) {
		value := reflect.New(typ).Elem()
		d.fill(value, 6)
		got, err := AnyStandard.Marshal(value.Interface())
		want, wantErr := encodeByStandard(value)

		switch {
		case (err == nil) != (wantErr == nil):
			return false, fmt.Errorf("%#v: got the error %v, want %v", value, err, wantErr)
		case err == nil && withoutEscapes(got) != withoutEscapes(want):
			return false, fmt.Errorf("%#v:\n got %s\nwant %s", value, got, want)
		}
		return err == nil, nil
	})
}

// encodeByStandard returns how a value should be encoded.
func encodeByStandard(value reflect.Value) ([]byte, error) {
	model := reflect.New(modelOf(value.Type(), func(t reflect.Type) reflect.Type {
		if model, differs := encodingModels[t]; differs {
			return model
		}
		return t
	})).Elem()

	convert(model, value, func(to, from reflect.Value, omitsZero bool) (done bool) {
		// Difference: a nil slice or map is written as an empty one.
		switch {
		case !from.IsZero():
			return false
		case omitsZero:
			return true
		case to.Kind() == reflect.Slice && to.Type() != rawType:
			to.Set(reflect.MakeSlice(to.Type(), 0, 0))
		case to.Kind() == reflect.Map:
			to.Set(reflect.MakeMap(to.Type()))
		}
		return false
	})

	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // Difference: characters are escaped only if JSON requires it.
	err := encoder.Encode(model.Interface())
	return bytes.TrimSpace(out.Bytes()), err
}

// withoutEscapes resolves the needless escapes that SetEscapeHTML does not prevent, also in a doubly quoted string.
func withoutEscapes(text []byte) string {
	return strings.NewReplacer(`\\u2028`, "\u2028", `\u2028`, "\u2028", `\ufffd`, "\ufffd").Replace(string(text))
}

// modelOf returns a type in which replace has been applied to all parts, except those inside a named type.
func modelOf(t reflect.Type, replace func(reflect.Type) reflect.Type) reflect.Type {
	if t.Name() != "" {
		return replace(t)
	}

	switch t.Kind() {
	case reflect.Pointer:
		t = reflect.PointerTo(modelOf(t.Elem(), replace))
	case reflect.Slice:
		t = reflect.SliceOf(modelOf(t.Elem(), replace))
	case reflect.Array:
		t = reflect.ArrayOf(t.Len(), modelOf(t.Elem(), replace))
	case reflect.Map:
		t = reflect.MapOf(t.Key(), modelOf(t.Elem(), replace))
	case reflect.Struct:
		var fields []reflect.StructField
		for f := range t.Fields() {
			if model := modelOf(f.Type, replace); model != f.Type {
				f.Type = model
				f.Tag = reflect.StructTag(strings.Replace(string(f.Tag), ",string", ",", 1)) // It is only for scalars.
			}
			fields = append(fields, f)
		}
		t = reflect.StructOf(fields)
	}
	return replace(t)
}

// A visitor sees each part of a conversion first, and returns true to skip it. omitsZero is set for a field to which
// the tag option omitzero applies.
type visitor func(to, from reflect.Value, omitsZero bool) (done bool)

// convert makes a deep copy from a value to its model, or the other way round.
func convert(to, from reflect.Value, visit visitor) { convertPart(to, from, false, visit) }

func convertPart(to, from reflect.Value, omitsZero bool, visit visitor) {
	if !to.CanSet() || visit(to, from, omitsZero) {
		return
	}
	converted := func(t reflect.Type, part reflect.Value) reflect.Value {
		v := reflect.New(t).Elem()
		convert(v, part, visit)
		return v
	}

	switch t := to.Type(); from.Kind() {
	case reflect.Struct:
		if t == from.Type() && t.Name() != "" {
			to.Set(from) // This copies the unexported fields.
		}
		for i := range t.NumField() {
			name, options, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
			isInlined := t.Field(i).Anonymous && name == ""
			convertPart(to.Field(i), from.Field(i), options == "omitzero" && !isInlined, visit)
		}
	case reflect.Pointer:
		if !from.IsNil() {
			to.Set(converted(t.Elem(), from.Elem()).Addr())
		}
	case reflect.Interface:
		if !from.IsNil() {
			to.Set(converted(from.Elem().Type(), from.Elem()))
		}
	case reflect.Map:
		if !from.IsNil() {
			copied := reflect.MakeMap(t)
			for key, element := range from.Seq2() {
				copied.SetMapIndex(key, converted(t.Elem(), element))
			}
			to.Set(copied)
		}
	case reflect.Slice, reflect.Array:
		if t.Kind() == reflect.Slice && !from.IsNil() {
			to.Set(reflect.MakeSlice(t, from.Len(), from.Len()))
		}
		for i := range from.Len() {
			convert(to.Index(i), from.Index(i), visit)
		}
	default:
		to.Set(from.Convert(t))
	}
}
