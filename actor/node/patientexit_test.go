package node_test

import (
	"bytes"
	"context"
	"fmt"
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

// batchService has a type of request for each way to wait. A negative time makes the request wait for ever.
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
	task.Handle(n, "poll", func(t *task.Task, b numberBody) (node.None, error) {
		for {
			t.Sleep(time.Duration(b.N) * time.Millisecond)
		}
	})

	keeper := actor.Spawn(n, "keeper", func(*actor.Context[any]) actor.Actor[any] { return &requestKeeper{} })
	for _, typ := range []string{"do", "timer", "tick", "stopped"} {
		node.Handle(n, typ, keeper, func(r numberRequest) any { return keptRequest{typ, r} })
	}
	return nil
}

type keptRequest struct {
	until string
	numberRequest
}

// requestKeeper keeps each request until its work ends, its timer fires, a tick comes, or the actor stops.
type requestKeeper struct {
	untilTick, untilStopped []numberRequest
	isTicking               bool
}

func (k *requestKeeper) Receive(c *actor.Context[any], m any) {
	r, isRequest := m.(keptRequest)
	if !isRequest {
		m.(func())()
		return
	}

	wait := time.Duration(r.Body.N) * time.Millisecond
	reply := func() { r.Reply(r.Body) }
	switch r.until {
	case "do":
		actor.Do(c, func(ctx context.Context) (int, error) {
			if wait < 0 {
				<-ctx.Done()
			}
			time.Sleep(wait)
			return 0, ctx.Err()
		}, func(actor.Answer[int]) any { return reply })
	case "timer":
		c.After(wait, reply)
	case "stopped":
		k.untilStopped = append(k.untilStopped, r.numberRequest)
	case "tick":
		k.untilTick = append(k.untilTick, r.numberRequest)
		if !k.isTicking {
			k.isTicking = true
			actor.SpawnTicker[any](c, "ticker", wait, func() { replyToAll(&k.untilTick) }, c.Self())
		}
	}
}

func (k *requestKeeper) Stopped() { replyToAll(&k.untilStopped) }

func replyToAll(requests *[]numberRequest) {
	for _, r := range *requests {
		r.Reply(r.Body)
	}
	*requests = nil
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
		"an actor that runs for long":     {2, "work", "18000", promptly},
		"long work":                       {2, "do", "40000", promptly},
		"a long sleep":                    {2, "sleep", "20000", promptly},
		"a sleep as long as the wait":     {1, "sleep", "15000", promptly},
		"a timer":                         {10, "timer", "8000", promptly},
		"the next tick":                   {25_000, "tick", "1000", promptly},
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

// timedRun runs a node in a bubble, and returns its output, its warnings with their fields, and how long it ran.
func timedRun(t *testing.T, service node.Service, o node.Options) (out []outputLine, log string, took time.Duration) {
	var written bytes.Buffer
	logger, seen := logged(zapcore.WarnLevel)
	o.Out = &written
	o.Log = logger

	began := time.Now()
	if err := node.Run(service, o); err != nil {
		t.Errorf("Run returned %v, want no error", err)
	}
	took = time.Since(began)
	time.Sleep(time.Second) // The ledger's timer may still be pending.

	for _, entry := range seen.All() {
		log += fmt.Sprintln(entry.Message, entry.ContextMap())
	}
	return read(t, written.Bytes()), log, took
}

func TestExitGivesUpOnARequestWithAWarning(t *testing.T) {
	const (
		terminated = "terminated a task"
		failed     = "the exit failed requests that had no reply map[count:2 "
		waiting    = "the exit is waiting for slow requests map[actors:[keeper/work/1 keeper/work/2]"
	)
	for name, c := range map[string]struct {
		typ, ms         string
		mayWait, isPipe bool
		seconds         time.Duration
		logs            []string
	}{
		"a call without a reply": {typ: "work", ms: "-1", seconds: 15,
			logs: []string{terminated, "at:node/patientexit_test.go:", "waits_for:a reply from the actor worker"}},
		"a loop that polls":       {typ: "poll", ms: "70", seconds: 19, logs: []string{terminated}},
		"a loop that sleeps long": {typ: "poll", ms: "60000", seconds: 65, logs: []string{terminated}},
		"an endless sleep":        {typ: "sleep", ms: "9000000000", seconds: 300, logs: []string{terminated}},
		"endless work":            {typ: "do", ms: "-1", seconds: 300, logs: []string{waiting, failed}},
		"a distant timer":         {typ: "timer", ms: "3600000", logs: []string{failed, "actor keeper had replied"}},
		"a long poll":             {typ: "do", ms: "-1", mayWait: true, seconds: 5, logs: []string{failed}},
		"a timer behind a pipe":   {typ: "timer", ms: "1000", isPipe: true, logs: []string{failed, "TIMEOUT=none"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				service := func(n *node.Node) error {
					if c.mayWait {
						n.MayWait(c.typ)
					}
					return batchService(n)
				}
				input := batchOf(2, c.typ, c.ms)
				o := node.Options{In: regularFile(t, input)}
				if c.isPipe {
					o.In = strings.NewReader(input)
				}

				out, log, took := timedRun(t, service, o)
				wantError(t, out, "c1", 2, codeCrash)
				// A poll takes a second for each worker that is running.
				if want := c.seconds * time.Second; took < want || took > want+5*time.Second {
					t.Errorf("the node ran for %v, want about %v", took, want)
				}
				for _, want := range c.logs {
					if !strings.Contains(log, want) {
						t.Errorf("the log is missing %q:\n%s", want, log)
					}
				}
			})
		})
	}
}

func TestExitIsPromptAndSilentAfterTheLastReply(t *testing.T) {
	for _, c := range []struct {
		typ     string
		ms      int
		replyAt time.Duration
	}{
		{"tick", 1, time.Millisecond},
		{"tick", 3000, 3 * time.Second},
		{"sleep", 8000, 8 * time.Second},
		{"stopped", 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := node.Options{In: regularFile(t, batchOf(1, c.typ, fmt.Sprint(c.ms)))}
			out, log, took := timedRun(t, batchService, o)
			if reply := replyTo(t, out, "c1", 2); reply == nil || reply.typ() != c.typ+"_ok" {
				t.Errorf("%v: got the reply %v, want a success", c, reply)
			}
			if took > c.replyAt+200*time.Millisecond {
				t.Errorf("%v: the node ran for %v, want an exit soon after the reply", c, took)
			}
			if log != "" {
				t.Errorf("%v: got the warnings %s, want none", c, log)
			}
		})
	}
}

func TestPeersRequestWithoutAReplyFailsWithAWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		input := strings.Replace(batchOf(1, "do", "-1"), `"c1"`, `"n2"`, 1)
		out, log, _ := timedRun(t, batchService, node.Options{In: regularFile(t, input)})
		wantError(t, out, "n2", 2, codeCrash)
		if want := "the exit failed requests"; !strings.Contains(log, want) {
			t.Errorf("the log is missing %q:\n%s", want, log)
		}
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
