package timeline

import (
	"testing"
)

func TestValueIsFoundInAnyFieldOfAnothersMessage(t *testing.T) {
	for _, c := range []struct {
		body, value string
		position    int
		found       bool
	}{
		{`{"type":"sync","messages":[3,1]}`, "1", 1, true},
		{`{"type":"sync","state":{"n1":{"set":[[7],[1]]}}}`, "1", 1, true},
		{`{"type":"sync","seen":{"1":true}}`, "1", 0, true},
		{`{"type":"sync","who":"a b"}`, `"a b"`, 0, true},
		{`{"type":"sync","msg_id":1,"in_reply_to":1,"messages":[11,"1"]}`, "1", 0, false},
		{`{"type":"1"}`, `"1"`, 0, false},
		{`{"type":"sync","messages":[`, "1", 0, false},
	} {
		position, found := findAnywhere([]byte(c.body), []byte(c.value))
		if position != c.position || found != c.found {
			t.Errorf("%s in %s: place %d, found %v; want %d, %v", c.value, c.body, position, found, c.position, c.found)
		}
	}
}

func TestVersionBesideAKeyIsNotItsValue(t *testing.T) {
	body := []byte(`{"key":9,"value":2,"version":5}`)
	if !hasWrite(body, []byte("9"), []byte("2")) || hasWrite(body, []byte("9"), []byte("5")) {
		t.Errorf("%s has a write of 2 to key 9, and no other", body)
	}
}
