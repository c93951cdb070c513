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
		t.every = time.Millisecond
		t.sent = make([]int, spansMax)
		t.depth = make([]int, spansMax)
	}

	at = max(0, at)
	for at >= spansMax*t.every {
		t.double()
	}

	t.sent[at/t.every] += sent
	t.depth[at/t.every] = max(t.depth[at/t.every], depth)
}

// double doubles the length of the spans, by merging them in pairs.
func (t *traffic) double() {
	const half = spansMax / 2
	for i := range half {
		t.sent[i] = t.sent[2*i] + t.sent[2*i+1]
		t.depth[i] = max(t.depth[2*i], t.depth[2*i+1])
	}

	clear(t.sent[half:])
	clear(t.depth[half:])
	t.every *= 2
}

func (t *traffic) packed() packedTraffic {
	out := packedTraffic{Every: max(1, us(t.every))}
	for i := range t.sent {
		if t.sent[i]+t.depth[i] > 0 { // Omit the empty spans at the end.
			out.Sent = t.sent[:i+1]
			out.Depth = t.depth[:i+1]
		}
	}
	return out
}
