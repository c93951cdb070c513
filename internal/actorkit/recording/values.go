package recording

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"reflect"
	"slices"
	"time"

	"eddy/internal/actorkit/opaque"
)

// Encode encodes plain data by reflection: booleans, numbers, strings, times, errors, and structs, arrays, slices, maps
// and pointers made of them. Unexported fields are included. An interface other than error may hold only the types that
// encoding/json produces, and integers. The value must be a pointer to the data.
func Encode(pointer any) ([]byte, error) {
	var e valueEncoder
	err := e.value(reflect.ValueOf(pointer).Elem(), 0)
	return e.out, err
}

// Decode is the inverse of [Encode].
func Decode(data []byte, pointer any) error {
	d := valueDecoder{in: data}
	d.value(reflect.ValueOf(pointer).Elem(), 0)
	if d.failed || len(d.in) > 0 {
		return fmt.Errorf("the recorded value is not a %v", reflect.TypeOf(pointer).Elem())
	}
	return nil
}

// depthMax bounds the nesting of values, and so catches cycles.
const depthMax = 100

// dynamicTypes are the types that an interface may hold. Their order is part of the format.
var dynamicTypes = []reflect.Type{
	nil,
	reflect.TypeFor[bool](),
	reflect.TypeFor[string](),
	reflect.TypeFor[float64](),
	reflect.TypeFor[int](),
	reflect.TypeFor[int64](),
	reflect.TypeFor[uint64](),
	reflect.TypeFor[[]byte](),
	reflect.TypeFor[[]any](),
	reflect.TypeFor[map[string]any](),
}

// writable returns an addressable value without the restrictions of an unexported field.
func writable(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
}

func addressable(v reflect.Value) reflect.Value {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	return own
}

type valueEncoder struct{ out []byte }

func (e *valueEncoder) number(n uint64) { e.out = binary.AppendUvarint(e.out, n) }

func (e *valueEncoder) text(s string) {
	e.number(uint64(len(s)))
	e.out = append(e.out, s...)
}

// value encodes an addressable value.
func (e *valueEncoder) value(v reflect.Value, depth int) error {
	switch kind := v.Kind(); {
	case depth > depthMax:
		return fmt.Errorf("a %v is cyclic or nested too deeply", v.Type())

	case v.Type() == reflect.TypeFor[error]():
		err, _ := v.Interface().(error)
		return e.value(addressable(reflect.ValueOf(flatten(err))), depth+1)
	case v.Type() == reflect.TypeFor[time.Time]():
		text, err := v.Interface().(time.Time).MarshalBinary()
		e.text(string(text))
		return err

	case kind == reflect.Bool:
		e.out = append(e.out, map[bool]byte{true: 1}[v.Bool()])
	case v.CanInt():
		e.number(zigzag(v.Int()))
	case v.CanUint() && kind != reflect.Uintptr:
		e.number(v.Uint())
	case v.CanFloat():
		e.number(math.Float64bits(v.Float()))
	case kind == reflect.String:
		e.text(v.String())

	case kind == reflect.Struct:
		for i := range v.NumField() {
			if err := e.value(writable(v.Field(i)), depth+1); err != nil {
				return err
			}
		}
	case kind == reflect.Array:
		return e.elements(v, depth)

	case v.IsZero():
		e.number(0)
	default:
		return e.reference(v, depth)
	}
	return nil
}

// reference encodes a value that is not nil, and begins with a number that is not 0.
func (e *valueEncoder) reference(v reflect.Value, depth int) error {
	switch v.Kind() {
	case reflect.Slice:
		e.number(uint64(v.Len()) + 1)
		if v.Type().Elem().Kind() == reflect.Uint8 {
			e.out = append(e.out, v.Bytes()...)
			return nil
		}
		return e.elements(v, depth)

	case reflect.Map:
		e.number(uint64(v.Len()) + 1)
		for it := v.MapRange(); it.Next(); {
			if err := e.value(addressable(it.Key()), depth+1); err != nil {
				return err
			}
			if err := e.value(addressable(it.Value()), depth+1); err != nil {
				return err
			}
		}
		return nil

	case reflect.Pointer:
		if !opaque.Live(v.Type().Elem()) {
			e.number(1)
			return e.value(v.Elem(), depth+1)
		}

	case reflect.Interface:
		if i := slices.Index(dynamicTypes, v.Elem().Type()); i > 0 {
			e.number(uint64(i))
			return e.value(addressable(v.Elem()), depth+1)
		}
		return fmt.Errorf("an interface that holds a %v is not plain data", v.Elem().Type())
	}
	return fmt.Errorf("a %v is not plain data", v.Type())
}

func (e *valueEncoder) elements(v reflect.Value, depth int) error {
	for i := range v.Len() {
		if err := e.value(v.Index(i), depth+1); err != nil {
			return err
		}
	}
	return nil
}

type valueDecoder struct {
	in     []byte
	failed bool
}

// fail discards the rest of the input, because it is malformed.
func (d *valueDecoder) fail() {
	d.in = nil
	d.failed = true
}

func (d *valueDecoder) number() uint64 {
	v, n := binary.Uvarint(d.in)
	if n <= 0 {
		d.fail()
		return 0
	}
	d.in = d.in[n:]
	return v
}

func (d *valueDecoder) bytes(n uint64) (data []byte) {
	if n > uint64(len(d.in)) {
		d.fail()
		return nil
	}
	data = d.in[:n]
	d.in = d.in[n:]
	return data
}

func (d *valueDecoder) value(v reflect.Value, depth int) {
	switch kind := v.Kind(); {
	case depth > depthMax+1 || d.failed:
		d.failed = true

	case v.Type() == reflect.TypeFor[error]():
		var flat *recordedError
		d.value(reflect.ValueOf(&flat).Elem(), depth+1)
		if flat != nil {
			v.Set(reflect.ValueOf(flat.restore()))
		}
	case v.Type() == reflect.TypeFor[time.Time]():
		d.failed = v.Addr().Interface().(*time.Time).UnmarshalBinary(d.bytes(d.number())) != nil

	case kind == reflect.Bool:
		v.SetBool(d.number() == 1)
	case v.CanInt():
		v.SetInt(unzigzag(d.number()))
	case v.CanUint():
		v.SetUint(d.number())
	case v.CanFloat():
		v.SetFloat(math.Float64frombits(d.number()))
	case kind == reflect.String:
		v.SetString(string(d.bytes(d.number())))

	case kind == reflect.Struct:
		for i := range v.NumField() {
			d.value(writable(v.Field(i)), depth+1)
		}
	case kind == reflect.Array:
		for i := range v.Len() {
			d.value(v.Index(i), depth+1)
		}

	default:
		if n := d.number(); n > 0 {
			d.reference(v, n, depth)
		}
	}
}

func (d *valueDecoder) fresh(t reflect.Type, depth int) reflect.Value {
	v := reflect.New(t).Elem()
	d.value(v, depth+1)
	return v
}

// mayHold reports whether the rest of the input is long enough for a slice of type t, whose length is encoded as n.
// Elements of size 0 need no input, so their number has a fixed limit.
func (d *valueDecoder) mayHold(t reflect.Type, n uint64) bool {
	if n-1 <= uint64(len(d.in)) {
		return true
	}
	return t.Elem().Size() == 0 && n < 1<<24
}

// reference decodes a value that is not nil, and whose encoding has begun with the number n.
func (d *valueDecoder) reference(v reflect.Value, n uint64, depth int) {
	switch t := v.Type(); {
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		v.SetBytes(append([]byte{}, d.bytes(n-1)...))
	case t.Kind() == reflect.Slice && d.mayHold(t, n):
		v.Set(reflect.MakeSlice(t, int(n-1), int(n-1)))
		for i := range v.Len() {
			d.value(v.Index(i), depth+1)
		}

	case t.Kind() == reflect.Map && n-1 <= uint64(len(d.in))+1:
		v.Set(reflect.MakeMap(t))
		for range n - 1 {
			key := d.fresh(t.Key(), depth)
			if value := d.fresh(t.Elem(), depth); key.Comparable() {
				v.SetMapIndex(key, value)
			}
		}

	case t.Kind() == reflect.Pointer:
		v.Set(d.fresh(t.Elem(), depth).Addr())
	case t.Kind() == reflect.Interface && n < uint64(len(dynamicTypes)) && dynamicTypes[n].Implements(t):
		v.Set(d.fresh(dynamicTypes[n], depth))
	default:
		d.failed = true
	}
}

// recordedError stands for an error in a replay. It has the original's text, and matches the same targets in errors.Is.
// It does not have the original's type, so errors.As does not find that.
type recordedError struct {
	text  string
	chain []string // the type and the text of the error and of each one that it wraps or matches
}

// sentinels are errors that programs compare with ==, or that others match through an Is method. Tests for the rest
// work by type and text.
var sentinels = []error{
	io.EOF, io.ErrUnexpectedEOF, context.Canceled, context.DeadlineExceeded,
	fs.ErrNotExist, fs.ErrExist, fs.ErrPermission, fs.ErrClosed, errors.ErrUnsupported,
}

func identify(err error) string { return fmt.Sprintf("%T %v", err, err) }

func flatten(err error) *recordedError {
	if err == nil {
		return nil
	}
	flat := &recordedError{text: err.Error()}

	for queue := []error{err}; len(queue) > 0 && len(flat.chain) < depthMax; queue = queue[1:] {
		if queue[0] == nil {
			continue
		}
		flat.chain = append(flat.chain, identify(queue[0]))
		switch wrapper := queue[0].(type) {
		case interface{ Unwrap() error }:
			queue = append(queue, wrapper.Unwrap())
		case interface{ Unwrap() []error }:
			queue = append(queue, wrapper.Unwrap()...)
		}
	}

	for _, sentinel := range sentinels {
		if errors.Is(err, sentinel) {
			flat.chain = append(flat.chain, identify(sentinel))
		}
	}
	return flat
}

func (e *recordedError) restore() error {
	for _, sentinel := range sentinels {
		if len(e.chain) > 0 && e.chain[0] == identify(sentinel) {
			return sentinel
		}
	}
	return e
}

func (e *recordedError) Error() string        { return e.text }
func (e *recordedError) Is(target error) bool { return slices.Contains(e.chain, identify(target)) }
