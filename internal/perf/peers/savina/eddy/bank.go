package main

import (
	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// bank orders a burst of transfers. An account defers other operations until its own transfer is confirmed.
func bank(sys *actor.System, result actor.Ref[int]) {
	completed := spawnSum(sys, suite.Transfers, result)
	accounts := make([]actor.Ref[operation], suite.Accounts)
	for i := range accounts {
		accounts[i] = spawn(sys, numbered("account", i), &account{completed: completed})
	}

	spawnFunc(sys, "teller", func(*actor.Context[signal], signal) {
		random := suite.Rand(1)
		for range suite.Transfers {
			from, to, amount := suite.Transfer(random)
			accounts[from].Send(operation{debit, accounts[to], amount})
		}
	}).Send(signal{})
}

// operation is a step of a transfer between the receiving account and another one.
type operation struct {
	kind   operationKind
	other  actor.Ref[operation]
	amount int
}

type operationKind uint8

const (
	debit operationKind = iota
	credit
	confirm
)

type account struct {
	balance   int
	waiting   bool // a transfer from this account is not confirmed yet
	deferred  []operation
	completed actor.Ref[int]
}

func (a *account) Receive(c *actor.Context[operation], m operation) {
	if m.kind == confirm {
		a.waiting = false
		a.completed.Send(1)
	} else {
		a.deferred = append(a.deferred, m)
	}

	for !a.waiting && len(a.deferred) > 0 {
		next := a.deferred[0]
		a.deferred = a.deferred[1:]
		switch next.kind {
		case debit:
			a.balance -= next.amount
			a.waiting = true
			next.other.Send(operation{credit, c.Self(), next.amount})
		case credit:
			a.balance += next.amount
			next.other.Send(operation{kind: confirm})
		}
	}
}
