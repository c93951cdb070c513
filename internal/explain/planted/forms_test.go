//go:build check

package planted

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/explain/claim"
	"eddy/internal/traceview/timeline"
)

// sentOnce returns a broadcast node whose only mistake is that it sends each value to its peers once. fields returns
// the fields of that message, given the value and the number of values that the node has sent before.
func sentOnce(fields func(value, sent int) object) program {
	return func(n *node) func(*message) {
		values, sent := map[int]bool{}, 0
		return func(m *message) {
			switch {
			case m.Type == "broadcast":
				values[m.Message] = true
				for _, peer := range n.peers() {
					body := fields(m.Message, sent)
					body["type"] = fmt.Sprint("copy_", strings.Repeat("i", m.Message)) // The receiver decodes the value from the type.
					n.send(peer, body)
				}
				sent++
				n.reply(m, object{})
			case m.Type == "read":
				n.reply(m, object{"messages": append([]int{}, slices.Sorted(maps.Keys(values))...)})
			case m.Type == "topology":
				n.reply(m, object{})
			default:
				values[strings.Count(m.Type, "i")] = true
			}
		}
	}
}

func TestCounterInAMessageIsNotTakenForTheLostValue(t *testing.T) {
	for name, fields := range map[string]func(value, sent int) object{
		"sequence number":         func(v, sent int) object { return object{"payload": v, "seq": sent} },
		"number of hops":          func(v, _ int) object { return object{"payload": v, "hops": 1, "round": 0} },
		"list and sequence":       func(v, sent int) object { return object{"batch": []int{v}, "seq": sent} },
		"records":                 func(v, sent int) object { return object{"messages": []object{{"v": v, "seq": sent}}} },
		"usual and sequence":      func(v, sent int) object { return object{"message": v, "seq": sent} },
		"keys of an object":       func(v, sent int) object { return object{"set": object{fmt.Sprint(v): true}, "seq": sent} },
		"keys in the usual field": func(v, sent int) object { return object{"messages": object{fmt.Sprint(v): true}} },
	} {
		t.Run(name, func(t *testing.T) {
			for _, both := range (scenario{workload: "broadcast", program: sentOnce(fields), faults: "partition"}).failures(t, 3) {
				for _, e := range both {
					e.expect(t, want{rule: "lost value", mechanism: claim.LostMessage, detail: string(timeline.NotRepeated), facts: `n\d:\d+.*partition`})
					if c := e.Cause; c.MayHaveArrived || !regexp.MustCompile(`^[^:]* `+c.Dest+": "+c.Src).MatchString(e.Text) {
						t.Errorf("want a single loss on the link to the reader: %s", e)
					}
				}
			}
		})
	}
}

func TestValueThatMayHaveArrivedInACollectionIsOnlyCalledMissing(t *testing.T) {
	fields := func(v, _ int) object {
		earlier := object{}
		for i := range v {
			earlier[fmt.Sprint(i)] = true
		}
		return object{"message": v, "earlier": earlier}
	}
	for _, both := range (scenario{workload: "broadcast", program: sentOnce(fields), faults: "partition"}).failures(t, 2) {
		both[0].expect(t, want{rule: "lost value", mechanism: claim.LostMessage, facts: ` \d+ \D+ n\d\D+ [1-9]\d* \D+$`})
		if !both[0].Cause.MayHaveArrived {
			t.Errorf("want a cause that says that the value may have arrived, got: %v", both[0])
		}
	}
}
