package sim

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// scripted is a node that replies to init and topology, and passes all other messages to a function.
type scripted struct {
	Process
	simulator *actor.Simulator
	id        string
	out       func([]byte)
	handle    func(n *scripted, m *received)
	lastID    int
}

type received struct {
	Src  string
	Body struct {
		Type  string
		MsgID int `json:"msg_id"`
		Echo  json.RawMessage
	}
}

func (n *scripted) Err() error { return nil }

func (n *scripted) Feed(line []byte) {
	var m received
	if err := json.Unmarshal(line, &m); err != nil {
		panic(err)
	}
	n.after(0, func() {
		if m.Body.Type == "init" || m.Body.Type == "topology" {
			n.reply(&m, "")
		} else {
			n.handle(n, &m)
		}
	})
}

func (n *scripted) after(d time.Duration, f func()) { n.simulator.At(n.simulator.Elapsed()+d, f) }

func (n *scripted) send(to, fields string) {
	n.lastID++
	n.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"msg_id":%d,%s}}`, n.id, to, n.lastID, fields))
}

func (n *scripted) reply(m *received, fields string) {
	n.send(m.Src, fmt.Sprintf(`"type":"%s_ok","in_reply_to":%d%s`, m.Body.Type, m.Body.MsgID, fields))
}

func runScripted(workload string, change func(*testbench.Options), handle func(*scripted, *received)) testbench.Outcome {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.TimeLimit, o.Seed = workload, 2, 5*time.Second, 1
	if change != nil {
		change(&o)
	}
	return Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		return &scripted{simulator: w, id: id, out: out, handle: handle}
	}})
}

func expectStopped(t *testing.T, out *testbench.Outcome, verdict checker.Verdict, pattern string) {
	t.Helper()
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	reasons := report.Reasons(out.Results)
	if out.Results.Valid != verdict || out.ExitStatus() != 1 || Vacuous(out) || !regexp.MustCompile(pattern).MatchString(reasons) {
		t.Errorf("%v, status %d, vacuous %v: %s", out.Results.Valid, out.ExitStatus(), Vacuous(out), reasons)
	}
	if (verdict == checker.Unknown) != (Failure(out) == TooMuchWork) {
		t.Errorf("the failure is %q", Failure(out))
	}
}

const failingCAS = `"type":"cas","key":"sum","from":1,"to":2`

// retrying returns a handler that retries a cas, which lin-kv rejects, the given number of times and otherwise echoes.
func retrying(times int) func(*scripted, *received) {
	return func(n *scripted, m *received) {
		if m.Body.Type == "echo" {
			n.reply(m, `,"echo":`+string(m.Body.Echo))
		}
		if n.id == "n0" && times > 0 && (m.Body.Type == "error" || n.lastID == 2) {
			times--
			n.after(time.Microsecond, func() { n.send("lin-kv", failingCAS) })
		}
	}
}

func TestEndlessRetryIsStoppedAndNamed(t *testing.T) {
	testscale.CheckOnly(t)
	// A run with a fault could be mistaken for a vacuous one.
	partitioned := func(o *testbench.Options) { o.Nemesis = []string{"partition"} }
	out := runScripted("echo", partitioned, retrying(1<<30))
	expectStopped(t, &out, checker.Unknown,
		`^the run was stopped at .*: n0 sent the same cas of key "sum" to lin-kv at least 50,000 times between .* rejected with error 20.*no write or cas of key "sum"`)
	if want := `n0 kept sending the same cas of key "sum" to lin-kv`; out.Run.Storm.Summary != want {
		t.Errorf("the summary is %q, want %q", out.Run.Storm.Summary, want)
	}
	if again := runScripted("echo", partitioned, retrying(1<<30)); again.Run.Storm.Text != out.Run.Storm.Text {
		t.Errorf("a second run gave %s", again.Run.Storm.Text)
	}
}

func TestMaxWorkLetsALongRetryFinish(t *testing.T) {
	testscale.CheckOnly(t)
	out := runScripted("echo", func(o *testbench.Options) { o.MaxWork = 2 }, retrying(60_000))
	if out.Results.Valid != checker.Valid || out.Run.Net.Servers.Sends != 120_000 {
		t.Errorf("%d messages: %s", out.Run.Net.Servers.Sends, report.Reasons(out.Results))
	}
}

// scanning returns a handler that reads the given number of missing keys, one after the other, before it echoes. Each
// node must have one client.
func scanning(keys int) func(*scripted, *received) {
	requests, next := make(map[string]*received), make(map[string]int)
	return func(n *scripted, m *received) {
		if m.Body.Type == "echo" {
			requests[n.id], next[n.id] = m, 0
		}
		if next[n.id]++; next[n.id] <= keys {
			n.send("lin-kv", fmt.Sprintf(`"type":"read","key":%d`, next[n.id]))
		} else {
			n.reply(requests[n.id], `,"echo":`+string(requests[n.id].Body.Echo))
		}
	}
}

func TestStoreReadsThatServeOperationsAreStoppedOnlyByTheTotalBound(t *testing.T) {
	testscale.CheckOnly(t)
	lasting := func(d time.Duration) func(*testbench.Options) {
		return func(o *testbench.Options) { o.NodeCount, o.Rate, o.TimeLimit = 1, 200, d }
	}
	if out := runScripted("echo", lasting(2*time.Second), scanning(400)); out.Results.Valid != checker.Valid || out.Run.Net.Servers.Sends < 200_000 {
		t.Errorf("%d messages: %s", out.Run.Net.Servers.Sends, report.Reasons(out.Results))
	}
	out := runScripted("echo", lasting(time.Minute), scanning(400))
	expectStopped(t, &out, checker.Unknown, `the nodes and services sent each other at least .* while the clients began about`)
	if warnings := strings.Join(out.Meta.Warnings, " "); !strings.Contains(warnings, "--max-work 10") || strings.Contains(warnings, "repeated") {
		t.Errorf("got %q, want a warning that names --max-work 10 and no repetition", warnings)
	}
}

// chatter returns a handler that replies to clients with the given fields, and responds to every message from a
// node with another message.
func chatter(fields func(*received) string) func(*scripted, *received) {
	served := 0
	return func(n *scripted, m *received) {
		if m.Body.Type != "hello" {
			n.reply(m, fields(m))
			if served++; served != 15 {
				return
			}
		}
		n.send(map[string]string{"n0": "n1", "n1": "n0"}[n.id], `"type":"hello"`)
	}
}

func TestStoppedRunIsInvalidOnlyIfItsHistoryAlreadyIs(t *testing.T) {
	testscale.CheckOnly(t)
	for _, c := range []struct {
		workload string
		replies  map[string]string
		want     checker.Verdict
	}{
		{"unique-ids", map[string]string{"generate": `,"id":7`}, checker.Invalid},
		{"broadcast", map[string]string{"read": `,"messages":[]`}, checker.Unknown}, // The values could still arrive.
		{"kafka", map[string]string{"send": `,"offset":0`, "poll": `,"msgs":{}`, "list_committed_offsets": `,"offsets":{}`}, checker.Invalid},
	} {
		oneKey := func(o *testbench.Options) { o.Operations.KeyCount = 1 }
		out := runScripted(c.workload, oneKey, chatter(func(m *received) string { return c.replies[m.Body.Type] }))
		expectStopped(t, &out, c.want, `sent the same hello to n\d at least [\d,]+ times while virtual time stood still`)
		if reasons := report.Reasons(out.Results); strings.Contains(reasons, "lost") || strings.Contains(reasons, "unseen") {
			t.Errorf("%s: got %q, want no reason about lost or unseen values", c.workload, reasons)
		}
	}
}

func TestRunThatIsStoppedWithinItsBoundIsNotBlamedForItsWork(t *testing.T) {
	testscale.CheckOnly(t)
	replies := map[string]string{"send": `,"offset":0`, "poll": `,"msgs":{}`, "list_committed_offsets": `,"offsets":{}`}
	out := runScripted("kafka", func(o *testbench.Options) { o.Rate = 500 }, func(n *scripted, m *received) {
		if m.Body.Type == "note" {
			return
		}
		n.reply(m, replies[m.Body.Type])
		for range 100 {
			n.send("n0", fmt.Sprintf(`"type":"note","number":%d`, n.lastID))
		}
	})
	expectStopped(t, &out, checker.Invalid, "the history was already invalid")
	warnings := strings.Join(out.Meta.Warnings, " ")
	if !strings.Contains(warnings, "no later operation could make it valid") || strings.Contains(warnings, "too much work") {
		t.Errorf("warnings: %s", warnings)
	}
}

func TestStoppedRunNamesValuesThatNoClientAdded(t *testing.T) {
	replies := map[string]string{"read": `,"messages":[-7,-7,-7,-8]`}
	out := runScripted("broadcast", nil, chatter(func(m *received) string { return replies[m.Body.Type] }))
	expectStopped(t, &out, checker.Unknown,
		`Reads had returned 2 values that no client had added, such as -7\. One read had returned 3 copies of the value -7`)
}

func TestEndlessTimersAreStopped(t *testing.T) {
	out := runScripted("echo", nil, func(n *scripted, _ *received) {
		var spin func()
		spin = func() { n.after(time.Nanosecond, spin) }
		spin()
	})
	expectStopped(t, &out, checker.Unknown, `the simulator took about [\d,]+ steps`)
}

// spinning is a node that serves requests, and reports an interrupted loop every 10 ms, as a program that polls does.
type spinning struct{ *scripted }

func (n spinning) Close() {}

func (n spinning) Attach(b Bench) {
	n.after(10*time.Millisecond, func() {
		b.(interface{ Spun() }).Spun()
		n.Attach(b)
	})
}

func TestNodeThatSpinsBetweenRequestsIsStopped(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.TimeLimit, o.Seed = "echo", 1, 5*time.Second, 1
	config := Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		return spinning{&scripted{simulator: w, id: id, out: out, handle: retrying(0)}}
	}}
	out := Run(o, config)
	expectStopped(t, &out, checker.Unknown, `a goroutine of n0 kept running without waiting.* 152 times`)
	o.MaxWork = 10
	if out := Run(o, config); out.Results.Valid != checker.Valid {
		t.Errorf("with a higher bound: %s", report.Reasons(out.Results))
	}
}

// computing is a node that serves requests, and reports a million statements at its start.
type computing struct{ *scripted }

func (n computing) Close() {}

func (n computing) Attach(b Bench) {
	n.after(time.Millisecond, func() { b.(interface{ Computed(string, int) }).Computed("main.go:1", 1e6) })
}

func TestRunThatComputesCanBeInterruptedAfterFewSteps(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.TimeLimit, o.Seed = "echo", 1, time.Second, 1
	out := Run(o, Config{Attend: (*testbench.Runner).Interrupt, Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		return computing{&scripted{simulator: w, id: id, out: out, handle: retrying(0)}}
	}})
	if !out.Interrupted || out.Run.Elapsed > 100*time.Millisecond {
		t.Errorf("the run ended at %v; interrupted: %v", out.Run.Elapsed, out.Interrupted)
	}
}

func TestRecoveryOfYearsEndsQuickly(t *testing.T) {
	long := func(o *testbench.Options) { o.Recovery = 100_000 * time.Hour }
	reply := func(n *scripted, m *received) { n.reply(m, `,"value":[]`) }
	if out := runScripted("g-set", long, reply); out.Err != nil || out.Run.Elapsed < 100_000*time.Hour {
		t.Errorf("without timers, the run ended at %v: %v", out.Run.Elapsed, out.Err)
	}
	out := runScripted("g-set", long, func(n *scripted, m *received) {
		var tick func()
		tick = func() { n.after(time.Second, tick) }
		tick()
		reply(n, m)
	})
	if out.Err == nil || !strings.Contains(out.Err.Error(), "--recovery 100000h0m0s is too long") {
		t.Errorf("with timers, the error is %v", out.Err)
	}
}
