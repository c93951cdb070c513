package storm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

func TestLoopsThatTakeTurnsAreStoppedOnlyIfTheirRetriesAreFutile(t *testing.T) {
	const loops = repeatsMin / 20 // No loop reaches copiesMin.
	for name, c := range map[string]struct {
		dest, typ      string
		succeeds       func(round, loop int) bool
		fault, stopped bool
	}{
		"peer rejects all":  {dest: "n1", typ: "copy", stopped: true},
		"peer rejects most": {dest: "n1", typ: "copy", succeeds: func(_, loop int) bool { return loop == 0 }, stopped: true},
		"store rejects all": {dest: "lin-kv", typ: "cas", stopped: true},
		"contended lock":    {dest: "n1", typ: "lock", succeeds: func(round, loop int) bool { return loop == round }},
		"contended key":     {dest: "lin-kv", typ: "cas", succeeds: func(_, loop int) bool { return loop == 0 }},
		"missing keys":      {dest: "lin-kv", typ: "read"},
		"fault":             {dest: "n1", typ: "copy", fault: true},
	} {
		d := detector(2, 1, time.Minute)
		d.config.Calm = func(time.Duration) bool { return !c.fault }
		var s *Storm
		for i := 0; i < 24*loops && s == nil; i++ {
			request := fmt.Appendf(nil, `{"type":%q,"to":%d,"msg_id":%d}`, c.typ, i%loops, i)
			reply := fmt.Appendf(nil, `{"type":"error","code":22,"in_reply_to":%d}`, i)
			if c.succeeds != nil && c.succeeds(i/loops, i%loops) {
				reply = fmt.Appendf(nil, `{"type":"%s_ok","in_reply_to":%d}`, c.typ, i)
			}
			s = d.Sent(0, &network.Message{Src: "n0", Dest: c.dest, Body: request})
			d.Sent(0, &network.Message{Src: c.dest, Dest: "n0", Body: reply})
		}
		if (s != nil) != c.stopped {
			t.Errorf("%s: the storm is %+v", name, s)
		} else if s != nil && (!strings.Contains(s.Example, c.typ) || !strings.Contains(s.Text, "rejected with error 22")) {
			t.Errorf("%s: the request or its error is missing from %+v", name, s)
		}
	}
}

func TestRejectedRequestIsQuotedDespiteAFaultAndManyOperations(t *testing.T) {
	for _, loops := range []int{500, 5000} { // The run is stopped for its repetitions, or at the bound.
		s := stormOf(t, func(d *Detector, i int) []string {
			d.config.Calm = func(time.Duration) bool { return false }
			if i%400 == 0 {
				d.Operation()
			}
			return []string{fmt.Sprintf(`n0 n1 {"type":"copy","value":%d,"msg_id":1}`, i%loops),
				`n1 n0 {"type":"error","code":13,"in_reply_to":1}`}
		})
		if !strings.Contains(s.Example, "copy") {
			t.Errorf("%d loops: %+v", loops, s)
		}
	}
}
