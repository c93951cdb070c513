package node

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/internal/actorkit/replay"
	"eddy/internal/peer/handover"
)

func TestOrderlyStopReplays(t *testing.T) {
	serving := func(stop chan<- struct{}) Service {
		return func(n *Node) error {
			defer close(stop)
			type poll = Request[None, handover.Status]
			Handle(n, handover.Type, actor.Spawn(n, "a", func(*actor.Context[poll]) actor.Actor[poll] {
				polls := 0
				return actor.Func[poll](func(_ *actor.Context[poll], p poll) {
					polls++
					n.Send("n1", "data", nil)
					p.Reply(handover.Status{Busy: polls < 3})
				})
			}), func(p poll) poll { return p })
			return nil
		}
	}
	const first = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}` + "\n"
	silent, input := io.Pipe()
	defer input.Close()
	stop, dir := make(chan struct{}), t.TempDir()
	err := Run(serving(stop), Options{
		In: io.MultiReader(strings.NewReader(first), silent), Out: io.Discard, Log: zap.NewNop(), DrainFor: time.Minute,
		Stop: stop, Record: RecordOptions{Dir: dir}, Metrics: time.Millisecond, Trace: TraceOptions{Mode: TraceFull, To: func([]byte) {}},
	})
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	result, err := runReplay(replay.Request{File: files[0]}, serving(make(chan struct{})))
	if err != nil || !result.Finished || result.Difference != "" || result.Outputs != 1+3 {
		t.Errorf("the replay has the result %+v, and the error %v", result, err)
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
	if err != nil || !strings.Contains(out.String(), `"in_reply_to":2,"code":13`) {
		t.Fatalf("the node wrote %s and returned %v", &out, err)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	result, err := runReplay(replay.Request{File: files[0]}, losing)
	if err != nil || !result.Finished || result.Difference != "" || result.Ended != "" || result.Outputs != 1 {
		t.Errorf("the replay has the result %+v, and the error %v", result, err)
	}
}
