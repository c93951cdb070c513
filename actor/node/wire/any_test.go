package wire

import (
	"encoding/json"
	"errors"
	"reflect"
	"testing"
)

// anything is an empty interface with a name of its own.
type anything interface{}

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
	shape := MustShapeOf[anyFields]().With(AnyStandard)
	for _, value := range []string{
		`null`, `true`, `false`, `"r\u00e9\n"`, `0`, `-7`, `1.5`, `1e30`, `9007199254740992`, `-9007199254740992`, `[]`, `{}`,
		`["r", 1, null]`, `{"a": {"b": [1]}, "c": 2, "a": {"d": []}}`,
	} {
		var got, unshaped, want anyFields
		body := inEveryField(value)
		if err := errors.Join(shape.Unmarshal(body, &got), AnyStandard.Unmarshal(body, &unshaped), json.Unmarshal(body, &want)); err != nil {
			t.Fatal(value, err)
		}
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(unshaped, want) {
			t.Errorf("%s: got %#v and %#v, want %#v", value, got, unshaped, want)
		}
	}
}

func TestStandardFormNeverRoundsAnInteger(t *testing.T) {
	for _, number := range []string{`9007199254740993`, `-9007199254740993`, `1152921504606846976`, `123456789012345678901234567890`, `1e999`} {
		var got anyFields
		if err := AnyStandard.Unmarshal(inEveryField(`[`+number+`]`), &got); err != nil {
			t.Fatal(err)
		}
		for _, value := range []any{got.Plain, got.Named, got.List[0][0], got.Map["k"], got.Nested.Plain} {
			encoded, err := Encode(map[string]any{"v": value})
			if !reflect.DeepEqual(value, []any{json.Number(number)}) || string(encoded) != `"v":[`+number+`]` {
				t.Errorf("%s: decoded as %#v, and encoded as %s, %v", number, value, encoded, err)
			}
		}
	}
}

func TestStandardFormRejectsAnUnpairedSurrogate(t *testing.T) {
	for _, value := range []string{`["\ud800"]`, `{"\ud800":1}`} {
		var got anyFields
		var rejected *FieldError
		if err := AnyStandard.Unmarshal(inEveryField(value), &got); !errors.As(err, &rejected) || rejected.Expected != wholeString {
			t.Errorf("%s: error %v", value, err)
		}
	}
}
