package task_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/actorkit/schedule"
	"eddy/internal/nodekit/replay"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/counter"
	"eddy/workload/echo"
)

const initLine = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":0,"node_id":"n0","node_ids":["n0"]}}` + "\n"

// hourMs is an hour in the unit of the handler sleep.
const hourMs = 3_600_000

func line(typ string, id, n int) string {
	return fmt.Sprintf(`{"src":"c1","dest":"n0","body":{"type":%q,"msg_id":%d,"n":%d}}`+"\n", typ, id, n)
}

// simulate starts one node, feeds it init and the lines, and returns its output.
func simulate(sim *actor.Simulator, f work, o node.Options, lines ...string) *bytes.Buffer {
	var out bytes.Buffer
	n := node.Simulate(sim, "n0", serving(f), func(l node.Line) { out.Write(l.Data) }, o)
	for _, l := range append([]string{initLine}, lines...) {
		n.Feed([]byte(l))
	}
	return &out
}

func wantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("%s does not match:\n%s", pattern, text)
		}
	}
}

func TestEndOfInputWaitsForHandlersAndStopTerminatesThem(t *testing.T) {
	checkLeaks(t)
	for _, c := range []struct {
		sleepMs int
		drain   time.Duration
		want    string
	}{{50, time.Minute, "work_ok"}, {hourMs, time.Second, `"code":13,"text":"the node stopped`}} {
		service := func(n *node.Node) error {
			n.AnswerWithin(time.Hour)
			task.Spawn(n, "background", func(t *task.Task) { t.Sleep(time.Hour) })
			return serving(sleep)(n)
		}

		var out bytes.Buffer
		in := strings.NewReader(initLine + line("work", 1, c.sleepMs))
		err := node.Run(service, node.Options{In: in, Out: &out, DrainFor: c.drain, Log: zap.NewNop()})
		if err != nil && c.want == "work_ok" {
			t.Errorf("the node exited with %v, want no error", err)
		}
		wantMatches(t, out.String(), c.want)
	}
}

// runLogged runs a live node on init and the lines, and returns its output and its log.
func runLogged(t *testing.T, service node.Service, lines string) (output, log string) {
	t.Helper()
	var out, logged bytes.Buffer
	encoder := zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig())
	logger := zap.New(zapcore.NewCore(encoder, zapcore.Lock(zapcore.AddSync(&logged)), zap.WarnLevel))

	in := strings.NewReader(initLine + lines)
	err := node.Run(service, node.Options{In: in, Out: &out, DrainFor: time.Minute, Log: logger})
	if err != nil {
		t.Errorf("the node exited with %v, want no error", err)
	}
	return out.String(), logged.String()
}

func TestRetryLoopEndsAfterTheInput(t *testing.T) {
	checkLeaks(t)
	out, log := runLogged(t, func(n *node.Node) error {
		n.AnswerWithin(time.Hour)
		return serving(func(t *task.Task, _ actor.Ref[add], _ int) (int, error) {
			for task.Write(t, t.Node().LinKV(), 1, 1) != nil {
			}
			return 0, nil
		})(n)
	}, line("work", 1, 0))
	wantMatches(t, out, `"code":13,"text":"1000 calls in a row`)
	wantMatches(t, log, `terminated a task.*the input has ended.*task/tools_test.go:\d+.*write 1 from lin-kv`)
	if writes := strings.Count(out, `"type":"write"`); writes > 1100 {
		t.Errorf("the handler has sent %d requests, want at most 1100", writes)
	}
}

func TestRetryLoopEndsIfItsActorHasStopped(t *testing.T) {
	for pause, want := range map[time.Duration]string{
		0:                `"code":13,"text":"1000 calls in a row`,
		time.Millisecond: `"code":0`,
	} {
		c := start(t, serving(func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
			sum.Stop()
			for {
				_, _ = callAdd(t, sum, 1)
				t.Sleep(pause)
			}
		}))
		wantReply(t, c.Call("n0", `"type":"work"`), want)
	}
}

func TestDeadlineIsLoggedWithTheLineOfTheWait(t *testing.T) {
	checkLeaks(t)
	_, log := runLogged(t, func(n *node.Node) error {
		n.AnswerWithin(300 * time.Millisecond)
		return serving(sleep)(n)
	}, line("work", 1, hourMs)+line("work", 2, hourMs)+line("work", 3, hourMs))
	wantMatches(t, log, `terminated a task.*"type":"work".*task/task_test.go:\d+.*a sleep of 1h`)
	if lines := strings.Count(log, "terminated a task"); lines != 2 {
		t.Errorf("three terminations were logged in %d lines, want 2:\n%s", lines, log)
	}
}

// loopback is the network of a live node that calls itself. It ends the input after a number of replies to clients.
type loopback struct {
	input   *os.File
	missing int
	lines   int
}

func (l *loopback) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		l.lines++
		if bytes.Contains(line, []byte(`"dest":"n0"`)) {
			_, _ = l.input.Write(line)
		} else {
			l.missing--
		}
	}
	if l.missing == 0 {
		l.input.Close()
	}
	return len(p), nil
}

func TestLiveRunsReplayIdentically(t *testing.T) {
	testscale.CheckOnly(t) // It takes seconds.
	const requests = 20
	service := serving(func(t *task.Task, sum actor.Ref[add], n int) (int, error) {
		sum.Send(add{n: t.Rand().IntN(100)})
		t.Node().Send("n0", "add", number{t.Now().Nanosecond() % 100})
		t.SetTimeout(time.Duration(n) * 200 * time.Microsecond) // Some timeouts race with their replies.
		all, err := task.Each(t, indexes(3), func(i int) (int, error) {
			t.Sleep(time.Duration(t.Rand().IntN(1000)) * time.Microsecond)
			if n == 7 && i == 1 {
				panic("seven")
			}
			reply, _ := task.RPC[number](t, node.Call{Dest: "n0", Type: "add", Fields: number{i}})
			return callAdd(t, sum, reply.N%10)
		})
		return all[0] + all[1] + all[2], err
	})

	for run := range testscale.Seeds(5, 20, 100) {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, initLine)
		for i := 1; i <= requests; i++ {
			fmt.Fprint(w, line("work", i, i))
		}

		dir := t.TempDir()
		network := &loopback{input: w, missing: 1 + requests}
		o := node.Options{In: r, Out: network, Log: zap.NewNop(), Record: node.RecordOptions{Dir: dir}}
		err = node.Run(service, o)
		if err := errors.Join(err, r.Close()); err != nil {
			t.Fatal(err)
		}

		got := replayIn(t, dir, service)
		if !got.Finished || got.Error+got.Difference+got.Ended != "" {
			t.Fatalf("run %d: the replay gave %+v, want it to finish without a difference", run, got)
		}
		if got.Outputs != network.lines {
			t.Fatalf("run %d: the replay wrote %d lines, want %d", run, got.Outputs, network.lines)
		}
	}
}

// replayIn replays the only recording in dir.
func replayIn(t *testing.T, dir string, service node.Service) (result replay.Result) {
	files, _ := filepath.Glob(filepath.Join(dir, "*"+replay.Suffix))
	request := replay.Request{File: files[0], Result: filepath.Join(dir, "result")}
	text, _ := json.Marshal(request)
	t.Setenv(replay.Variable, string(text))
	defer os.Unsetenv(replay.Variable)
	err := node.Run(service, node.Options{})
	text, _ = os.ReadFile(request.Result)
	if err := errors.Join(err, json.Unmarshal(text, &result)); err != nil {
		t.Fatal(err)
	}
	return result
}

func TestSweepWithKillsAndStallsLeaksNoGoroutine(t *testing.T) {
	checkLeaks(t)
	type body = map[string]int
	service := func(n *node.Node) error {
		sum := spawnAdder(n)
		kv := n.SeqKV()
		task.Spawn(n, "background", func(t *task.Task) { t.Sleep(time.Hour) })
		task.Handle(n, "add", func(t *task.Task, q struct {
			Delta int `json:"delta"`
		}) (node.None, error) {
			defer sum.Send(add{n: 1})
			t.Sleep(100 * time.Millisecond)
			_, err := task.Update(t, kv, n.ID(), func(old int) (int, error) { return old + q.Delta, nil })
			return node.None{}, err
		})
		task.Handle(n, "read", func(t *task.Task, _ node.None) (body, error) {
			stale := task.Freshen(t, kv)
			parts, err := task.Each(t, n.IDs(), func(id string) (int, error) { return task.ReadOr(t, kv, id, 0) })
			return body{"value": parts[0] + parts[1] + parts[2]}, errors.Join(stale, err)
		})
		return nil
	}

	simtest.Run(t, simtest.Cluster{
		Service: service, Workload: counter.G(), Nodes: 3, TimeLimit: 3 * time.Second, StrictActors: true,
		Faults: []string{"kill", "pause"}, FaultInterval: 500 * time.Millisecond,
		Seeds: int(testscale.Size(20, 20, 200, 1000)), SeedOffset: testscale.Offset(),
	})
}

func TestSimulationCanBeClosedFromALockedThread(t *testing.T) {
	checkLeaks(t)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	sim := actor.NewSimulator(1)
	defer schedule.Of(sim).Close()
	simulate(sim, sleep, node.Options{}, line("work", 1, 3000))
	if err := sim.Guard(func() { sim.Run(time.Second) }); err != nil {
		t.Fatal(err)
	}
}

func TestExploreFindsBothOrdersOfTwoHandlers(t *testing.T) {
	checkLeaks(t)
	readThenAdd := func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		old, err := callAdd(t, sum, 0)
		sum.Send(add{n: 1})
		return old, err
	}

	seen := map[bool]int{}
	actor.Explore(t, actor.Bounds{Runs: 500}, func(sim *actor.Simulator) error {
		out := simulate(sim, readThenAdd, node.Options{},
			line("work", 1, 0), line("work", 2, 0), line("sleep", 3, 4000))
		sim.Run(time.Second)
		seen[strings.Contains(out.String(), `"n":1`)]++
		if strings.Count(out.String(), "work_ok") != 2 {
			return fmt.Errorf("the output is %s, want two replies of type work_ok", out)
		}
		return nil
	})
	if len(seen) != 2 {
		t.Errorf("the runs by whether a handler saw the other's addition are %v, want both kinds", seen)
	}
}

func TestExhaustiveSearchOrdersTheSendsOfHandlers(t *testing.T) {
	checkLeaks(t)
	type payload struct {
		Echo string `json:"echo"`
	}
	service := func(n *node.Node) error {
		sum := spawnAdder(n)
		task.Handle(n, "echo", func(t *task.Task, p payload) (payload, error) {
			sum.Send(add{n: 1})
			_, err := callAdd(t, sum, 1)
			return p, err
		})
		return nil
	}
	simtest.Exhaustive(t, simtest.Cluster{
		Service: service, Workload: echo.New(), Nodes: 1, Stalls: simtest.StallsOn, StrictActors: true,
		Options: func(o *testbench.Options) { o.Concurrency = "2" },
	})
}

func TestTraceNamesRequestsAndFindsTheCausesOfSendsAndLogs(t *testing.T) {
	var records bytes.Buffer
	log, to, flush := node.NewTracedLog(&records, zap.InfoLevel)
	sim := actor.NewSimulator(1)
	simulate(sim, func(t *task.Task, sum actor.Ref[add], _ int) (int, error) {
		sum.Send(add{n: 1})
		t.Log().Info("hello")
		t.Sleep(1)
		panic("x")
	}, node.Options{Log: log, Trace: node.TraceOptions{Mode: node.TraceFull, To: to}}, line("work", 1, 0))

	sim.Run(time.Second)
	flush()
	wantMatches(t, records.String(),
		`"actor":"handlers".*"type":"work"`, `"type":"work.resume"`, `"actor":"adder".*"cause":"c1/1"`,
		`"hello".*"src":"c1".*"cause":"c1/1"`, `"panic".*"type":"work".*tools_test.go`)
}

func TestStateShowsWaitingHandlers(t *testing.T) {
	c := start(t, serving(increment))
	c.Ask("n0", `"type":"work","n":7`)
	c.Ask("n0", `"type":"add","n":-1`)
	states := func(after time.Duration) string {
		c.Run(after)
		text, _ := json.Marshal(c.Nodes["n0"].States())
		return string(text)
	}
	wantMatches(t, states(25*time.Millisecond),
		`"work from c1","request":{"N":7},"at":"[^"]*kv_test.go:\d+","waitsFor":"a reply to cas k from lin-kv"`,
		`"add from c1","request":{"N":-1},"at":"[^"]*task_test.go:\d+","waitsFor":"a reply from the actor adder"`)
	wantMatches(t, states(time.Minute), `"fields":{"waiting":{}}`)
}

func TestSimulatorNamesTheLineAtWhichAHandlerBlocks(t *testing.T) {
	testscale.CheckOnly(t)
	sim := actor.NewSimulator(1)
	defer schedule.Of(sim).Close()
	simulate(sim, func(t *task.Task, _ actor.Ref[add], _ int) (int, error) {
		_, err := task.Each(t, indexes(1), func(int) (int, error) { return <-make(chan int), nil })
		return 0, err
	}, node.Options{}, line("work", 1, 0))
	err := sim.Guard(func() { sim.Run(time.Second) })
	wantMatches(t, fmt.Sprint(err), `has not returned from work .*chan receive at .*tools_test.go:\d+`)

	// The test bench chooses its advice by this.
	wantMatches(t, err.(*actor.BlockedError).Stack, `\n.*/actor/node/task\.`)
}

func TestLongSleepOfATaskIsReported(t *testing.T) {
	sim := actor.NewSimulator(1)
	defer schedule.Of(sim).Close()
	sim.CheckRules()
	simulate(sim, func(*task.Task, actor.Ref[add], int) (int, error) {
		time.Sleep(400 * time.Millisecond)
		return 0, nil
	}, node.Options{}, line("work", 1, 0))

	if err := sim.Guard(func() { sim.Run(time.Second) }); err != nil {
		t.Fatal(err)
	}
	wantMatches(t, fmt.Sprint(sim.Violations()), `calls time.Sleep at .*tools_test.go:\d+`)
}

func TestBlockingCallInAHandlerIsReportedWithAdviceForTasks(t *testing.T) {
	checkLeaks(t)
	blocking := func(_ *task.Task, sum actor.Ref[add], _ int) (int, error) {
		for range 300 { // A live node checks only some of the calls.
			_, _ = actor.Call(sum, time.Minute, func(r actor.Reply[int]) add { return add{1, r} })
		}
		return 0, nil
	}

	sim := actor.NewSimulator(1)
	defer schedule.Of(sim).Close()
	sim.CheckRules()
	simulate(sim, blocking, node.Options{}, line("work", 1, 0))
	sim.Run(time.Second)

	_, log := runLogged(t, serving(blocking), line("work", 1, 0))
	for _, report := range []string{fmt.Sprint(sim.Violations()), log} {
		wantMatches(t, report, `calls actor.Call at .*tools_test.go:\d+.*Use task.Call`)
	}
}
