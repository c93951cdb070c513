package cluster

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/cluster/network"
	"eddy/workload"
)

func TestOnlyANodeWithoutEddysRuntimeIsAdvisedToFlush(t *testing.T) {
	const ownLine = `{"level":"error","event":"loading"}`
	const runtimeLine = `{"level":"error","event":"the service has not returned","runtime":true}`
	for _, c := range []struct {
		stderr     []string
		wantAdvice bool
	}{
		{nil, true},
		{[]string{"loading", ownLine}, true},
		{[]string{runtimeLine, "still alive"}, false},
	} {
		r := NewReview(Config{Names: []string{"n0"}}, 0)
		r.LastStderr = func(string) []string { return c.stderr }
		r.Sent(&network.Message{Src: "c0", Dest: "n0", Body: []byte(`{"type":"init","msg_id":1}`)})
		r.SetupTimedOut()
		stored, _ := r.Cluster.Setup.Err()

		n := r.Cluster.ByID["n0"]
		n.output.printed = false // Only a live run knows that the node has printed nothing.
		live := r.Cluster.Setup.checkSetup("init", n, workload.Reply{}, false, workload.InitReply, "10s")

		for _, err := range []error{stored, live} {
			text := fmt.Sprint(err)
			if !strings.Contains(text, "did not reply to init") {
				t.Errorf("with the lines %q, the error is %q, want a missing reply", c.stderr, text)
			}
			if got := strings.Contains(text, "flush stdout"); got != c.wantAdvice {
				t.Errorf("with the lines %q, the error is %q; want advice to flush: %v", c.stderr, text, c.wantAdvice)
			}
		}
	}
}
