package node_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// The tests in this file run live nodes in the virtual time of package synctest.

// batchService has a handler that waits for a busy actor, one that sleeps, and one that never gets its reply.
func batchService(n *node.Node) error {
	type job struct {
		ms   int64
		done actor.Reply[node.None]
	}
	worker := actor.Spawn(n, "worker", func(*actor.Context[job]) actor.Actor[job] {
		return actor.Func[job](func(_ *actor.Context[job], j job) {
			if j.ms >= 0 {
				time.Sleep(time.Duration(j.ms) * time.Millisecond)
				j.done.Send(node.None{})
			}
		})
	})

	task.Handle(n, "work", func(t *task.Task, b numberBody) (node.None, error) {
		return task.Call(t, worker, func(r actor.Reply[node.None]) job { return job{b.N, r} })
	})
	task.Handle(n, "sleep", func(t *task.Task, b numberBody) (node.None, error) {
		t.Sleep(time.Duration(b.N) * time.Millisecond)
		return node.None{}, nil
	})
	return nil
}

func rejectingBatchService(n *node.Node) error {
	n.RejectOverload()
	return batchService(n)
}

// batchOf returns an input with a number of equal requests.
func batchOf(count int, typ, ms string) string {
	lines := make([]string, count)
	for i := range lines {
		lines[i] = request(i+2, typ, `,"n":`+ms)
	}
	return afterInit(lines...)
}

func regularFile(t *testing.T, text string) *os.File {
	path := filepath.Join(t.TempDir(), "requests")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	return file
}

// runBatch runs a node whose output goes through reader, and returns that output.
func runBatch(t *testing.T, service node.Service, o node.Options, reader func(io.Writer) io.Writer) string {
	var out bytes.Buffer
	o.Out = reader(&out)
	o.Log, _ = logged(zapcore.ErrorLevel)
	if err := node.Run(service, o); err != nil {
		t.Errorf("Run returned %v, want no error", err)
	}

	time.Sleep(time.Second) // The ledger's timer may still be pending.
	return out.String()
}

func promptly(w io.Writer) io.Writer     { return w }
func afterAMinute(w io.Writer) io.Writer { return lateReader(w, time.Minute) }
func slowly(w io.Writer) io.Writer       { return slowReader(w, 100*time.Millisecond) }

func TestEveryRequestIsServedIfNoClientIsWaiting(t *testing.T) {
	for name, c := range map[string]struct {
		count   int
		typ, ms string
		reader  func(io.Writer) io.Writer
	}{
		"a busy actor":                    {1000, "work", "10", promptly},
		"a backlog at the end":            {50, "work", "1000", promptly},
		"one slow request":                {1, "sleep", "8000", promptly},
		"more requests than may wait":     {12_000, "sleep", "3000", promptly},
		"a late reader of a few replies":  {10, "work", "0", afterAMinute},
		"a late reader of many replies":   {3000, "work", "0", afterAMinute},
		"a reader that is slow all along": {3000, "work", "0", slowly},
	} {
		input := batchOf(c.count, c.typ, c.ms)
		for form, options := range map[string]func(*testing.T) node.Options{
			"file": func(t *testing.T) node.Options {
				return node.Options{In: regularFile(t, input), ClientTimeout: time.Second}
			},
			"none": func(*testing.T) node.Options {
				return node.Options{In: strings.NewReader(input), ClientTimeout: -1}
			},
		} {
			t.Run(name+"/"+form, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					out := runBatch(t, rejectingBatchService, options(t), c.reader)
					if got := strings.Count(out, c.typ+"_ok"); got != c.count {
						t.Errorf("%d of %d are served; the output ends with %s", got, c.count, tail([]byte(out)))
					}
				})
			})
		}
	}
}

func TestBlockedOutputEndsOnlyAnAssumedTimeout(t *testing.T) {
	const count = 3000
	for name, c := range map[string]struct {
		reader  func(io.Writer) io.Writer
		timeout time.Duration
		rejects bool
		getsAll bool
	}{
		"late":           {reader: afterAMinute, getsAll: true},
		"slow":           {reader: slowly, getsAll: true},
		"ClientTimeout":  {reader: afterAMinute, timeout: 5 * time.Second},
		"RejectOverload": {reader: afterAMinute, rejects: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				service := func(n *node.Node) error {
					if c.rejects {
						n.RejectOverload()
					}
					return echoService(n)
				}
				var lines []string
				for i := range count {
					lines = append(lines, echo(i+2, "1"))
				}

				o := node.Options{In: strings.NewReader(afterInit(lines...)), ClientTimeout: c.timeout}
				if !c.getsAll {
					o.DrainFor = 2 * time.Minute
				}
				got := strings.Count(runBatch(t, service, o, c.reader), "echo_ok")
				if (got == count) != c.getsAll {
					t.Errorf("got %d of %d replies, want all: %v", got, count, c.getsAll)
				}
			})
		})
	}
}

func TestRequestWithoutAReplyDoesNotPreventTheExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := runBatch(t, batchService, node.Options{In: regularFile(t, batchOf(1, "work", "-1"))}, promptly)
		wantError(t, read(t, []byte(out)), "c1", 2, codeCrash)
	})
}

func TestStopEndsTheWaitForTheReader(t *testing.T) {
	for _, count := range []int{10, 1200} { // With more replies than its mailbox holds, the output blocks the actors.
		synctest.Test(t, func(t *testing.T) {
			from, to := io.Pipe()
			stop := make(chan struct{})
			log, _ := logged(zapcore.FatalLevel)
			o := node.Options{In: regularFile(t, batchOf(count, "work", "0")), Out: to, Log: log, Stop: stop}
			o.Stopped = func(string) {}

			exited := make(chan error, 1)
			go func() { exited <- node.Run(batchService, o) }()
			time.Sleep(time.Minute)
			if len(exited) > 0 {
				t.Errorf("%d requests: the node has not waited for its reader", count)
			}

			close(stop)
			time.Sleep(time.Minute)
			if len(exited) == 0 {
				t.Errorf("%d requests: the node still runs after its stop", count)
			}

			_ = from.Close()
			time.Sleep(time.Minute)
		})
	}
}
