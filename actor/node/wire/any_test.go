package wire

import (
	"encoding/json"
	"errors"
	"reflect"
	"testing"
)

// anything is an empty interface with a name of its own.
type anything any

type anyFields struct {
	Plain  any            `json:"plain"`
	Named  anything       `json:"named"`
	List   [][]any        `json:"list"`
	Map    map[string]any `json:"map"`
	Nested *anyFields     `json:"nested"`
	Raw    Raw            `json:"raw"`
}

// inEveryField returns a body that has the value wherever anyFields has an interface.
func inEveryField(value string) []byte {
	return []byte(`{"plain":` + value + `,"named":` + value + `,"list":[[` + value + `]],"map":{"k":` + value +
		`},"nested":{"plain":` + value + `},"raw":` + value + `}`)
}

func TestStandardFormEqualsThatOfEncodingJSON(t *testing.T) {
	shape := MustShapeOf[anyFields]()
	for _, value := range []string{
		`null`, `true`, `false`, `"r\u00e9\n"`, `0`, `-7`, `1.5`, `1e30`,
		`9007199254740992`, `-9007199254740992`, `[]`, `{}`,
		`["r", 1, null]`, `{"a": {"b": [1]}, "c": 2, "a": {"d": []}}`,
	} {
		var got, unshaped, want anyFields
		body := inEveryField(value)
		if err := json.Unmarshal(body, &want); err != nil {
			t.Fatalf("%s: encoding/json returned %v, want no error", value, err)
		}

		if err := shape.Unmarshal(body, &got); err != nil {
			t.Fatalf("%s: with a shape, got %v, want no error", value, err)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: with a shape, got %#v, want %#v", value, got, want)
		}

		if err := Unmarshal(body, &unshaped); err != nil {
			t.Fatalf("%s: without a shape, got %v, want no error", value, err)
		}
		if !reflect.DeepEqual(unshaped, want) {
			t.Errorf("%s: without a shape, got %#v, want %#v", value, unshaped, want)
		}
	}
}

func TestStandardFormNeverRoundsAnInteger(t *testing.T) {
	for _, number := range []string{
		`9007199254740993`, `-9007199254740993`, `1152921504606846976`, `123456789012345678901234567890`, `1e999`,
	} {
		var got anyFields
		if err := Unmarshal(inEveryField(`[`+number+`]`), &got); err != nil {
			t.Fatal(err)
		}

		for _, value := range []any{got.Plain, got.Named, got.List[0][0], got.Map["k"], got.Nested.Plain} {
			if want := []any{json.Number(number)}; !reflect.DeepEqual(value, want) {
				t.Errorf("%s: decoded as %#v, want %#v", number, value, want)
			}
			encoded, err := Encode(map[string]any{"v": value})
			if want := `"v":[` + number + `]`; string(encoded) != want {
				t.Errorf("%s: encoded as %s, %v, want %s", number, encoded, err, want)
			}
		}
	}
}

func TestStandardFormRejectsAnUnpairedSurrogate(t *testing.T) {
	for _, value := range []string{`["\ud800"]`, `{"\ud800":1}`} {
		var got anyFields
		var rejected *FieldError
		err := Unmarshal(inEveryField(value), &got)
		if !errors.As(err, &rejected) || rejected.Expected != wholeString {
			t.Errorf("%s: got %v, want a *FieldError that expects %s", value, err, wholeString)
		}
	}
}

func TestRawFormKeepsTheText(t *testing.T) {
	for _, value := range []string{`null`, `1.0`, `{"a": 1, "a": 2}`} {
		var got anyFields
		if err := MustShapeOf[anyFields]().With(AnyRaw).Unmarshal(inEveryField(value), &got); err != nil {
			t.Fatal(err)
		}

		for _, held := range []any{got.Plain, got.List[0][0], got.Map["k"], got.Nested.Plain} {
			if !reflect.DeepEqual(held, Raw(value)) {
				t.Errorf("%s: decoded as %#v, want a Raw", value, held)
			}
		}
	}
}
