package node_test

import (
	"bytes"
	"io"
	"runtime"
	"strings"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/task"
	"eddy/actor/node/wire"
)

func (a *account) crash(node.None) { panic("crash") }

func (a *account) greet(r node.Request[node.None, map[string]string]) {
	r.Reply(map[string]string{"hello": r.From})
}

func serveAccount(n *node.Node) error {
	owner := actor.Spawn(n, "account", actor.Own(newAccount))
	node.Acknowledge(n, "topology")
	node.Accept(n, "deposit", owner, (*account).deposit)
	node.Accept(n, "crash", owner, (*account).crash)
	node.Serve(n, "withdraw", owner, (*account).withdraw)
	node.Handle(n, "greet", owner, actor.To((*account).greet))
	return nil
}

func TestMethodsServeRequests(t *testing.T) {
	c := nodetest.New(t, 1, serveAccount, 1)
	c.AllowPanics = true
	for _, step := range []struct{ request, field, want string }{
		{`"type":"topology","topology":{"n0":[]}`, "type", "topology_ok"},
		{`"type":"deposit","amount":7`, "type", "deposit_ok"},
		{`"type":"deposit"`, "code", "12"},
		{`"type":"withdraw","amount":12`, "amount", "5"},
		{`"type":"withdraw","amount":6`, "code", "22"},
		{`"type":"greet"`, "hello", "c1"},
		{`"type":"crash"`, "code", "13"},
		{`"type":"withdraw","amount":0`, "amount", "10"},
	} {
		if got := c.Call("n0", step.request).Text(step.field); got != step.want {
			t.Errorf("%s: %s is %s, want %s", step.request, step.field, got, step.want)
		}
	}
}

func TestMethodThatTakesARequestIsRejectedByAccept(t *testing.T) {
	const in = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}` + "\n"
	service := func(n *node.Node) error {
		node.Accept(n, "greet", actor.Spawn(n, "account", actor.Own(newAccount)), (*account).greet)
		return nil
	}

	err := node.Run(service, node.Options{In: strings.NewReader(in), Out: io.Discard, Log: zap.NewNop()})
	if want := "account.greet takes a Request"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q in it", err, want)
	}
}

func TestLogNamesAMethodWithItsArgumentAndAnErrorThatNobodyReceives(t *testing.T) {
	const in = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"n2","dest":"n1","body":{"type":"withdraw","amount":16}}
`
	var logged bytes.Buffer
	log, records, flush := node.NewTracedLog(&logged, zapcore.WarnLevel)
	trace := node.TraceOptions{Mode: node.TraceFull, To: records}
	err := node.Run(serveAccount, node.Options{In: strings.NewReader(in), Out: io.Discard, Log: log, Trace: trace})
	flush()
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []string{`"type":"account.withdraw"`, `{"From":"n2","Body":{"Amount":16}}`, "the balance is 10"} {
		if !strings.Contains(logged.String(), want) {
			t.Errorf("the log is missing %s:\n%s", want, &logged)
		}
	}
}

func (a *account) reflect[T any](body T) (T, error) { return body, nil }

func TestTraceNamesAGenericMethodByItsStateAndRequest(t *testing.T) {
	const in = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1,"echo":1}}
`
	service := func(n *node.Node) error {
		node.Serve(n, "echo", actor.Spawn(n, "account", actor.Own(newAccount)), (*account).reflect[echoed])
		return nil
	}

	var logged bytes.Buffer
	log, records, flush := node.NewTracedLog(&logged, zapcore.WarnLevel)
	trace := node.TraceOptions{Mode: node.TraceFull, To: records}
	err := node.Run(service, node.Options{In: strings.NewReader(in), Out: io.Discard, Log: log, Trace: trace})
	flush()
	if err != nil {
		t.Fatal(err)
	}

	if want := `"type":"account@echo"`; !strings.Contains(logged.String(), want) {
		t.Errorf("the log is missing %s:\n%s", want, &logged)
	}
}

type echoed struct {
	Echo wire.Raw `json:"echo" wire:"required"`
}

// echoer is an owner that counts its requests.
type echoer struct{ count int }

func (e *echoer) echo(body echoed) (echoed, error) {
	e.count++
	return body, nil
}

// echoCall is the message with which a task calls an echoer.
type echoCall struct {
	body  echoed
	reply actor.Reply[echoed]
}

func (e *echoer) Receive(_ *actor.Context[echoCall], m echoCall) {
	e.count++
	m.reply.Send(m.body)
}

func echoingByMethod(n *node.Node) error {
	owner := actor.Spawn(n, "echo", actor.Own(func(actor.Self[echoer]) *echoer { return &echoer{} }))
	node.Serve(n, "echo", owner, (*echoer).echo)
	return nil
}

func echoingByTask(n *node.Node) error {
	owner := actor.Spawn(n, "echo", func(*actor.Context[echoCall]) actor.Actor[echoCall] { return &echoer{} })
	task.Handle(n, "echo", func(t *task.Task, body echoed) (echoed, error) {
		return task.Call(t, owner, func(r actor.Reply[echoed]) echoCall { return echoCall{body, r} })
	})
	return nil
}

// BenchmarkRequestToOwner runs 200,000 requests in memory, alternately through [node.Serve] and through [task.Handle]
// with [task.Call]. It uses one core, so that the elapsed time is the CPU time of the whole node.
//
//	go test -run '^$' -bench RequestToOwner -benchtime 10x ./actor/node
func BenchmarkRequestToOwner(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	running := func(service node.Service) *measured {
		return &measured{run: func(in io.Reader, out io.Writer) error {
			return node.Run(service, node.Options{In: in, Out: out})
		}}
	}
	in := echoInput()
	byMethod := running(echoingByMethod)
	byTask := running(echoingByTask)

	for b.Loop() {
		byMethod.turn(b, in)
		byTask.turn(b, in)
	}

	byMethod.report(b, "method")
	byTask.report(b, "task")
	b.ReportMetric(byMethod.took.Seconds()/byTask.took.Seconds(), "share-of-time")
	b.ReportMetric(0, "ns/op") // The total for both is meaningless.
}
