package task_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type amount struct {
	Amount int `json:"amount"`
}

// note is an argument with a view of its own.
type note string

func (n note) View() string { return "the note " + string(n) }

type purse struct {
	self  actor.Self[purse]
	coins []int
}

func newPurse(self actor.Self[purse]) *purse { return &purse{self: self, coins: []int{10}} }

func (p *purse) take(a amount) (amount, error) {
	var rejection *node.Error // A nil one counts as success.
	switch {
	case a.Amount < 0:
		panic("negative amount")
	case a.Amount > p.coins[0]:
		rejection = node.Errorf(maelstrom.PreconditionFailed, "too much")
	default:
		p.coins[0] -= a.Amount
	}
	return amount{p.coins[0]}, rejection
}

func (p *purse) close(node.None) (node.None, error) {
	p.self.Stop()
	return node.None{}, nil
}

func (p *purse) annotate(note, amount) {}

func (p *purse) keep(coins []int) (node.None, error) {
	p.coins = coins
	return node.None{}, nil
}

func servePurse(n *node.Node) error {
	owner := actor.Spawn(n, "purse", actor.Own(newPurse))
	task.Handle(n, "take", func(t *task.Task, a amount) (amount, error) {
		owner.Send(actor.With((*purse).annotate, note("rent"))(a))
		return task.Ask(t, owner, (*purse).take, a)
	})
	task.Handle(n, "close", func(t *task.Task, none node.None) (node.None, error) {
		return task.Ask(t, owner, (*purse).close, none)
	})
	task.Handle(n, "share", func(t *task.Task, _ node.None) (node.None, error) {
		coins := []int{1}
		_, err := task.Each(t, []int{0, 1}, func(step int) (node.None, error) {
			if step == 0 {
				return task.Ask(t, owner, (*purse).keep, coins)
			}
			coins[0]++ // The message of the first step is in the mailbox.
			return node.None{}, nil
		})
		return node.None{}, err
	})
	return nil
}

func TestAskReturnsTheResultTheErrorThePanicOrTheStop(t *testing.T) {
	c := start(t, servePurse)
	for _, step := range []struct{ request, want string }{
		{`"type":"take","amount":3`, `"amount":7`},
		{`"type":"take","amount":8`, `"code":22`},
		{`"type":"take","amount":-1`, `negative amount`},
		{`"type":"take","amount":0`, `"amount":10`},
		{`"type":"close"`, `close_ok`},
		{`"type":"take","amount":0`, actor.ErrStopped.Error()},
	} {
		wantReply(t, c.Call("n0", step.request), step.want)
	}
}

func TestSimulatorChecksTheBodyOfAsk(t *testing.T) {
	c := start(t, servePurse)
	c.Simulator.CheckRules()
	c.Restart("n0")
	c.Run(time.Second)

	c.Must("n0", `"type":"share"`)

	all := c.Simulator.Violations()
	if len(all) != 1 || !strings.Contains(all[0].Text, "the message purse.keep") {
		t.Fatalf("got %v, want one violation that names the method", all)
	}
	if !strings.Contains(all[0].Position, "ask_test.go") {
		t.Errorf("the send is at %s, want this file", all[0].Position)
	}
}

func TestTraceShowsTheMethodAndArgumentsOfAskAndWith(t *testing.T) {
	const in = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"take","msg_id":1,"amount":3}}
`
	var logged bytes.Buffer
	log, records, flush := node.NewTracedLog(&logged, zapcore.WarnLevel)
	trace := node.TraceOptions{Mode: node.TraceFull, To: records}
	err := node.Run(servePurse, node.Options{In: strings.NewReader(in), Out: io.Discard, Log: log, Trace: trace})
	flush()
	if err != nil {
		t.Fatal(err)
	}

	for method, parts := range map[string][]string{
		"purse.take":     {`"body":{"Amount":3}`},
		"purse.annotate": {`"body":{"Value":"rent","Argument":{"Amount":3}}`, `"text":"the note rent"`},
	} {
		_, record, _ := strings.Cut(logged.String(), `"type":"`+method+`"`)
		record, _, _ = strings.Cut(record, "\n")
		for _, want := range parts {
			if !strings.Contains(record, want) {
				t.Errorf("the record of %s is missing %s: %s", method, want, record)
			}
		}
	}
}
