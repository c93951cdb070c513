package diagnosis

import (
	"strconv"
	"testing"
	"time"

	"eddy/workload/history"
)

func TestRoundingIsNotBlamedForIDsThatAreFarApartInTime(t *testing.T) {
	var h history.History
	for i := range roundedIDsMin {
		id := strconv.FormatFloat(float64(int64(1)<<60+int64(i)<<20), 'f', -1, 64)
		h = append(h, history.Op{Type: history.OK, F: "generate", Value: []byte(id)})
	}
	for apart, want := range map[time.Duration]bool{time.Millisecond: true, 8 * time.Second: false} {
		if text := roundedIDs(h, string(h[0].Value), apart); (text != "") != want {
			t.Errorf("%v apart: %q", apart, text)
		}
	}
}
