package node

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/internal/logformat/overload"
	"eddy/internal/nodekit/replay"
)

func TestOverloadedNodeReportsItsQueueAndReplays(t *testing.T) {
	const requests = 200
	serving := func(release <-chan struct{}) Service {
		return func(n *Node) error {
			n.AnswerWithin(time.Hour) // No reply is late, however slow the machine is.
			type request = Request[None, None]
			Handle(n, "work", actor.Spawn(n, "a", func(*actor.Context[request]) actor.Actor[request] {
				return actor.Func[request](func(_ *actor.Context[request], r request) {
					<-release
					r.Reply(None{})
				})
			}, actor.Capacity(8)), func(r request) request { return r })
			return nil
		}
	}

	input := `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}` + "\n"
	for i := range requests {
		input += fmt.Sprintf(`{"src":"c%d","dest":"n0","body":{"type":"work","msg_id":1}}`+"\n", i+1)
	}
	// These cannot be rejected. The actor is released when only they are waiting.
	input += strings.Repeat(`{"src":"c0","dest":"n0","body":{"type":"work"}}`+"\n", 5)
	fewAreWaiting := regexp.MustCompile(`"input":{"waiting":[1-5],`)

	var mu sync.Mutex
	var metrics bytes.Buffer
	release := make(chan struct{})
	releaseOnce := sync.OnceFunc(func() { close(release) })
	collect := func(line []byte) {
		mu.Lock()
		defer mu.Unlock()
		metrics.Write(line)
		if fewAreWaiting.Match(line) {
			releaseOnce()
		}
	}

	var output bytes.Buffer
	dir := t.TempDir()
	t.Setenv(overload.TimeoutVariable, "300ms")
	err := Run(serving(release), Options{
		In: strings.NewReader(input), Out: &output, Log: zap.NewNop(), DrainFor: time.Minute,
		Record: RecordOptions{Dir: dir}, Metrics: 10 * time.Millisecond, Trace: TraceOptions{To: collect},
	})
	if err != nil {
		t.Fatalf("Run returned %v, want no error", err)
	}

	rejected := strings.Count(output.String(), "its actor a is busy")
	served := strings.Count(output.String(), "work_ok")
	if served == 0 || rejected == 0 {
		t.Fatalf("%d requests were served and %d rejected, want some of each", served, rejected)
	}
	if served+rejected != requests {
		t.Fatalf("%d requests were served and %d rejected, want %d in all", served, rejected, requests)
	}

	counted := 0
	for line := range strings.Lines(metrics.String()) {
		_, fields, _ := strings.Cut(line, `"input":`)
		fields, _, _ = strings.Cut(fields, "}")
		if _, count, found := strings.Cut(fields, `"rejected":`); found {
			var n int
			_, _ = fmt.Sscanf(count, "%d", &n)
			counted += n
		}
	}
	if counted != rejected {
		t.Errorf("the metrics count %d rejections, want %d:\n%.2000s", counted, rejected, &metrics)
	}
	if want := `"reason":"its actor a is busy"`; !strings.Contains(metrics.String(), want) {
		t.Errorf("%s is missing from the metrics:\n%.2000s", want, &metrics)
	}

	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	trace := filepath.Join(t.TempDir(), "trace")
	result := mustReplay(t, replay.Request{File: files[0], Trace: trace}, serving(release), 1+requests)
	if !result.Finished {
		t.Fatalf("the replay has the result %+v, want it to finish", result)
	}
	if waited := countLines(t, trace, `"actor":"stdin"`, `"waited_ns"`); waited <= rejected {
		t.Errorf("%d messages have waited in the replayed trace, want more than the %d rejected", waited, rejected)
	}
}

// mustReplay replays a recording, and checks that it reproduces the given number of output lines.
func mustReplay(t *testing.T, request replay.Request, service Service, outputs int) replay.Result {
	t.Helper()
	result, err := runReplay(request, service)
	if err != nil {
		t.Fatalf("the replay failed with %v, want no error; its result is %+v", err, result)
	}
	if result.Difference != "" {
		t.Fatalf("the replay has the difference %q, want none", result.Difference)
	}
	if result.Outputs != outputs {
		t.Fatalf("the replay has %d outputs, want %d", result.Outputs, outputs)
	}
	return result
}

// countLines returns the number of lines in a file that contain both texts.
func countLines(t *testing.T, path, one, other string) (count int) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if strings.Contains(line, one) && strings.Contains(line, other) {
			count++
		}
	}
	return count
}

func TestReplayGetsTheSameDeadlines(t *testing.T) {
	type reply struct {
		Deadline int64 `json:"deadline"`
	}
	service := func(n *Node) error {
		type request = Request[None, reply]
		Handle(n, "work", actor.Spawn(n, "a", func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) {
				r.Reply(reply{int64(r.Deadline())})
			})
		}), func(r request) request { return r })
		return nil
	}

	const requests = 20
	input := `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}` + "\n" +
		strings.Repeat(`{"src":"c1","dest":"n0","body":{"type":"work","msg_id":1}}`+"\n", requests)
	o := Options{In: strings.NewReader(input), Out: new(bytes.Buffer), Log: zap.NewNop(), DrainFor: time.Minute}
	o.ClientTimeout = 4 * time.Second
	o.Record.Dir = t.TempDir()
	if err := Run(service, o); err != nil {
		t.Fatal(err)
	}

	files, _ := filepath.Glob(filepath.Join(o.Record.Dir, "*"))
	mustReplay(t, replay.Request{File: files[0]}, service, 1+requests)
}
