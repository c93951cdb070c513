package jsontext

import (
	"encoding/json"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestShorteningKeepsThePayloadLongest(t *testing.T) {
	numbers := "[" + strings.Repeat("1234567,", 99) + "1234567]"
	for _, c := range []struct {
		value string
		limit int
		want  string
	}{
		{`{"ids":` + numbers + `,"n":5}`, 64, `{"ids":[1234567,1234567,1234567,1234567,"… 96 more"],"n":5}`},
		{`{"ids":` + numbers + `,"values":[1,2]}`, 72, `{"ids":[1234567,1234567,1234567,1234567,"… 96 more"],"values":[1,2]}`},
		{`{"type":"a","at":1234567890123456,"from":1234567890123456,"ack":7,"values":[1,2]}`, 60, `{"type":"a","ack":7,"values":[1,2],"…":"… 2 more"}`},
		{`{"echo":"` + strings.Repeat("ä", 99) + `","msg_id":3}`, 68, `{"echo":"` + strings.Repeat("ä", 21) + `…","msg_id":3}`},
		{`[1234567,1234567,1234567,"… 10 more"]`, 25, `[1234567,"… 12 more"]`},
		{`{"a":1}`, 1, `{"…":"… 1 more"}`},
	} {
		if got := string(AppendShortened(nil, []byte(c.value), c.limit)); got != c.want {
			t.Errorf("%.60s in %d bytes:\n got %s\nwant %s", c.value, c.limit, got, c.want)
		}
	}
}

func drawValue(r *rand.Rand, depth int) any {
	switch kind := r.IntN(5); {
	case depth > 0 && kind < 2:
		object := map[string]any{}
		for i := range r.IntN(10) {
			object[[]string{"type", "values", "k" + strconv.Itoa(i), strings.Repeat("long", i)}[r.IntN(4)]] = drawValue(r, depth-1)
		}
		return object
	case depth > 0 && kind == 2:
		list := make([]any, r.IntN(10))
		for i := range list {
			list[i] = drawValue(r, depth-1)
		}
		return list
	case kind == 3:
		return strings.Repeat("a\"\x01ä😀", r.IntN(20))
	}
	return r.Int64() >> r.IntN(64)
}

func TestShortenedValuesKeepTheirKindAndFit(t *testing.T) {
	const markBytesMax = 22
	r := rand.New(rand.NewPCG(1, 1))
	for i := range 5000 {
		value, _ := json.Marshal(map[string]any{"a": drawValue(r, 3), "msg": drawValue(r, 3)})
		if i%2 == 0 {
			value, _ = json.MarshalIndent([]any{drawValue(r, 3), 1}, "", " ")
		}
		limit := r.IntN(400)
		got := AppendShortened(nil, value, limit)
		if !json.Valid(got) || !utf8.Valid(got) || got[0] != value[0] || len(got) > max(limit, markBytesMax) {
			t.Fatalf("%s in %d bytes gives %d: %s", value, limit, len(got), got)
		}
	}
}
