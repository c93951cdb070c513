package cluster

import (
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

// stoppedClock always gives the same time.
type stoppedClock struct{ network.Clock }

func (stoppedClock) Now() time.Duration { return time.Minute }

func TestFirstUnansweredRequestIsTheFirstSentWhateverTheOrderOfTimeouts(t *testing.T) {
	silence := &SilenceDetector{clock: stoppedClock{}, Timeout: time.Second}
	u, n := unansweredRequests{silence: silence}, &Node{State: NodeUp}
	for _, r := range []struct {
		number int
		typ    string
	}{{2, "send"}, {1, "poll"}, {3, "commit_offsets"}} {
		u.TimedOut(n, &Client{id: r.typ, number: r.number}, r.typ)
		silence.TimedOut(n)
	}
	if n.unanswered.firstType != "poll" {
		t.Errorf("the first request is of type %s", n.unanswered.firstType)
	}
}
