package sim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/checker"
)

// looping returns a handler with which each node, from its first client request on, sends lin-kv a list of requests.
// It waits for a reply and for pause after each of them, and repeats the last one without end.
func looping(begin, pause map[string]time.Duration, requests map[string][]string) func(*scripted, *received) {
	sent := make(map[string]int)
	return func(n *scripted, m *received) {
		wait := pause[n.id]
		if m.Src != "lin-kv" {
			if sent[n.id] > 0 {
				return
			}
			wait = max(0, begin[n.id]-n.simulator.Elapsed())
		}
		own := requests[n.id]
		request := own[min(sent[n.id], len(own)-1)]
		sent[n.id]++
		n.after(wait, func() { n.send("lin-kv", request) })
	}
}

func fastClients(o *testbench.Options) { o.Rate = 1000 }

func TestEarlierLoopIsDescribedBeforeItsBusierVictim(t *testing.T) {
	testscale.CheckOnly(t)
	out := runScripted("echo", fastClients, looping(
		map[string]time.Duration{"n1": 100 * time.Millisecond, "n0": 200 * time.Millisecond},
		map[string]time.Duration{"n1": 20 * time.Microsecond, "n0": time.Microsecond},
		map[string][]string{
			"n1": {`"type":"write","key":"a","value":1`, `"type":"write","key":"b","value":1`, `"type":"cas","key":"b","from":2,"to":0`},
			"n0": {`"type":"cas","key":"a","from":0,"to":1`},
		}))
	expectStopped(t, &out, checker.Unknown, `s: n1 sent the same cas of key "b" .* "from" was 2, but the store had 1\..*`+
		`n0 sent the same cas of key "a" .* key "a" had last been written by n1, at 0.100 s`)
}

func TestLoopOfReadsNamesTheValueAndItsWriter(t *testing.T) {
	out := runScripted("echo", fastClients, looping(
		map[string]time.Duration{"n1": 100 * time.Millisecond, "n0": 200 * time.Millisecond},
		map[string]time.Duration{"n1": time.Hour},
		map[string][]string{"n1": {`"type":"write","key":7,"value":"locked"`}, "n0": {`"type":"read","key":7`}}))
	expectStopped(t, &out, checker.Unknown, `n0 sent the same read of key 7 .* successive replies to it, .* had the value "locked"\. When the run was stopped, key 7 had last been written by n1, at 0.100 s`)
}

func TestTimerLoopIsNotDescribedAsAnEcho(t *testing.T) {
	testscale.CheckOnly(t)
	other, ticking := map[string]string{"n0": "n1", "n1": "n0"}, make(map[string]bool)
	timers := func(n *scripted, _ *received) {
		var tick func()
		tick = func() {
			n.send(other[n.id], `"type":"hello"`)
			n.after(10*time.Microsecond, tick)
		}
		if !ticking[n.id] {
			ticking[n.id] = true
			tick()
		}
	}
	echoes := func(n *scripted, _ *received) { n.send(other[n.id], `"type":"hello"`) }
	for isEcho, handle := range map[bool]func(*scripted, *received){false: timers, true: echoes} {
		out := runScripted("echo", fastClients, handle)
		text := out.Run.Storm.Text + strings.Join(out.Meta.Warnings, " ")
		if strings.Contains(text, "Other nodes sent") != isEcho || strings.Contains(text, "--latency 10") != isEcho ||
			strings.Contains(text, "about 100,000 copies per second") == isEcho {
			t.Errorf("echo %v: %s", isEcho, text)
		}
	}
}

// verbose is a node that reports a long log line for every message that it receives.
type verbose struct {
	*scripted
	bench     Bench
	lineBytes int
}

func (n *verbose) Close()         {}
func (n *verbose) Attach(b Bench) { n.bench = b }

func (n *verbose) Feed(line []byte) {
	n.bench.(interface{ Logged(int) }).Logged(n.lineBytes)
	n.scripted.Feed(line)
}

func TestVerboseRunIsStoppedOnlyIfItRepeatsItself(t *testing.T) {
	run := func(retries int) testbench.Outcome {
		o := testbench.Defaults(builtin.Workloads())
		o.Workload, o.NodeCount, o.TimeLimit, o.Rate, o.Seed = "echo", 1, 5*time.Second, 1000, 1
		return Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
			return &verbose{scripted: &scripted{simulator: w, id: id, out: out, handle: retrying(retries)}, lineBytes: 32 << 10}
		}})
	}
	if out := run(0); out.Results.Valid != checker.Valid {
		t.Errorf("without retries: %s", out.Run.Storm.Text)
	}
	out := run(1 << 30)
	expectStopped(t, &out, checker.Unknown, `at least 4,\d\d\d times .* The nodes logged at least 128 MiB`)
}

func TestRunStopsAtTheLimitOfItsLogs(t *testing.T) {
	run := func(lineBytes, maxWork int) testbench.Outcome {
		o := testbench.Defaults(builtin.Workloads())
		o.Workload = "echo"
		o.NodeCount = 2
		o.TimeLimit = 10 * time.Second
		o.Rate = 1000
		o.Seed = 1
		o.MaxWork = maxWork
		return Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
			node := &verbose{scripted: &scripted{simulator: w, id: id, out: out, handle: retrying(0)}}
			if id == "n1" {
				node.lineBytes = lineBytes
			}
			return node
		}})
	}

	out := run(1<<20, 1)
	expectStopped(t, &out, checker.Unknown, `n1 reached the simulator's limit of log output; the nodes had logged 2\d\d MiB, of which n1 had written the most`)
	if out := run(1<<20, 10); out.Results.Valid != checker.Valid {
		t.Errorf("with a higher limit: %s", out.Run.Storm.Text)
	}
	if out := run(2*logBytesPerOperation, 1); out.Results.Valid != checker.Valid {
		t.Errorf("within the allowance of the operations: %s", out.Run.Storm.Text)
	}
}

// slowStorm runs two nodes that pass one message back and forth for ten seconds, 10,000 times in all. Its body has the
// given size. For the nth message that it receives, a node logs the number of bytes that logBytes returns.
func slowStorm(bodyBytes int, logBytes func(n int) int) testbench.Outcome {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload = "echo"
	o.NodeCount = 2
	o.TimeLimit = 10 * time.Second
	o.Rate = 1
	o.Seed = 1

	other := map[string]string{"n0": "n1", "n1": "n0"}
	padding := strings.Repeat("x", bodyBytes)
	passed := 0
	return Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		node := new(verbose)
		node.scripted = &scripted{simulator: w, id: id, out: out, handle: func(n *scripted, m *received) {
			isRequest := m.Body.Type == "echo"
			if isRequest {
				n.reply(m, `,"echo":`+string(m.Body.Echo))
			}
			if isRequest && passed > 0 {
				return
			}

			passed++
			node.bench.(interface{ Logged(int) }).Logged(logBytes(passed))
			body := fmt.Sprintf(`"type":"pass","count":%d,"padding":"%s"`, passed, padding)
			n.after(time.Millisecond, func() { n.send(other[id], body) })
		}}
		return node
	}})
}

func TestRunIsNotStoppedForLoggingItsMessages(t *testing.T) {
	testscale.CheckOnly(t)     // It sends 200 MiB.
	const bodyBytes = 20 << 10 // The messages stay within their limit, but two copies of each exceed logReserve.
	logged := 0
	out := slowStorm(bodyBytes, func(int) int {
		logged += 2 * bodyBytes
		return 2 * bodyBytes
	})

	if out.Results.Valid != checker.Valid {
		t.Errorf("the verdict is %v, want valid: %s", out.Results.Valid, out.Run.Storm.Text)
	}
	if logged <= logReserve {
		t.Errorf("the nodes logged %d bytes, want more than the reserve of %d", logged, logReserve)
	}
}

func TestSlowStormWithGrowingLogLinesIsStopped(t *testing.T) {
	const bytesPerValue = 10
	out := slowStorm(0, func(values int) int { return values * bytesPerValue })
	expectStopped(t, &out, checker.Unknown, `reached the simulator's limit of log output`)
}

func TestUnansweredRequestIsNamedByItsType(t *testing.T) {
	out := runScripted("kafka", func(o *testbench.Options) { o.Rate, o.TimeLimit = 100, 20*time.Second }, func(n *scripted, m *received) {
		switch m.Body.Type {
		case "send":
			n.reply(m, `,"offset":0`)
		case "poll":
			n.reply(m, `,"msgs":{"9":[[0,1]]}`)
		case "list_committed_offsets":
			n.reply(m, `,"offsets":{}`)
		}
	})
	if !strings.Contains(out.Run.Unanswered, "the first was commit_offsets c") {
		t.Errorf("got %q, want commit_offsets to be named as the first request", out.Run.Unanswered)
	}
}
