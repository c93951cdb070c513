package slowest

import (
	"strings"
	"testing"
	"time"

	"eddy/internal/traceview/critical"
)

func TestLargestPartAgreesWithTheTable(t *testing.T) {
	const ms = time.Millisecond
	request := &Request{
		ID: "c1/1", Latency: 12 * ms,
		Parts: map[critical.Part]time.Duration{critical.Pipe: 7 * ms, critical.Handler: 5 * ms},
		Path: []critical.Segment{
			{Part: critical.Pipe, Where: "n1 stdin", Took: 3 * ms},
			{Part: critical.Handler, Where: "n1 store", Took: 5 * ms},
			{Part: critical.Pipe, Where: "n1 stdout", Took: 4 * ms},
		},
	}
	var text strings.Builder
	err := (&Report{Answered: 1, Requests: []*Request{request}}).WriteText(&text)
	if want := "the largest part is pipe, 7 ms, of which 4 ms: n1 stdout"; err != nil || !strings.Contains(text.String(), want) {
		t.Errorf("%q is missing (%v):\n%s", want, err, &text)
	}
	if !strings.HasPrefix(text.String(), "The slowest of 1 request\n") {
		t.Errorf("the title is wrong:\n%s", &text)
	}
}
