// Package actors_test has short programs that show the runtime. docs/actors.md names them, and go test runs them.
package actors_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

type (
	// message is what a counter can be sent. Each message handles itself, in the counter's goroutine.
	message interface{ handle(*counter) }
	add     struct{ n int }
	total   struct{ reply actor.Reply[int] }
)

// counter is the actor: its state.
type counter struct{ sum int }

func (a *counter) Receive(_ *actor.Context[message], m message) { m.handle(a) }

func (m add) handle(a *counter)   { a.sum += m.n }
func (m total) handle(a *counter) { m.reply.Send(a.sum) }

// newCounter makes one, at its spawn and again at each restart.
func newCounter(*actor.Context[message]) actor.Actor[message] { return &counter{} }

func Example_counter() {
	sys := actor.NewSystem("n1", actor.Live())
	counter := actor.Spawn(sys, "counter", newCounter)
	counter.Send(add{40})
	counter.Send(add{2})
	sum, err := actor.Call(counter, time.Second, func(r actor.Reply[int]) message { return total{r} })
	fmt.Println(sum, err)
	fmt.Println(sys.Stop(time.Second))
	// Output:
	// 42 <nil>
	// <nil>
}
