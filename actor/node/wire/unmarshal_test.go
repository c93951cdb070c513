package wire

import (
	stdjson "encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

// request has a field for each way of decoding a value.
type request struct {
	Value  Raw                `json:"value" wire:"required"`
	Values []Raw              `json:"values"`
	Name   string             `json:"name"`
	Live   bool               `json:"live"`
	Small  int8               `json:"small"`
	Big    int64              `json:"big"`
	Huge   uint64             `json:"huge,omitzero"`
	Ints   []int64            `json:"ints"`
	Tree   map[string][]int32 `json:"tree,omitempty"`
	Rate   float64            `json:"rate"`
	Next   *int               `json:"next"`
	Any    any                `json:"any"`
	Number stdjson.Number     `json:"number"`
	Plain  string
	Hidden string `json:"-"`
	hidden string
}

func TestBodyFillsTheStruct(t *testing.T) {
	next := 4
	body := `{"type":"x","unknown":[1,{"value":2}],"value": {"a": 1.50} ,"values":[1, "\u0061",[ ],{"b":-0}],` +
		`"name":"\u017c\u00f3\ud83d\ude00\n",
		"live":true,"small":-128,"big":9007199254740993,"huge":18446744073709551615,"ints":[1,-9223372036854775808],
		"tree":{"n1":[2,3]},"rate":2.5,"next":4,"any":{"k":[9007199254740993]},"number":1e400,` +
		`"Plain":"p","-":"no","hidden":"no"}`
	want := request{
		Value: Raw(`{"a": 1.50}`), Values: []Raw{Raw("1"), Raw(`"\u0061"`), Raw("[ ]"), Raw(`{"b":-0}`)},
		Name: "żó😀\n", Live: true, Small: -128, Big: 9007199254740993, Huge: 1<<64 - 1,
		Ints: []int64{1, -1 << 63}, Tree: map[string][]int32{"n1": {2, 3}}, Rate: 2.5, Next: &next,
		Any: map[string]any{"k": []any{stdjson.Number("9007199254740993")}}, Number: "1e400", Plain: "p",
	}

	var got request
	if err := Unmarshal([]byte(body), &got); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
	_ = got.hidden
}

func TestUnmarshalResetsTheStruct(t *testing.T) {
	got := request{Name: "old", Ints: []int64{1, 2}, Tree: map[string][]int32{"old": nil}}
	if err := Unmarshal([]byte(`{"value":1,"ints":[3],"tree":{"new":[1]},"tree":{"newer":[]}}`), &got); err != nil {
		t.Fatal(err)
	}
	want := request{Value: Raw("1"), Ints: []int64{3}, Tree: map[string][]int32{"newer": {}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\n got %+v\nwant %+v", got, want)
	}
}

func TestUnmarshalDoesNotAliasTheLine(t *testing.T) {
	body := []byte(`{"value":"aaa","values":["bbb"],"name":"ccc"}`)
	var got request
	if err := Unmarshal(body, &got); err != nil {
		t.Fatal(err)
	}

	for i := range body {
		body[i] = 'x'
	}
	if string(got.Value) != `"aaa"` || string(got.Values[0]) != `"bbb"` || got.Name != "ccc" {
		t.Errorf("got %+v after the line has changed, want aaa, bbb and ccc", got)
	}
	got.Values[0] = append(got.Values[0], '!')
}

func TestLastDuplicateFieldWins(t *testing.T) {
	var got request
	body := `{"value":1,"value":2,"name":"a","n\u0061me":"b","values":[1,2],"values":[3]}`
	if err := Unmarshal([]byte(body), &got); err != nil {
		t.Fatal(err)
	}

	if string(got.Value) != "2" {
		t.Errorf("the value is %s, want 2", got.Value)
	}
	if got.Name != "b" {
		t.Errorf("the name is %q, want b", got.Name)
	}
	if len(got.Values) != 1 {
		t.Errorf("the values are %s, want one", got.Values)
	}
}

func TestNullMeansAbsentExceptForRaw(t *testing.T) {
	var got request
	body := `{"value":null,"values":null,"name":null,"live":null,"small":null,"ints":null,"next":null,` +
		`"number":null,"tree":null,"any":null}`
	err := Unmarshal([]byte(body), &got)
	if want := (request{Value: Raw("null")}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

func TestFieldErrorNamesFieldFoundAndExpected(t *testing.T) {
	const i64 = "expected an integer that fits in 64 bits, without a fraction or an exponent"
	const i32 = "expected an integer that fits in 32 bits, without a fraction or an exponent"
	const i8 = "expected an integer that fits in 8 bits, without a fraction or an exponent"
	const u64 = "expected a non-negative integer that fits in 64 bits, without a fraction or an exponent"

	for _, c := range []struct{ body, want string }{
		{`{}`, `field "value" is missing, expected a JSON value`},
		{`[]`, `the value is an array, expected an object`},
		{`null`, `the value is null, expected an object`},
		{`{"name":5}`, `field "name" is the number 5, expected a string`},
		{`{"name":"\udc00"}`, `field "name" is the string "\udc00", expected a string without unpaired surrogates`},
		{`{"live":"true"}`, `field "live" is the string "true", expected true or false`},
		{`{"small":128}`, `field "small" is the number 128, ` + i8},
		{`{"big":1.0}`, `field "big" is the number 1.0, ` + i64},
		{`{"big":1e3}`, `field "big" is the number 1e3, ` + i64},
		{`{"big":9223372036854775808}`, `field "big" is the number 9223372036854775808, ` + i64},
		{`{"big":{}}`, `field "big" is an object, ` + i64},
		{`{"huge":-1}`, `field "huge" is the number -1, ` + u64},
		{`{"huge":18446744073709551616}`, `field "huge" is the number 18446744073709551616, ` + u64},
		{`{"values":{}}`, `field "values" is an object, expected an array`},
		{`{"ints":7}`, `field "ints" is the number 7, expected an array`},
		{`{"ints":[1,"2"]}`, `field "ints.1" is the string "2", ` + i64},
		{`{"ints":[1,2.0]}`, `field "ints.1" is the number 2.0, ` + i64},
		{`{"tree":{"n1":[1,[]]}}`, `field "tree.n1.1" is an array, ` + i32},
		{`{"tree":{"\ud800":[]}}`,
			`field "tree" is a string with an unpaired surrogate, expected a string without unpaired surrogates`},
		{`{"rate":"fast"}`, `field "rate" is the string "fast", expected a number that fits in a float64`},
		{`{"next":1.5}`, `field "next" is the number 1.5, ` + i64},
		{`{"number":"V"}`, `field "number" is the string "V", expected a number`},
	} {
		var got request
		err := Unmarshal([]byte(c.body), &got)
		var field *FieldError
		if !errors.As(err, &field) || err.Error() != c.want {
			t.Errorf("Unmarshal(%s):\n got %v\nwant %s", c.body, err, c.want)
		}
	}
}

func TestRequiredFieldMayNotBeNull(t *testing.T) {
	type add struct {
		Delta int64 `json:"delta" wire:"required"`
		Node  *int  `json:"node" wire:"required"`
	}
	const i64 = "expected an integer that fits in 64 bits, without a fraction or an exponent"
	for body, want := range map[string]string{
		`{"node":1}`:              `field "delta" is missing, ` + i64,
		`{"delta":null,"node":1}`: `field "delta" is null, ` + i64,
		`{"delta":1,"node":null}`: `field "node" is null, ` + i64,
		`{"delta":1}`:             `field "node" is missing, ` + i64,
	} {
		if err := Unmarshal([]byte(body), new(add)); err == nil || err.Error() != want {
			t.Errorf("Unmarshal(%s):\n got %v\nwant %s", body, err, want)
		}
	}

	var got add
	if err := Unmarshal([]byte(`{"delta":0,"node":0}`), &got); err != nil {
		t.Errorf("got %v for zeros, want no error", err)
	}
}

func TestRequiredWorksInEveryStruct(t *testing.T) {
	type delta struct {
		Delta int `wire:"required"`
	}
	type embeds struct {
		withHeader
		delta
	}
	type quotes struct {
		Delta int  `wire:"required"`
		Live  bool `json:"live,string"`
	}

	for _, into := range []any{new(delta), new(embeds), new(quotes)} {
		err := Unmarshal([]byte(`{"type":"add","delta":5}`), into)
		if got := reflect.ValueOf(into).Elem().FieldByName("Delta").Int(); err != nil || got != 5 {
			t.Errorf("%T: got %d, %v, want 5", into, got, err)
		}

		for body, want := range map[string]string{
			`{"type":"add"}`: `field "Delta" is missing`,
			`{"DELTA":null}`: `field "Delta" is null`,
			`null`:           `the value is null`,
		} {
			if err := Unmarshal([]byte(body), into); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%T: %s: got %v, want an error that begins with %s", into, body, err, want)
			}
		}
	}
}

func TestKeysInDifferentCasesAreEqualKeys(t *testing.T) {
	type fields struct {
		N int
		M map[string]int
	}
	const members = `"N":1,"M":{"a":1},"n":null,"m":{"b":2}`
	var got struct {
		fields
		Nested fields
	}
	want := fields{M: map[string]int{"b": 2}}

	if err := Unmarshal([]byte(`{`+members+`,"nested":{`+members+`}}`), &got); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got.fields, want) || !reflect.DeepEqual(got.Nested, want) {
		t.Errorf("got %+v, want %+v twice", got, want)
	}
}

func TestHeaderIsKeptApartFromFieldsInAnotherCase(t *testing.T) {
	type plain struct{ Type, Msg_ID int }
	type embeds struct{ plain }
	type header struct {
		Type string `json:"type"`
	}

	for _, body := range []string{
		`{"type":"vote","msg_id":1,"Type":2,"Msg_ID":3}`,
		`{"Msg_ID":3,"Type":2,"type":"vote","msg_id":1}`,
	} {
		for _, want := range []any{plain{2, 3}, embeds{plain{2, 3}}, header{"vote"}} {
			got := reflect.New(reflect.TypeOf(want))
			if err := Unmarshal([]byte(body), got.Interface()); err != nil || got.Elem().Interface() != want {
				t.Errorf("%s: got %+v, %v, want %+v", body, got.Elem(), err, want)
			}
		}
	}

	var untagged struct{ Type string }
	if err := Unmarshal([]byte(`{"type":"vote"}`), &untagged); err != nil || untagged.Type != "vote" {
		t.Errorf("got %q, %v, want the type of the message", untagged.Type, err)
	}
}

// flawed has a field that only the lenient attempt of the library decodes.
type flawed[T any] struct {
	//lint:ignore SA5008 The misspelt option is the flaw.
	Slip int `json:"slip,omitEmpty"`
	V    T   `json:"v"`
}

// errorsFor returns the errors for a value in the field "v", without and with a flaw in the struct.
func errorsFor[T any](value string) []error {
	body := []byte(` {"slip":1, "v": ` + value + `}`)
	type sound struct {
		V T `json:"v"`
	}
	return []error{Unmarshal(body, new(sound)), Unmarshal(body, new(flawed[T]))}
}

func TestErrorGivesTheTrueReason(t *testing.T) {
	const i64 = "an integer that fits in 64 bits, without a fraction or an exponent"
	const option = `, because the field's tag has the option "string"`

	type numbers = map[string]stdjson.Number
	type byTime = map[time.Time]int
	type rates = map[string]float64

	for want, errs := range map[string][]error{
		`"v" is an array of 3 elements, expected an array of 2 elements`:         errorsFor[[2]int](`[1,2,3]`),
		`"v.1" is an array of 1 element, expected an array of 2 elements`:        errorsFor[[][2]any](`[[1,2],[3 ]]`),
		`"v" is an array of 0 elements, expected 2 bytes in base64 or in`:        errorsFor[[2]byte](`[]`),
		`"v" is the string "AQID", expected 2 bytes in base64 or in`:             errorsFor[[2]byte](`"AQID"`),
		`"v" is the string "!", expected bytes in base64 or in an array (i`:      errorsFor[[]byte](`"!"`),
		`"v.0" is the string "1s", expected ` + i64:                              errorsFor[[]time.Duration](`["1s"]`),
		`"v" is the number 1e39, expected a number that fits in a float32`:       errorsFor[float32](`1e39`),
		`"v" is the number 1e999, expected a number that fits in a float64`:      errorsFor[float64](`1e999`),
		`"v.a" is true, expected a number`:                                       errorsFor[numbers](`{"a":true}`),
		`"v" is an object with the key "a", expected each key to be ` + i64:      errorsFor[map[int]int](`{"a":2}`),
		`"v.n" is the number 5, expected a string that contains ` + i64 + option: errorsFor[quoted](`{"n":5}`),
		`"v.n" is the string "a", expected a string that contains ` + i64:        errorsFor[quoted](`{"n":"a"}`),
		`"v.a/~b" is true, expected a number`:                                    errorsFor[rates](`{"a/~b":true}`),
		`"v" is an object with the key "a", expected each key to be a value for`: errorsFor[byTime](`{"a":2}`),
		`"v.0" is the string "noon", expected a value for time.Time (parsing`:    errorsFor[[]time.Time](`["noon"]`),
		`"v.0" is an array, expected a value for wire.itself (JSON value must`:   errorsFor[[]itself](`[[1]]`),
		`"v.1" is a string with an unpaired surrogate`:                           errorsFor[[]string](`["","\ud800"]`),
	} {
		for i, err := range errs {
			if err == nil || !strings.HasPrefix(err.Error(), "field "+want) {
				t.Errorf("struct %d:\n got %v\nwant field %s", i, err, want)
			}
		}
	}
}

func TestInvalidBodyIsASyntaxError(t *testing.T) {
	for _, body := range []string{
		``, `{`, `{"value":1`, `{"value":01}`, `{"value":1} x`, `{"unknown":"` + "\xff" + `"}`, `[1,]`, `{"name":5,}`,
	} {
		var syntax *SyntaxError
		if err := Unmarshal([]byte(body), new(request)); !errors.As(err, &syntax) {
			t.Errorf("Unmarshal(%s) = %v, want a *SyntaxError", body, err)
		}
	}
}

// embedding, itself and quoted are types that only the library decodes.
type (
	inner     struct{ A int }
	embedding struct {
		inner
		B int `json:"b"`
	}
	itself string
	quoted struct {
		N int64 `json:"n,string"`
	}
)

func (s *itself) UnmarshalText(text []byte) error {
	*s = itself("text " + string(text))
	return nil
}

func TestOtherTypesAreDecodedByTheLibrary(t *testing.T) {
	for _, c := range []struct {
		body       string
		into, want any
	}{
		{`{"A":1,"b":2}`, new(embedding), embedding{inner{1}, 2}},
		{`{"n":"9007199254740993"}`, new(quoted), quoted{9007199254740993}},
		{`"a"`, new(itself), itself("text a")},
		{`{"S":"a"}`, new(struct{ S itself }), struct{ S itself }{"text a"}},
		{`[1, {"a":2}]`, new([]Raw), []Raw{Raw("1"), Raw(`{"a":2}`)}},
		{` {"a": 1} `, new(Raw), Raw(`{"a": 1}`)},
		{`{"a":9007199254740993}`, new(map[string]int64), map[string]int64{"a": 9007199254740993}},
		{`-5`, new(int), -5},
	} {
		if err := Unmarshal([]byte(c.body), c.into); err != nil {
			t.Errorf("Unmarshal(%s) = %v, want no error", c.body, err)
		}
		if got := reflect.ValueOf(c.into).Elem().Interface(); !reflect.DeepEqual(got, c.want) {
			t.Errorf("Unmarshal(%s) = %v, want %v", c.body, got, c.want)
		}
	}

	err := Unmarshal([]byte(`"a"`), new(int))
	want := `the value is the string "a", expected an integer`
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want an error that begins with %s", err, want)
	}

	var when struct{ At time.Time }
	err = Unmarshal([]byte(`{"At":"noon"}`), &when)
	want = `field "At" is the string "noon", expected a value for time.Time (parsing time`
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want an error that begins with %s", err, want)
	}
}

func TestInvalidShapeIsRejected(t *testing.T) {
	type typo struct {
		A int `wire:"requird"`
	}
	type never struct {
		A int `json:"-" wire:"required"`
	}
	type private struct {
		a int `wire:"required"`
	}
	type whole struct {
		inner `wire:"required"`
	}
	_ = private{}.a

	for _, c := range []struct {
		into any
		want string
	}{
		{new(typo), `field A of wire.typo has the tag wire:"requird", expected wire:"required" or none`},
		{new(never), `field A of wire.never is required but never decoded, expected an exported field with a name`},
		{new(private), `field a of wire.private is required but never decoded, expected an exported field with a name`},
		{new(whole), `field inner of wire.whole is required but never decoded, expected an exported field with a name`},
		{typo{}, `a body must be decoded into a pointer, not into wire.typo`},
		{(*typo)(nil), `a body cannot be decoded into a nil pointer`},
		{nil, `a body must be decoded into a pointer, not into <nil>`},
	} {
		if err := Unmarshal([]byte(`{}`), c.into); err == nil || err.Error() != c.want {
			t.Errorf("\n got %v\nwant %s", err, c.want)
		}
	}

	if _, err := ShapeOf[typo](); err == nil {
		t.Error("ShapeOf accepted a tag with a typo, want an error")
	}
}

func ExampleShape() {
	type broadcast struct {
		Message Raw `json:"message" wire:"required"`
	}
	shape, err := ShapeOf[broadcast]() // once, where the route is declared
	if err != nil {
		panic(err)
	}

	var request broadcast
	err = shape.Unmarshal([]byte(`{"type":"broadcast","msg_id":1,"message":{"any": [1]}}`), &request)
	fmt.Println(err, string(request.Message))

	err = shape.Unmarshal([]byte(`{"type":"broadcast","msg_id":2}`), &request)
	fmt.Println(err)
	// Output:
	// <nil> {"any": [1]}
	// field "message" is missing, expected a JSON value
}

func TestMapOfIntegersIsDecodedAsByTheLibrary(t *testing.T) {
	type byLibrary map[string]int64
	for _, value := range []string{
		`{}`, `{ "a" : 1 , "b:":-2 }`, `{"a":1,"a":2}`, `{"\u00e9\n":-0}`,
		`{"a":9223372036854775807}`, `{"a":9223372036854775808}`,
		`{"a":null}`, `{"a":1.0}`, `{"a":1e2}`, `{"a":"1"}`, `{"a":{}}`, `{"\ud800":1}`, `[]`, `[1]`, `7`, `null`,
	} {
		var got struct{ M map[string]int64 }
		var want struct{ M byLibrary }
		body := []byte(`{"M":` + value + `}`)
		gotErr := Unmarshal(body, &got)
		wantErr := Unmarshal(body, &want)
		if fmt.Sprint(gotErr) != fmt.Sprint(wantErr) || !reflect.DeepEqual(byLibrary(got.M), want.M) {
			t.Errorf("%s: got %v and %v, want %v and %v", value, got.M, gotErr, want.M, wantErr)
		}
	}
}
