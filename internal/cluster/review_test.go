package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

func TestReviewCreditsForwardedRequestsToTheirFirstReceiver(t *testing.T) {
	for _, replier := range []string{"n0", "lin-kv"} {
		for _, recovers := range []bool{true, false} {
			r := NewReview(Config{Names: []string{"n0", "n1"}, Timeout: time.Second}, 1)
			for id := 1; id <= 6; id++ {
				request := fmt.Appendf(nil, `{"type":"read","key":1,"msg_id":%d}`, id)
				r.Sent(&network.Message{Src: "c4", Dest: "n1", Body: request})
				r.Sent(&network.Message{Src: "c4", Dest: replier, Body: request})
				if recovers && id > 4 {
					r.Sent(&network.Message{Src: replier, Dest: "c4", Body: fmt.Appendf(nil, `{"type":"read_ok","in_reply_to":%d}`, id)})
				}
				r.Advance(time.Duration(id) * time.Second)
			}
			c := r.Cluster
			if silent := c.AddSilences(false); silent[c.ByID["n0"]] || silent[c.ByID["n1"]] == recovers {
				t.Errorf("%s, recovers %v: %+v", replier, recovers, c.Findings.Problems(false))
			}
		}
	}
}

func TestReviewWarnsOfAMessageWithoutAType(t *testing.T) {
	r := NewReview(Config{Names: []string{"n0", "n1"}}, 1)
	r.Sent(&network.Message{Src: "n0", Dest: "n1", Body: []byte(`{"part":1}`)})
	if got := fmt.Sprint(r.Cluster.Findings.Warnings()); !strings.Contains(got, `without a type: {"part":1}`) {
		t.Errorf("got %q, want a warning that quotes the message without a type", got)
	}
}
