package history

import (
	"fmt"
	"strings"
	"testing"
)

func TestKafkaOperationsAfterMaelstromsRecoveryAreFinal(t *testing.T) {
	for operations, want := range map[string]int{
		"0 send, 1 crash, 2 poll, 13 crash, 14 assign, 15 poll": 3,
		"0 send, 1 crash, 2 poll":                               0,
		"0 send, 20 crash, 21 poll, 22 send":                    0, // a low rate
		"0 send, 20 poll":                                       0,
	} {
		var text strings.Builder
		for process, op := range strings.Split(operations, ", ") {
			second, f, _ := strings.Cut(op, " ")
			for _, typ := range []string{"invoke", "ok"} {
				fmt.Fprintf(&text, "{:time %s000000001, :type :%s, :process %d, :f :%s, :value nil}\n", second, typ, process, f)
			}
		}
		h, err := Read(strings.NewReader(strings.ReplaceAll(text.String(), ":time 0000000001", ":time 1")), "history.edn")
		final := 0
		for _, op := range h {
			if op.Final {
				final++
			}
		}
		if err != nil || final != 2*want {
			t.Errorf("%s: %d entries are final, want %d (%v)", operations, final, 2*want, err)
		}
	}
}
