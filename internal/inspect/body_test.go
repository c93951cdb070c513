package inspect

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestBodiesAreValidJSONWithinTheLimit(t *testing.T) {
	type item struct{ Key, Value string }
	type batch struct {
		Items  []item
		Secret string `eddy:"-"`
	}
	var bodies Bodies
	if got := bodies.Append([]byte("x"), struct{ f func() }{}, 100); string(got) != "x" {
		t.Errorf("a message without visible fields gives %s", got)
	}
	if got := bodies.Append(nil, batch{Items: []item{{"a", "b"}}, Secret: "s"}, 100); string(got) != `{"Items":[{"Key":"a","Value":"b"}]}` {
		t.Errorf("a short message gives %s", got)
	}
	long := batch{Items: make([]item, 1000)}
	for limit := 1; limit < 400; limit++ {
		got := bodies.Append(nil, long, limit)
		if !json.Valid(got) || got[0] == '{' && len(got) > limit {
			t.Fatalf("limit %d: %s", limit, got)
		}
		if limit >= 128 && (got[0] != '{' || !strings.Contains(string(got), " more")) {
			t.Fatalf("limit %d: the list is not shortened: %s", limit, got)
		}
	}
}
