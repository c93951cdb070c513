package tracemark

import "testing"

func TestOnlyTheSendersMarkAtTheTopLevelIsRemoved(t *testing.T) {
	for _, c := range []struct{ body, want string }{
		{`{"type":"a","eddy":"n1/17@93"}`, `{"type":"a"}`},
		{`{"eddy":"n1.k2f9/17@93","type":"a"}`, `{"type":"a"}`},
		{`{"a":[1],"eddy":"n1\/17@93","type":"a"}`, `{"a":[1],"type":"a"}`},
		{`{ "type": "a" , "eddy" : "n1/17@93" }`, `{ "type": "a" }`},
		{`{"eddy":"n1/17@93","a":{"b":1,"eddy":"n1/1@2"}}`, `{"a":{"b":1,"eddy":"n1/1@2"}}`},
		{`{"eddy":"mine","eddy":"n1/17@93"}`, `{"eddy":"mine"}`}, // Earlier releases write this.
		{`{"eddy":"n1/17@93"}`, `{}`},
		{body: `{"type":"a","eddy":"me@example.org"}`},
		{body: `{"type":"@","eddy":7}`},
		{body: `{"type":"a","eddy":"n10/17@93"}`},
		{body: `{"type":"a","b":{"c":1,"eddy":"n1/17@93"}}`},
		{body: `{"type":"a",",\"eddy":"n1/17@93"}`},
		{body: `{"type":"a","eddy":"n1/17@`},
		{body: `@"}`},
	} {
		got := ""
		if mark, found := From("n1", []byte(c.body)); found {
			got = string(mark.Cut([]byte(c.body)))
			if size := Size([]byte(c.body)); mark.Number != 17 || mark.Clock != 93 || size != len(got) {
				t.Errorf("%s has the mark %+v and the size %d", c.body, mark, size)
			}
		}
		if got != c.want {
			t.Errorf("%s without its mark is %q, want %q", c.body, got, c.want)
		}
	}
}
