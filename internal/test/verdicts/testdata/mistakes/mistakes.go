// Package mistakes has a node for each kind of evidence that fails a run.
package mistakes

import (
	"errors"
	"log"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// Service returns the node that makes the named mistake. For any other name, it returns a correct echo node.
func Service(mistake string) node.Service {
	switch mistake {
	case "zero-for-null":
		return serveRegisters
	case "only-zero":
		return serveCounter
	case "slow":
		return serveBroadcast
	case "shared-write":
		return serveLending
	}

	return func(n *node.Node) error {
		auditor := actor.Spawn(n, "audit", actor.Own(func(self actor.Self[audit]) *audit {
			a := &audit{self: self, node: n, mistake: mistake}
			actor.Invariant(self, "one request", a.checkCount)
			return a
		}))
		owner := actor.Spawn(n, "echoer", actor.Own(func(actor.Self[echoer]) *echoer {
			return &echoer{audit: auditor, mistake: mistake}
		}))
		node.Handle(n, "echo", owner, actor.To((*echoer).echo))
		node.Accept(n, "storm", auditor, (*audit).storm)
		return nil
	}
}

type text struct {
	Echo string `json:"echo"`
}

// echoer makes the mistakes that a client sees.
type echoer struct {
	audit   actor.Ref[actor.Method[audit]]
	mistake string
	seen    int
}

func (e *echoer) echo(r node.Request[text, text]) {
	e.seen++
	e.audit.Send(actor.To((*audit).note)(e.seen))

	switch {
	case e.mistake == "wrong" && e.seen == 2:
		r.Reply(text{"something else"})
	case e.mistake == "no-reply" && e.seen == 2:
	default:
		r.Reply(r.Body)
	}
}

// audit makes the mistakes that no client sees, each at the second request.
type audit struct {
	self    actor.Self[audit]
	node    *node.Node
	mistake string
	seen    int
}

func (a *audit) note(number int) {
	a.seen = number
	if number != 2 {
		return
	}

	switch a.mistake {
	case "exit":
		log.Fatal("giving up") // Unlike os.Exit, this ends only one node in the simulator's process.
	case "panic":
		panic("out of order")
	case "unknown-address":
		a.node.Send("nobody", "hello", node.None{})
	case "race":
		race()
	case "block":
		<-make(chan struct{})
	case "sleep":
		time.Sleep(60 * time.Millisecond)
	case "storm":
		a.storm(node.None{})
	}
}

func (a *audit) storm(node.None) {
	for range 2 {
		a.node.Send(a.node.ID(), "storm", node.None{})
	}
}

func (a *audit) checkCount() error {
	if a.mistake == "invariant" && a.seen > 1 {
		return errors.New("there was a second request")
	}
	return nil
}

func race() {
	count := 0
	for range 2 {
		go func() { count++ }()
	}
}
