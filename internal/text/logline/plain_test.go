package logline

import (
	"strings"
	"testing"
)

func TestFilterDropsOnlyLinesThatRepeatAMessage(t *testing.T) {
	const transcript = `- 2026/01/01 00:00:00 Received {c1 n0 {"type":"read","msg_id":1}}
- kafka: node.go:225: Sent {"src":"n0","dest":"c1","body":{"type":"read_ok"}}
- time=2026-01-01T00:00:00Z level=INFO msg="Received {c1 n0 {\"type\":\"read\"}}"
- Received {:id=>1, :src=>"c1", :dest=>"n0", :body=>{:type=>"read"}}
- Got {"src":"c1","dest":"n0","body":{"type":"read"}}
- Sending {
-   dest: 'c1',
-   body: { type: 'read_ok' }
- }
+   an indented line
+ Received 3 values
+ Received {1 2}
+ a duplicate! Received {c1 n0 {"type":"read"}}
+ Sent {"dest":"n1","body":{"type":"read"}} for the third time
+ No handler for {"dest":"n1","body":{"type":"read"}}`
	var filter PlainFilter
	for line := range strings.SplitSeq(transcript, "\n") {
		if kept := filter.Keeps([]byte(line[2:])); kept != (line[0] == '+') {
			t.Errorf("Keeps(%s) = %v", line[2:], kept)
		}
	}
}
