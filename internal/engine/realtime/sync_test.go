package realtime

import (
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// The node chooses its own field names, so the trace has to find the value in its messages.
func TestValueIsFollowedThroughMessagesOfAnyFormat(t *testing.T) {
	t.Parallel()
	o := quick("gossips-lists")
	o.Recovery = recovery
	out := measure(t, o)
	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	story, err := timeline.Follow(model.Of(run), "0")
	if err != nil {
		t.Fatal(err)
	}
	if story.Nodes != 3 || story.Has != 3 || len(story.Missing) != 0 {
		t.Errorf("value 0 is on %d of %d nodes, missing: %+v", story.Has, story.Nodes, story.Missing)
	}
}
