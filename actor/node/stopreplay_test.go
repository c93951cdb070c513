package node

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/replay"
)

func TestOrderlyStopReplays(t *testing.T) {
	const pollsUntilIdle = 3
	serving := func(stop chan<- struct{}) Service {
		return func(n *Node) error {
			defer close(stop)
			type poll = Request[None, handover.Status]
			Handle(n, handover.Type, actor.Spawn(n, "a", func(*actor.Context[poll]) actor.Actor[poll] {
				polls := 0
				return actor.Func[poll](func(_ *actor.Context[poll], p poll) {
					polls++
					n.Send("n1", "data", nil)
					p.Reply(handover.Status{Busy: polls < pollsUntilIdle})
				})
			}), func(p poll) poll { return p })
			return nil
		}
	}

	const first = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}
`
	silent, input := io.Pipe()
	defer input.Close()
	stop := make(chan struct{})
	dir := t.TempDir()
	err := Run(serving(stop), Options{
		In: io.MultiReader(strings.NewReader(first), silent), Out: io.Discard, Log: zap.NewNop(), DrainFor: time.Minute,
		Stop: stop, Record: RecordOptions{Dir: dir}, Metrics: time.Millisecond,
		Trace: TraceOptions{Mode: TraceFull, To: func([]byte) {}},
	})
	if err != nil {
		t.Fatal(err)
	}

	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	result := mustReplay(t, replay.Request{File: files[0]}, serving(make(chan struct{})), 1+pollsUntilIdle)
	if !result.Finished {
		t.Errorf("the replay has the result %+v, want it to finish", result)
	}
}

func TestReplayLeavesOutTheErrorsOfAnExit(t *testing.T) {
	losing := func(n *Node) error {
		type request = Request[None, None]
		Handle(n, "lose", actor.Spawn(n, "a", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(*actor.Context[request], request) {})
		}), func(r request) request { return r })
		return nil
	}

	const input = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
{"src":"c1","dest":"n0","body":{"type":"lose","msg_id":2}}
`
	var out strings.Builder
	dir := t.TempDir()
	err := Run(losing, Options{
		In: strings.NewReader(input), Out: &out, Log: zap.NewNop(),
		Record: RecordOptions{Dir: dir}, Trace: TraceOptions{Mode: TraceFull, To: func([]byte) {}},
	})
	if err != nil {
		t.Fatalf("Run returned %v, want no error", err)
	}
	if !strings.Contains(out.String(), `"in_reply_to":2,"code":13`) {
		t.Fatalf("the node wrote %s, want error 13 for request 2", &out)
	}

	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	const outputs = 1 // only init_ok
	result := mustReplay(t, replay.Request{File: files[0]}, losing, outputs)
	if !result.Finished || result.Ended != "" {
		t.Errorf("the replay has the result %+v, want it to reach the end of the recording", result)
	}
}
