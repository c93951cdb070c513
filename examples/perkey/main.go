// Perkey starts one actor per key on demand, and stops it when it is idle. Each account collects its deposits, and
// hands them to a ledger when it stops, so the memory follows the active accounts.
//
// An idle account does not stop itself, because it would then reject a deposit that is already in flight. It asks the
// bank, which is its only sender. The bank stops it, and holds further deposits until it has terminated.
package main

import (
	"errors"
	"fmt"
	"log"
	"slices"
	"time"

	"eddy/actor"
)

const idleTimeout = time.Second

type (
	// message is what the bank can be sent. An account gets only deposit and idle.
	message interface {
		handle(*bank, *actor.Context[message])
	}
	deposit struct {
		key    string
		amount int
		reply  actor.Reply[struct{}]
	}
	idle  struct{ key string }
	ended struct{ key string }

	// statement is what the ledger can be sent: the deposits that one actor has applied.
	statement struct {
		key     string
		amounts []int
	}
)

// bank routes each deposit to the actor of its key.
type bank struct {
	ledger   actor.Ref[statement]
	options  []actor.Option // for each account
	accounts map[string]*route
}

// route is the bank's entry for an account whose termination has not been reported yet.
type route struct {
	to       actor.Ref[message]
	stopping bool
	held     []deposit // for the key's next actor
}

func newBank(ledger actor.Ref[statement], options ...actor.Option) actor.Constructor[message] {
	return func(*actor.Context[message]) actor.Actor[message] {
		return &bank{ledger: ledger, options: options, accounts: make(map[string]*route)}
	}
}

func (b *bank) Receive(c *actor.Context[message], m message) { m.handle(b, c) }

func (d deposit) handle(b *bank, c *actor.Context[message]) {
	r := b.open(c, d.key)
	delivery := actor.Stopped
	if !r.stopping {
		delivery = r.to.TryForward(d, d.reply) // The account may also have terminated after a failure.
	}
	switch delivery {
	case actor.Stopped:
		d.reply.Keep(c) // If the bank stops first, the deposit fails instead of timing out.
		r.held = append(r.held, d)
	case actor.Rejected, actor.Dropped:
		d.reply.Fail(actor.ErrFull)
	}
}

// open returns the route for a key, and starts its actor if there is none.
func (b *bank) open(c *actor.Context[message], key string) *route {
	if b.accounts[key] == nil {
		name := fmt.Sprintf("%q", key) // Not every key is a valid name.
		to := actor.Spawn(c, name, newAccount(key, c.Self(), b.ledger), b.options...)
		actor.Watch(c, to, func(actor.Ended) message { return ended{key} })
		b.accounts[key] = &route{to: to}
	}
	return b.accounts[key]
}

func (m idle) handle(b *bank, _ *actor.Context[message]) {
	if r := b.accounts[m.key]; r != nil { // The message may be older than a restart of the bank.
		r.stopping = true
		r.to.Stop() // The account first handles the deposits that it has been sent.
	}
}

func (m ended) handle(b *bank, c *actor.Context[message]) {
	held := b.accounts[m.key].held
	delete(b.accounts, m.key)
	for _, d := range held {
		d.handle(b, c)
	}
}

// account is the actor of one key.
type account struct {
	bank  actor.Ref[message]
	timer actor.Timer
	statement
}

func newAccount(key string, bank actor.Ref[message], ledger actor.Ref[statement]) actor.Constructor[message] {
	return func(c *actor.Context[message]) actor.Actor[message] {
		a := &account{bank: bank, timer: c.After(idleTimeout, idle{key}), key: key}
		c.Cleanup(func() { ledger.Send(statement{key, slices.Clone(a.amounts)}) }) // This also runs before a restart.
		return a
	}
}

func (a *account) Receive(c *actor.Context[message], m message) {
	switch m := m.(type) {
	case deposit:
		a.amounts = append(a.amounts, m.amount)
		a.timer.Cancel()
		a.timer = c.After(idleTimeout, idle{a.key})
		m.reply.Send(struct{}{})
	case idle:
		a.bank.Send(m)
	}
}

func main() {
	simulator := actor.NewSimulator(1) // actor.Live() runs the same actors
	sys := actor.NewSystem("bank", simulator)
	ledger := actor.Spawn(sys, "ledger", func(*actor.Context[statement]) actor.Actor[statement] {
		return actor.Func[statement](func(c *actor.Context[statement], s statement) { fmt.Println(c.Elapsed(), s.key, s.amounts) })
	})
	bank := actor.Spawn(sys, "bank", newBank(ledger, actor.EndsAlone()))
	for i, key := range []string{"ann", "ann", "bob", "ann"} {
		_, err := actor.Call(bank, time.Second, func(r actor.Reply[struct{}]) message { return deposit{key, i + 1, r} })
		if err != nil {
			log.Fatal(err)
		}
		simulator.Run(600 * time.Millisecond)
	}
	bank.Stop() // The ledger must outlive the accounts.
	if err := errors.Join(bank.Await(time.Second), sys.Stop(time.Second)); err != nil {
		log.Fatal(err)
	}
}
