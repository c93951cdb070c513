package node_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/nodestate"
)

// probe is a service with one actor that runs the test's functions.
type probe struct {
	*singleNode
	node  *node.Node
	ref   actor.Ref[any]
	calls []outcomeOf // in order of completion
}

// outcomeOf is the outcome of one call.
type outcomeOf struct {
	name  string
	value string
	err   error
	at    time.Duration
}

func (p *probe) service(n *node.Node) error {
	p.node = n
	p.ref = actor.Spawn(n, "probe", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case func(*actor.Context[any]):
				m(c)
			case outcomeOf:
				m.at = c.Elapsed()
				p.calls = append(p.calls, m)
			}
		})
	})
	return nil
}

// newProbe returns an initialised node n1 that is alone in a simulator.
func newProbe(seed uint64, o node.Options) *probe {
	p := &probe{}
	w := actor.NewSimulator(seed)
	p.singleNode = begin(w, "n1", p.service, o)
	p.Feed([]byte(initLine))
	w.Run(0)

	// Discard the reply to init.
	p.output = nil
	p.at = nil
	return p
}

// do runs f inside the actor.
func (p *probe) do(f func(*actor.Context[any])) {
	p.ref.Send(f)
	p.simulator.Run(0)
}

// call sends a request and records its outcome under a name.
func (p *probe) call(name string, call node.Call) {
	p.do(func(c *actor.Context[any]) {
		node.RPC(c, p.node, call, func(a actor.Answer[echoBody]) any {
			return outcomeOf{name: name, value: string(a.Value.Echo), err: a.Err}
		})
	})
}

// feedReply feeds the node a reply to the i-th line that it wrote.
func (p *probe) feedReply(i int, from, body string) {
	id := p.output[i].text("msg_id")
	p.Feed(fmt.Appendf(nil, `{"src":%q,"dest":"n1","body":{"in_reply_to":%s%s}}`, from, id, body))
	p.simulator.Run(0)
}

// want fails the test unless the calls had these outcomes, in this order.
func (p *probe) want(t *testing.T, outcomes ...outcomeOf) {
	t.Helper()
	same := slices.EqualFunc(p.calls, outcomes, func(a, b outcomeOf) bool {
		sameError := errors.Is(a.err, b.err) || fmt.Sprint(a.err) == fmt.Sprint(b.err)
		return a.name == b.name && a.value == b.value && a.at == b.at && sameError
	})
	if !same {
		t.Errorf("the outcomes of the calls are\n%v\nwant\n%v", p.calls, outcomes)
	}
}

const ms = time.Millisecond

var call = node.Call{Dest: "n2", Type: "echo", Fields: map[string]any{"echo": 7}, Within: 300 * ms}

func TestCallIsSentOnceAndGetsItsReply(t *testing.T) {
	p := newProbe(1, node.Options{})
	p.call("a", call)
	if len(p.output) != 1 {
		t.Fatalf("the node wrote %v, want one request", p.output)
	}
	sent := p.output[0]
	if want := []string{"echo", "msg_id", "type"}; !slices.Equal(sent.fields(), want) {
		t.Fatalf("the request has the fields %q, want %q", sent.fields(), want)
	}
	if sent.Dest != "n2" || sent.text("echo") != "7" {
		t.Fatalf("the request is %v, want an echo of 7 to n2", sent)
	}

	p.simulator.Run(100 * ms)
	p.feedReply(0, "n2", `,"type":"echo_ok","echo":[1,"a"]`)
	p.simulator.Run(time.Hour)
	p.want(t, outcomeOf{"a", `[1,"a"]`, nil, 100 * ms})
	if len(p.output) != 1 {
		t.Errorf("the node wrote %v, want only the request", p.output)
	}
}

func TestErrorReplyFailsCallEvenWithCodeZero(t *testing.T) {
	for _, code := range []int{0, 1, 10, 11, 12, 13, 14, 20, 21, 22, 30, 1000, -1} {
		p := newProbe(1, node.Options{})
		p.call("a", call)
		p.feedReply(0, "n2", fmt.Sprintf(`,"type":"error","code":%d,"text":"why"`, code))
		p.want(t, outcomeOf{"a", "", node.Errorf(code, "why"), 0})
	}
}

func TestMalformedErrorReplyBecomesError13(t *testing.T) {
	for _, body := range []string{
		``, `,"text":"why"`, `,"code":"20"`, `,"code":null`, `,"code":1.5`, `,"code":20,"text":7`,
	} {
		p := newProbe(1, node.Options{})
		p.call("a", call)
		p.feedReply(0, "n2", `,"type":"error"`+body)
		if len(p.calls) != 1 || code(p.calls[0].err) != codeCrash {
			t.Errorf("an error with %s: the outcomes are %v, want one error %d", body, p.calls, codeCrash)
		}
	}
}

func TestUndecodableReplyIsAnError(t *testing.T) {
	p := newProbe(1, node.Options{})
	p.call("a", call)
	p.feedReply(0, "n2", `,"type":"echo_ok"`)

	if len(p.calls) != 1 {
		t.Fatalf("the outcomes are %v, want one", p.calls)
	}
	wantErrorText(t, p.calls[0].err, `"echo" is missing`)
}

func TestCallFailsAtItsDeadline(t *testing.T) {
	short := call
	short.Within = 20 * ms
	byDefault := call
	byDefault.Within = 0

	p := newProbe(1, node.Options{})
	p.call("a", call)
	p.call("b", short)
	p.call("c", byDefault)
	p.simulator.Run(time.Hour)

	p.want(t, outcomeOf{"b", "", actor.ErrTimeout, 20 * ms}, outcomeOf{"a", "", actor.ErrTimeout, 300 * ms},
		outcomeOf{"c", "", actor.ErrTimeout, node.WithinDefault})
}

func TestLateRepliesAreDroppedAndCounted(t *testing.T) {
	log, seen := logged(zapcore.InfoLevel)
	p := newProbe(1, node.Options{Log: log})
	p.call("a", call)
	p.simulator.Run(time.Second)
	for range 5 {
		p.feedReply(0, "n2", `,"type":"echo_ok","echo":1`)
	}

	p.call("b", call)
	p.feedReply(1, "n2", `,"type":"echo_ok","echo":2`)
	p.feedReply(1, "n2", `,"type":"echo_ok","echo":3`) // a duplicate reply
	p.want(t, outcomeOf{"a", "", actor.ErrTimeout, 300 * ms}, outcomeOf{"b", "2", nil, time.Second})

	counts := ""
	for _, e := range seen.All() {
		counts += fmt.Sprint(e.ContextMap()["count"], " ")
	}
	if counts != "1 2 4 " {
		t.Errorf("6 late replies were logged at the counts %q, want 1, 2 and 4", counts)
	}
}

func TestTimedOutCallsLeakNothing(t *testing.T) {
	p := newProbe(1, node.Options{})
	const calls = 1000
	retried := call
	retried.Retry = node.DefaultRetry
	for range calls {
		p.call("a", retried)
	}
	p.simulator.Run(time.Hour)

	if len(p.calls) != calls {
		t.Errorf("%d calls have an outcome, want %d", len(p.calls), calls)
	}
	for _, s := range p.Stats() {
		if s.Asking != 0 || s.Waiting != 0 {
			t.Errorf("%s still has %d requests open and %d messages waiting, want none", s.Path, s.Asking, s.Waiting)
		}
	}
	if p.simulator.Step() {
		t.Error("an hour later there is still something to do")
	}
}

func TestReplyFromWrongNodeIsIgnored(t *testing.T) {
	p := newProbe(1, node.Options{})
	p.call("a", call)
	p.feedReply(0, "n3", `,"type":"echo_ok","echo":"wrong"`)
	p.feedReply(0, "c1", `,"type":"error","code":20`)
	p.want(t)
	p.feedReply(0, "n2", `,"type":"echo_ok","echo":"right"`)
	p.want(t, outcomeOf{"a", `"right"`, nil, 0})
}

// tries returns the times at which the node sent its lines to n2, in milliseconds.
func (p *probe) tries() []int64 {
	var all []int64
	for _, at := range p.at {
		all = append(all, at.Milliseconds())
	}
	return all
}

func TestRetriesBackOffAndKeepTheirMsgID(t *testing.T) {
	for name, c := range map[string]struct {
		retry node.Retry
		tries []int64
	}{
		"never":                {node.Retry{}, []int64{0}},
		"doubling":             {node.Retry{First: 100 * ms, Factor: 2}, []int64{0, 100, 300, 700, 1500}},
		"doubling unless told": {node.Retry{First: 100 * ms}, []int64{0, 100, 300, 700, 1500}},
		"steady": {
			node.Retry{First: 300 * ms, Factor: 1}, []int64{0, 300, 600, 900, 1200, 1500, 1800},
		},
		"bounded": {
			node.Retry{First: 100 * ms, Factor: 3, Max: 400 * ms}, []int64{0, 100, 400, 800, 1200, 1600},
		},
		"bounded from the first":   {node.Retry{First: 900 * ms, Max: 600 * ms}, []int64{0, 600, 1200, 1800}},
		"a factor that is none":    {node.Retry{First: 100 * ms, Factor: math.NaN()}, []int64{0, 100, 300, 700, 1500}},
		"a factor beyond all time": {node.Retry{First: 100 * ms, Factor: math.Inf(1)}, []int64{0, 100}},
	} {
		p := newProbe(1, node.Options{})
		p.call("a", node.Call{Dest: "n2", Type: "echo", Within: 2 * time.Second, Retry: c.retry})
		p.simulator.Run(time.Hour)

		if !slices.Equal(p.tries(), c.tries) {
			t.Errorf("%s: tried at %v ms, expected %v", name, p.tries(), c.tries)
		}
		for _, s := range p.output {
			if s.String() != p.output[0].String() {
				t.Errorf("%s: the tries differ: %v and %v", name, p.output[0], s)
			}
		}
		p.want(t, outcomeOf{"a", "", actor.ErrTimeout, 2 * time.Second})
	}
}

func TestRetriesStopAfterReply(t *testing.T) {
	p := newProbe(1, node.Options{})
	p.call("a", node.Call{Dest: "n2", Type: "echo", Within: time.Minute, Retry: node.Retry{First: 100 * ms}})
	p.simulator.Run(350 * ms)
	p.feedReply(1, "n2", `,"type":"echo_ok","echo":1`)
	p.simulator.Run(time.Hour)
	p.want(t, outcomeOf{"a", "1", nil, 350 * ms})
	if want := []int64{0, 100, 300}; !slices.Equal(p.tries(), want) {
		t.Errorf("tried at %v ms, want %v", p.tries(), want)
	}
}

func TestJitterStaysWithinItsFraction(t *testing.T) {
	const seeds = 30
	tries := func(seed uint64, jitter float64) []int64 {
		p := newProbe(seed, node.Options{})
		retry := node.Retry{First: time.Second, Factor: 1, Jitter: jitter}
		p.call("a", node.Call{Dest: "n2", Type: "echo", Within: time.Minute, Retry: retry})
		p.simulator.Run(time.Hour)
		return p.tries()
	}

	runs := map[string]bool{}
	for seed := range uint64(seeds) {
		first := tries(seed, 0.2)
		if !slices.Equal(first, tries(seed, 0.2)) {
			t.Errorf("seed %d gives two different runs", seed)
		}
		runs[fmt.Sprint(first)] = true

		for i := 1; i < len(first); i++ {
			if wait := first[i] - first[i-1]; wait < 799 || wait > 1201 {
				t.Errorf("seed %d: a wait of %d ms, expected 800 to 1200", seed, wait)
			}
		}

		wild := tries(seed, 50) // A jitter above 1 counts as 1.
		for i := 1; i < len(wild); i++ {
			if wait := wild[i] - wild[i-1]; wait > 2001 {
				t.Errorf("seed %d: a wait of %d ms, expected at most 2000", seed, wait)
			}
		}
	}

	if len(runs) != seeds {
		t.Errorf("got %d different runs, want %d, one for each seed", len(runs), seeds)
	}
}

func TestRPCEncodesFieldsImmediately(t *testing.T) {
	p := newProbe(1, node.Options{})
	fields := map[string]any{"echo": 1}
	p.do(func(c *actor.Context[any]) {
		retried := node.Call{Dest: "n2", Type: "echo", Fields: fields, Retry: node.Retry{First: 100 * ms}}
		node.RPC(c, p.node, retried, func(a actor.Answer[echoBody]) any { return a })
		fields["echo"] = 2
	})
	p.simulator.Run(time.Hour)

	if len(p.output) < 3 {
		t.Fatalf("got %d tries, want at least 3", len(p.output))
	}
	for _, s := range p.output {
		if s.text("echo") != "1" {
			t.Errorf("a try is %v, want an echo of 1", s)
		}
	}
}

func TestInvalidCallFailsOnlyItself(t *testing.T) {
	p := newProbe(1, node.Options{})
	p.call("a", call)
	p.call("fields", node.Call{Dest: "n2", Type: "echo", Fields: map[string]any{"echo": make(chan int)}})
	p.call("nobody", node.Call{Type: "echo"})
	if len(p.output) != 1 {
		t.Errorf("the node has sent %v, want only the valid call", p.output)
	}

	p.feedReply(0, "n2", `,"type":"echo_ok","echo":1`)
	p.want(t, outcomeOf{"fields", "", nodestate.ErrUnsendable, 0}, outcomeOf{"nobody", "", nodestate.ErrUnsendable, 0},
		outcomeOf{"a", "1", nil, 0})
	for _, s := range p.Stats() {
		if s.Restarts != 0 {
			t.Errorf("%s was restarted %d times, want no restart", s.Path, s.Restarts)
		}
	}
}

func TestMsgIDsAreNotReusedAfterKillWithClockSkew(t *testing.T) {
	w := actor.NewSimulator(1)
	used := map[string]bool{}
	for _, ahead := range []time.Duration{0, 0, -10 * time.Second, -10 * time.Second, time.Hour} {
		p := &probe{}
		p.singleNode = begin(w, "n1", p.service, node.Options{})
		p.SetClock(ahead)
		p.Feed([]byte(initLine))
		w.Run(10 * ms)

		for range 10 {
			p.call("a", call)
		}

		for _, s := range p.output[1:] {
			if id := s.text("msg_id"); used[id] {
				t.Errorf("msg_id %s was used by an earlier incarnation", id)
			} else {
				used[id] = true
			}
		}
		p.Kill()
	}

	if len(used) != 50 {
		t.Errorf("the calls have %d different IDs, want 50", len(used))
	}
}
