package cli

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/cli/command"
	"eddy/testbench"
	"eddy/workload/report"
)

// polite is an actor that replies to an echo only after the other node has agreed. If both nodes ask at the same time,
// they reject each other's requests, and retry after the same pause.
type polite struct {
	node    *node.Node
	waiting []politeEcho
	asking  bool
}

type (
	politeMessage interface {
		handle(*polite, *actor.Context[politeMessage])
	}
	politeEcho struct{ node.Request[echoed, echoed] }
	politeAsk  struct {
		node.Request[node.None, node.None]
	}
	politeNo struct {
		node.Request[node.None, node.None]
	}
	politeYes struct {
		node.Request[node.None, node.None]
	}
	politeRest struct{}
	echoed     struct {
		Echo json.RawMessage `json:"echo"`
	}
)

func (p *polite) Receive(c *actor.Context[politeMessage], m politeMessage) { m.handle(p, c) }

func (p *polite) broadcast(what string) {
	for _, id := range p.node.IDs() {
		if id != p.node.ID() {
			p.node.Send(id, what, node.None{})
		}
	}
}

func (p *polite) ask() {
	if len(p.waiting) > 0 && !p.asking {
		p.asking = true
		p.broadcast("ask")
	}
}

func (m politeEcho) handle(p *polite, _ *actor.Context[politeMessage]) {
	p.waiting = append(p.waiting, m)
	p.ask()
}

func (m politeAsk) handle(p *polite, _ *actor.Context[politeMessage]) {
	if p.asking {
		p.broadcast("no")
		return
	}
	p.broadcast("yes")
}

func (m politeYes) handle(p *polite, _ *actor.Context[politeMessage]) {
	for _, w := range p.waiting {
		w.Reply(w.Body)
	}
	p.waiting, p.asking = nil, false
}

func (m politeNo) handle(p *polite, c *actor.Context[politeMessage]) {
	p.asking = false
	c.After(3*time.Millisecond, politeRest{})
}

func (politeRest) handle(p *polite, _ *actor.Context[politeMessage]) { p.ask() }

func servePolitely(n *node.Node) error {
	to := actor.Spawn(n, "polite", func(*actor.Context[politeMessage]) actor.Actor[politeMessage] { return &polite{node: n} })
	node.Route[politeEcho](n, "echo", to)
	node.Route[politeAsk](n, "ask", to)
	node.Route[politeYes](n, "yes", to)
	node.Route[politeNo](n, "no", to)
	return nil
}

func TestNodesThatBlockEachOtherOnlyWithoutJitterAreToldSo(t *testing.T) {
	t.Parallel()
	s := builtin.Echo()
	s.Flags = service.Fixed(servePolitely)
	p, err := newProgram([]Service{s}, "")
	if err != nil {
		t.Fatal(err)
	}
	o := testbench.Defaults(p.Workloads)
	o.NodeCount, o.Rate, o.LatencyMs, o.TimeLimit, o.Seed = 2, 100, 2, 10*time.Second, 1
	o.IdealDelivery = true // Otherwise a client request would wait behind the other node's message.
	made, err := p.NewSimulation(o, nil, report.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	out := made.Run()
	command.ExplainRun(made, &out)
	if text := strings.Join(out.Meta.Warnings, "\n"); out.Results.Stats.InfoCount == 0 || !strings.Contains(text, "with --jitter 1ms") {
		t.Errorf("%d requests without a reply; %s", out.Results.Stats.InfoCount, text)
	}
}
