package picture

import "time"

// traffic divides the run into spans of equal length. For each span, it records
// the number of messages between nodes and the maximum mailbox depth.
type traffic struct {
	every time.Duration
	sent  []int
	depth []int
}

// spansMax is the number of spans. Their length doubles whenever the run
// outgrows them.
const spansMax = 4096

type packedTraffic struct {
	Every int64 `json:"every"`
	Sent  []int `json:"sent"`
	Depth []int `json:"depth"`
}

func (t *traffic) add(at time.Duration, sent, depth int) {
	if t.every == 0 {
		t.every, t.sent, t.depth = time.Millisecond, make([]int, spansMax), make([]int, spansMax)
	}
	at = max(0, at)
	for at >= spansMax*t.every {
		for i := range t.sent {
			sent, depth := 0, 0
			if j := 2 * i; j < spansMax {
				sent, depth = t.sent[j]+t.sent[j+1], max(t.depth[j], t.depth[j+1])
			}
			t.sent[i], t.depth[i] = sent, depth
		}
		t.every *= 2
	}
	t.sent[at/t.every] += sent
	t.depth[at/t.every] = max(t.depth[at/t.every], depth)
}

func (t *traffic) packed() packedTraffic {
	out := packedTraffic{Every: max(1, us(t.every))}
	for i := range t.sent {
		if t.sent[i]+t.depth[i] > 0 { // Omit the empty spans at the end.
			out.Sent, out.Depth = t.sent[:i+1], t.depth[:i+1]
		}
	}
	return out
}
