package wire

import (
	stdjson "encoding/json"
	"errors"
	"strings"
	"testing"
	"time"
)

type (
	unexported  struct{ X int }
	withPointer struct{ *unexported }
	withName    struct {
		*unexported `json:"u"`
	}
	withFormat struct {
		T time.Time `json:"t,format:unix"`
	}
	withChannel struct {
		C chan int `json:"c" wire:"required"`
	}
)

func TestFlawOfTheTypeIsNotBlamedOnTheJSON(t *testing.T) {
	const (
		format  = "wire.withFormat: Go struct field T has unsupported `format` tag option"
		pointer = "wire.withPointer: cannot set embedded pointer to unexported struct type"
		key     = ": the key of a map must be a string or a number"
	)
	whole := func(body string, into any) []error { return []error{Unmarshal([]byte(body), into)} }

	for _, c := range []struct {
		subject, reason string
		errs            []error
	}{
		{`the value`, format, whole(`{"t":1}`, new(withFormat))},
		{`field "v"`, format, errorsFor[*withFormat](`{}`)},
		{`field "v.0"`, format, errorsFor[[]withFormat](`[{"t":1},{}]`)},
		{`field "v.0"`, format, errorsFor[[1]withFormat](`[{"t":1}]`)},
		{`field "v.a/b"`, format, errorsFor[map[string]withFormat](`{"a/b":{"t":1}}`)},
		{`field "x"`, pointer, whole(`{"x":1}`, new(withPointer))},
		{`field "v.0.x"`, pointer, errorsFor[[]withPointer](`[{ "x" : null}]`)},
		{`the value`, "wire.withName: an embedded struct cannot be set", whole(`{"u":{}}`, new(withName))},
		{`field "v"`, "bool" + key, errorsFor[map[bool]int](`{"true":1}`)},
		{`field "v"`, "[2]int" + key, errorsFor[map[[2]int]int](`{"[1,2]":1}`)},
		{`field "v"`, "wire.optional" + key, errorsFor[map[optional]int](`{"a":1}`)},
		{`field "v.0"`, "error: JSON does not say which type", errorsFor[[]error](`["a"]`)},
		{`field "v"`, "complex128: JSON has no such values", errorsFor[complex128](`1`)},
		{`field "c"`, "chan int: JSON has no such values", whole(`{}`, new(withChannel))},
	} {
		want := c.subject + " cannot be decoded because of the Go type " + c.reason
		for i, err := range c.errs {
			_, isFieldError := errors.AsType[*FieldError](err)
			if err == nil || isFieldError || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("struct %d:\n got %v\nwant %s", i, err, want)
			}
		}
	}
}

type panicking struct{}

func (*panicking) UnmarshalJSON([]byte) error { panic("told to") }

func TestPanicOfAMethodIsNotAnError(t *testing.T) {
	defer func() {
		if got := recover(); got != "told to" {
			t.Errorf("got the panic %v, want that of the method", got)
		}
	}()
	_ = Unmarshal([]byte(`{}`), new(panicking))
}

// The property tests do not draw these types and tags.
func TestRareTypesAreAcceptedAsByEncodingJSON(t *testing.T) {
	type quotedNumbers struct {
		I int     `json:"i,string"`
		F float64 `json:"f,string"`
	}
	type strict struct {
		N int `json:"n,case:strict"`
	}
	type embedding struct {
		Rest map[string]int `json:",embed"`
	}

	for _, c := range []struct {
		body    string
		into    any
		accepts bool
	}{
		{`{"1.5":1}`, new(map[float64]int), true},
		{`{"a":1}`, new(map[any]int), true},
		{`{"1":1}`, new(map[*int]int), true},
		{`{}`, new(map[bool]int), true},
		{`{"i":"+1"}`, new(quotedNumbers), true},
		{`{"f":"NaN"}`, new(quotedNumbers), true},
		{`{"f":"Inf"}`, new(quotedNumbers), true},
		{`{"N":"a"}`, new(strict), true},
		{`{"rest":1}`, new(embedding), true},
		{`{}`, new(withFormat), false},
	} {
		if err := Unmarshal([]byte(c.body), c.into); (err == nil) != c.accepts {
			t.Errorf("%s into %T: got the error %v, want success: %v", c.body, c.into, err, c.accepts)
		}
		if err := stdjson.Unmarshal([]byte(c.body), c.into); (err == nil) != c.accepts {
			t.Errorf("%s into %T: encoding/json has the error %v, want success: %v", c.body, c.into, err, c.accepts)
		}
	}
}
