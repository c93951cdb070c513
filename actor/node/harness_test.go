package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

const initLine = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2","n3"]}}`

// Maelstrom's error codes.
const (
	codeTimeout            = 0
	codeNotSupported       = 10
	codeUnavailable        = 11
	codeMalformed          = 12
	codeCrash              = 13
	codeKeyMissing         = 20
	codePreconditionFailed = 22
)

// The values of the argument create of a compare-and-set.
const (
	createIfMissing = true
	mustExist       = false
)

// sampleAll is the value of TraceOptions.Sample that traces every request.
const sampleAll = 1

// echoBody holds any JSON.
type echoBody struct {
	Echo wire.Raw `json:"echo" wire:"required"`
}

// numberBody holds an integer as an int64, as a counting service would.
type numberBody struct {
	N int64 `json:"n" wire:"required"`
}

type (
	echoRequest   = node.Request[echoBody, echoBody]
	numberRequest = node.Request[numberBody, numberBody]
	noneRequest   = node.Request[node.None, node.None]
)

// echoService is a service that echoes echo and number requests, and panics on a panic request.
func echoService(n *node.Node) error {
	to := actor.Spawn(n, "parrot", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch r := m.(type) {
			case echoRequest:
				r.Reply(r.Body)
			case numberRequest:
				r.Reply(r.Body)
			case noneRequest:
				panic("told to")
			}
		})
	}, actor.Restarts(3, actor.DefaultRestartWindow))
	node.Handle(n, "echo", to, func(r echoRequest) any { return r })
	node.Handle(n, "number", to, func(r numberRequest) any { return r })
	node.Handle(n, "panic", to, func(r noneRequest) any { return r })
	return nil
}

// outputLine is one line that a node wrote.
type outputLine struct {
	Src  string                     `json:"src"`
	Dest string                     `json:"dest"`
	Body map[string]json.RawMessage `json:"body"`
}

// read parses the lines that a node wrote. Each must be a complete message.
func read(t testing.TB, out []byte) []outputLine {
	t.Helper()
	var all []outputLine
	if len(out) > 0 && out[len(out)-1] != '\n' {
		t.Fatalf("the output ends inside a line: %q", tail(out))
	}

	for line := range bytes.Lines(out) {
		var s outputLine
		if err := json.Unmarshal(line, &s); err != nil {
			t.Fatalf("%q is not a message: %v", line, err)
		}
		if s.Src == "" || s.Dest == "" || s.Body == nil {
			t.Fatalf("got %q, want a message with src, dest and body", line)
		}
		all = append(all, s)
	}
	return all
}

func tail(b []byte) []byte { return b[max(len(b)-200, 0):] }

func (s outputLine) String() string {
	body, _ := json.Marshal(s.Body)
	return s.Src + "->" + s.Dest + " " + string(body)
}

// text returns the raw JSON of a body field, or "" if the field is missing.
func (s outputLine) text(field string) string { return string(s.Body[field]) }

func (s outputLine) typ() string { return strings.Trim(s.text("type"), `"`) }

// fields returns the sorted names of the body's fields.
func (s outputLine) fields() []string {
	var names []string
	for name := range s.Body {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// replyTo returns the reply to a request, or nil if there is none. It fails the test if there are two.
func replyTo(t testing.TB, all []outputLine, src string, id int) *outputLine {
	t.Helper()
	var found *outputLine
	for i, s := range all {
		if s.Dest == src && s.text("in_reply_to") == fmt.Sprint(id) {
			if found != nil {
				t.Fatalf("request %d of %s has two replies: %v and %v", id, src, *found, s)
			}
			found = &all[i]
		}
	}
	return found
}

// wantError fails the test unless the reply to a request is an error with the given code.
func wantError(t testing.TB, all []outputLine, src string, id, code int) {
	t.Helper()
	a := replyTo(t, all, src, id)
	if a == nil || a.typ() != "error" || a.text("code") != fmt.Sprint(code) {
		t.Errorf("request %d of %s got the reply %v, want error %d", id, src, a, code)
	}
}

// wantEcho fails the test unless the reply to an echo request holds the given value.
func wantEcho(t testing.TB, all []outputLine, src string, id int, value string) {
	t.Helper()
	a := replyTo(t, all, src, id)
	if a == nil || a.typ() != "echo_ok" || a.text("echo") != value {
		t.Errorf("request %d of %s got the reply %v, want the echo of %s", id, src, a, value)
	}
}

// wantReplyType fails the test unless a request has a reply of the given type.
func wantReplyType(t testing.TB, all []outputLine, src string, id int, typ string) {
	t.Helper()
	if reply := replyTo(t, all, src, id); reply == nil || reply.typ() != typ {
		t.Errorf("request %d of %s got the reply %v, want %s", id, src, reply, typ)
	}
}

// wantAnyReply fails the test unless a request has a reply.
func wantAnyReply(t testing.TB, all []outputLine, src string, id int) {
	t.Helper()
	if replyTo(t, all, src, id) == nil {
		t.Errorf("request %d of %s got no reply, want one in %v", id, src, all)
	}
}

// wantNoReply fails the test if a request has a reply.
func wantNoReply(t testing.TB, all []outputLine, src string, id int) {
	t.Helper()
	if reply := replyTo(t, all, src, id); reply != nil {
		t.Errorf("request %d of %s got the reply %v, want none", id, src, reply)
	}
}

// wantErrorText fails the test unless err is an error that contains the given text.
func wantErrorText(t testing.TB, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %q", err, text)
	}
}

// afterInit returns an input that consists of init and the lines.
func afterInit(lines ...string) string { return joinLines(append([]string{initLine}, lines...)...) }

// joinLines returns the lines as one input, with a line feed after each.
func joinLines(lines ...string) string { return strings.Join(lines, "\n") + "\n" }

// request returns the line for a request from client c1.
func request(id int, typ, fields string) string {
	return fmt.Sprintf(`{"src":"c1","dest":"n1","body":{"type":%q,"msg_id":%d%s}}`, typ, id, fields)
}

func echo(id int, value string) string { return request(id, "echo", `,"echo":`+value) }

// noneLeft waits until the number of goroutines has dropped to before, and fails the test if it does not.
func noneLeft(t testing.TB, before int) {
	t.Helper()
	const interval, timeout = 10 * time.Millisecond, 30 * time.Second
	for range timeout / interval {
		if runtime.NumGoroutine() <= before {
			return
		}
		time.Sleep(interval)
	}

	stacks := make([]byte, 1<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	t.Fatalf("%d goroutines are running, want at most %d:\n%s", runtime.NumGoroutine(), before, stacks)
}

// logged returns a logger whose entries the test can inspect.
func logged(level zapcore.Level) (*zap.Logger, *observer.ObservedLogs) {
	core, seen := observer.New(level)
	return zap.New(core), seen
}

// outcome is the result of running a whole node.
type outcome struct {
	out []outputLine
	raw []byte
	err error
	log *observer.ObservedLogs
}

// run runs a whole node on the given input.
func run(t testing.TB, service node.Service, o node.Options, input string) outcome {
	t.Helper()
	var out bytes.Buffer
	log, seen := logged(zapcore.DebugLevel)
	o.In = strings.NewReader(input)
	o.Out = &out
	o.Log = log

	err := node.Run(service, o)
	return outcome{read(t, out.Bytes()), out.Bytes(), err, seen}
}

// runLines runs the echoService on an init followed by lines, and fails the test if the node exits with an error.
func runLines(t testing.TB, lines ...string) outcome {
	t.Helper()
	got := run(t, echoService, node.Options{}, afterInit(lines...))
	if got.err != nil {
		t.Fatalf("the node exited with %v, want no error", got.err)
	}
	return got
}

// warnings returns the log lines that are visible at the default level.
func (o outcome) warnings() []string {
	var lines []string
	for _, e := range o.log.All() {
		if e.Level >= zapcore.WarnLevel {
			lines = append(lines, fmt.Sprint(e.Level, " ", e.Message, " ", e.ContextMap()))
		}
	}
	return lines
}
