package replicated

import (
	"encoding/json"
	"fmt"
	"testing"

	"eddy/actor/node/wire"
	"eddy/kafka/internal/exchange"
)

func TestItemEncodingRoundTrips(t *testing.T) {
	for _, s := range []item{
		{Type: itemEntry, Key: "a\"b\n<é>,\"v\":", Offset: 1 << 60, Value: wire.Raw(`{ "x": [1, "  "] }`)},
		{Type: exchange.ItemAppend, ID: 7, Key: "", Value: wire.Raw(`null`), By: "n1-ff", Seq: 3},
		{Type: itemPromise, Offset: 5},
	} {
		data := s.Encode()
		if !json.Valid(data) {
			t.Fatalf("got the encoding %s, want valid JSON", data)
		}
		got, err := exchange.DecodeItem(data)
		if err != nil {
			t.Fatalf("cannot decode %s: %v", data, err)
		}

		want := got
		want.Value = nil
		head, err := decodeItemHeader(data)
		if err != nil {
			t.Errorf("cannot decode the header of %s: %v", data, err)
		}
		if fmt.Sprint(head) != fmt.Sprint(want) {
			t.Errorf("decodeItemHeader(%s) = %v, want %v", data, head, want)
		}

		got.Value = wire.Compact(got.Value)
		s.Value = wire.Compact(s.Value)
		if fmt.Sprint(got) != fmt.Sprint(s) {
			t.Errorf("%s was decoded as %v, want %v", data, got, s)
		}
	}
}
