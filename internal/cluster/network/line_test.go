package network

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"eddy/internal/base/jsontext"
)

func TestLineOfAMessageParsesBack(t *testing.T) {
	for _, m := range []Message{
		{ID: 1, Src: "n0", Dest: "c1", Body: []byte(`{"type":"read_ok","messages":[1,"a\"}",{"x":null}]}`)},
		{ID: 2, Src: `we"ird`, Dest: "ümlaut\n", Body: []byte(`{}`)},
	} {
		line := Line(&m)
		if line[len(line)-1] != '\n' || !json.Valid(line) || strings.Count(string(line), "\n") != 1 {
			t.Fatalf("line %q", line)
		}
		p, err := ParseLine(line[:len(line)-1])
		if err != nil || p.Src != m.Src || p.Dest != m.Dest || string(p.Body) != string(m.Body) {
			t.Errorf("%q parses as %+v, %v", line, p, err)
		}
	}
}

func TestLineMayBeWrittenInOtherWays(t *testing.T) {
	p, err := ParseLine([]byte("\t{ \"body\" : { \"a\" : [ ] } , \"\\u0073rc\":\"n\\u0030\", \"id\": -7 ,\"dest\" : \"n1\" } \r"))
	if err != nil || p.Src != "n0" || p.Dest != "n1" || string(p.Body) != `{ "a" : [ ] }` {
		t.Errorf("got %+v, %v, want a message from n0 to n1 with its body unchanged", p, err)
	}
}

// Maelstrom reads JSON with cheshire, which accepts these lines.
func TestLinesThatMaelstromAcceptsAreParsed(t *testing.T) {
	for line, want := range map[string]string{
		"{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{\"text\":\"a\tb\"}}": `{"text":"a\u0009b"}`,
		`{"src":"n0","dest":"n1","body":{"a":1}} {"src":"n0"}`:          `{"a":1}`,
		`{"src":"n0","dest":"n1","body":{"a":1}}, debug`:                `{"a":1}`,
	} {
		if p, err := ParseLine([]byte(line)); err != nil || string(p.Body) != want || p.Tolerated == "" {
			t.Errorf("%q: got %+v, %v, want the body %s and a note on what was tolerated", line, p, err, want)
		}
	}
	for _, line := range []string{`{"src":"n0","dest":"n1","body":{"a":01}}`, `{"src":"n0","dest":"n1","body":{}`, "hello {}"} {
		if p, err := ParseLine([]byte(line)); err == nil {
			t.Errorf("%q parses as %+v", line, p)
		}
	}
}

func TestOfARepeatedFieldTheLastCounts(t *testing.T) {
	p, err := ParseLine([]byte(`{"src":"x","src":"n0","dest":"n1","body":{}}`))
	if err != nil || p.Src != "n0" {
		t.Errorf("got %+v, %v, want the source n0", p, err)
	}
}

// For any valid object, the fields must match the ones that encoding/json
// finds.
func FuzzFieldsAgreeWithTheStandardLibrary(f *testing.F) {
	for _, seed := range []string{
		`{}`, `{"a":1}`, ` { "a" : [1,{"b":"]"}] , "c\"d" : "}\\" } `, `[1]`, `1`, `{"a":-1.5e3,"b":null}`, `{"\u00e4":"\ud800"}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if !json.Valid(text) {
			if p, err := ParseLine(text); err == nil && (p.Tolerated == "" || !json.Valid(p.Body)) {
				t.Fatalf("%q is no JSON and parses as %+v", text, p)
			}
			return
		}
		var want map[string]json.RawMessage
		isObject := json.Unmarshal(text, &want) == nil && want != nil
		got := map[string]json.RawMessage{}
		if jsontext.EachField(text, func(name string, value []byte) { got[name] = value }) != isObject {
			t.Fatalf("%q: object %v", text, isObject)
		}
		for name, value := range want {
			if string(got[name]) != string(value) {
				t.Fatalf("%q: field %q is %q, want %q", text, name, got[name], value)
			}
		}
		if len(got) != len(want) {
			t.Fatalf("%q: %d fields, want %d", text, len(got), len(want))
		}
	})
}

func FuzzFastPathAgreesWithTheGeneralParser(f *testing.F) {
	for _, line := range []string{
		`{"src":"n1","dest":"c1","body":{"type":"read_ok","messages":[1,{}]}}`, `{"src":"","dest":"","body":{}}`,
		`{"src":"n1","dest":"c1","body":{},"body":{"a":1}}`, `{"src":"n1","dest":"c1","body":{}}{"a":{}}`,
		`{"src":"n\u0031","dest":"c1","body":{}}`, `{"src":"n1","dest":"c1","body":{"a":{}}`, `{"src":"n1","dest":"c1","body":{} }`,
		`{"src":"n1","body":{}}`, `","dest":"c1","body":{}}`, `{"src":"n1","dest":"c1","body":{"a":01}}`,
	} {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		got, gotErr := ParseLine(line)
		want, wantErr := parseAny(line)
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotErr, wantErr) {
			t.Errorf("got %q and %v, want %q and %v", got, gotErr, want, wantErr)
		}
	})
}

func TestLinesEndAsInMaelstromWhereverOutputIsCut(t *testing.T) {
	long := strings.Repeat("x", 5000)
	text := "a\nb\r\nc\rd\n\r" + long + "\r\r\ne"
	want := []string{"a", "b", "c", "d", "", long, ""}
	for cut := range len(text) {
		o := Output{LineMax: len(long)}
		var got []string
		for _, part := range []string{text[:cut], "", text[cut:]} {
			if o.Each([]byte(part), func(line []byte) { got = append(got, string(line)) }) {
				t.Fatalf("cut at %d: a line is too long", cut)
			}
		}
		if !slices.Equal(got, want) || string(o.Rest) != "e" {
			t.Fatalf("cut at %d: lines %.10q, rest %.10q", cut, got, o.Rest)
		}
	}
}
