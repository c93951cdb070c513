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
		got, err := exchange.DecodeItem(data)
		if err != nil || !json.Valid(data) {
			t.Fatalf("%s: %v", data, err)
		}
		head, err := decodeItemHeader(data)
		want := got
		want.Value = nil
		if err != nil || fmt.Sprint(head) != fmt.Sprint(want) {
			t.Errorf("decodeItemHeader(%s) = %v, %v", data, head, err)
		}
		got.Value, s.Value = wire.Compact(got.Value), wire.Compact(s.Value)
		if fmt.Sprint(got) != fmt.Sprint(s) {
			t.Errorf("%s was decoded as %v", data, got)
		}
	}
}
