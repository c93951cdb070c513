package workload

import "testing"

func TestBuildingARequestAgainLeavesTheFirstUnchanged(t *testing.T) {
	step := Ask(append(make([]byte, 0, 64), `{"type":"read"`...))
	first := step.Request(2)
	second := step.Request(0)
	if string(first) != `{"type":"read","msg_id":2}` || string(second) != `{"type":"read","msg_id":0}` {
		t.Errorf("the requests are %s and %s, want the IDs 2 and 0", first, second)
	}
}
