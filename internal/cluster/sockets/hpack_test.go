package sockets

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"
)

// These are the examples from RFC 7541, C.3 to C.6: sequences of requests and
// responses on one connection, with and without Huffman coding. Header names
// that the decoder does not need are omitted.
func TestHeadersAreDecodedAsInTheirRFC(t *testing.T) {
	requests := "[:method GET :path /] [:method GET :path / cache] [:method GET :path /index.html custom-key custom-value]"
	for _, c := range []struct{ blocks, want string }{
		{"828684410f7777772e6578616d706c652e636f6d 828684be58086e6f2d6361636865 828785bf400a637573746f6d2d6b65790c637573746f6d2d76616c7565", requests},
		{"828684418cf1e3c2e5f23a6ba0ab90f4ff 828684be5886a8eb10649cbf 828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf", requests},
		{"488264025885aec3771a4b6196d07abe941054d444a8200595040b8166e082a62d1bff6e919d29ad171863c78f0b97c8e9ae82ae43d3 " +
			"4883640effc1c0bf", "[:status 302] [:status 307]"},
	} {
		h := newHeaders()
		var description []string
		for text := range strings.FieldsSeq(c.blocks) {
			block, err := hex.DecodeString(text)
			if err != nil {
				t.Fatal(err)
			}
			var fields []string
			h.decode(block, func(name, value string) {
				if name != "" {
					fields = append(fields, name, value)
				} else if value == "no-cache" {
					fields = append(fields, "cache")
				}
			})
			description = append(description, fmt.Sprint(fields))
			for cut := range block { // A truncated block must not cause a panic.
				newHeaders().decode(block[:cut], func(string, string) {})
			}
		}
		if got := strings.Join(description, " "); got != c.want {
			t.Errorf("%s\nwant %s", got, c.want)
		}
	}
}
