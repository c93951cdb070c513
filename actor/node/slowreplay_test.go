package node

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/internal/nodekit/replay"
)

func TestReplayWaitsForAHandlerAsLongAsTheRecordingJustifies(t *testing.T) {
	defer func(timeout time.Duration) { hangTimeout = timeout }(hangTimeout)
	hangTimeout = 100 * time.Millisecond

	release := make(chan struct{})
	defer close(release)
	quick := func() {}
	slow := func() { time.Sleep(time.Second) }
	hung := func() { <-release }

	serving := func(handler func()) Service {
		return func(n *Node) error {
			type request = Request[None, None]
			Handle(n, "work", actor.Spawn(n, "a", func(*actor.Context[request]) actor.Actor[request] {
				return actor.Func[request](func(*actor.Context[request], request) { handler() })
			}), func(r request) request { return r })
			return nil
		}
	}

	const input = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}
{"src":"c0","dest":"n0","body":{"type":"work"}}
`

	for name, c := range map[string]struct {
		live, replayed    func()
		drain             time.Duration
		difference, error string
	}{
		"slow": {live: slow, replayed: slow, drain: time.Minute},
		"hung in both": {
			live: hung, replayed: hung, drain: 300 * time.Millisecond, error: "in the recording as in the replay",
		},
		"hung only later": {
			live: quick, replayed: hung, drain: time.Minute, difference: "although it did in the recording",
		},
	} {
		dir := t.TempDir()
		_ = Run(serving(c.live), Options{ // A hung handler makes the stop fail.
			In: strings.NewReader(input), Out: io.Discard, Log: zap.NewNop(), DrainFor: c.drain,
			Record: RecordOptions{Dir: dir},
		})

		files, _ := filepath.Glob(filepath.Join(dir, "*"))
		if len(files) != 1 {
			t.Fatalf("%s: the recordings are %v, want one", name, files)
		}

		result, err := runReplay(replay.Request{File: files[0]}, serving(c.replayed))
		if err != nil {
			result.Error = err.Error()
		}

		matches := func(got, want string) bool { return (got == "") == (want == "") && strings.Contains(got, want) }
		if !matches(result.Difference, c.difference) {
			t.Errorf("%s: the difference is %q, want %q", name, result.Difference, c.difference)
		}
		if !matches(result.Error, c.error) {
			t.Errorf("%s: the error is %q, want %q", name, result.Error, c.error)
		}
	}
}
