// Command meter is a whole actor with a ticker. It counts visits to pages, and prints the counts once a second.
package main

import (
	"fmt"
	"time"

	"eddy/actor"
)

type (
	message interface{ handle(*meter) } // Sending any other type is a compile error.
	visit   struct{ page string }
	tick    struct{}
)

// meter is the state. Only its actor's goroutine touches it, so it needs no lock.
type meter struct{ visits map[string]int }

func newMeter(*actor.Context[message]) actor.Actor[message]    { return &meter{map[string]int{}} }
func (m *meter) Receive(_ *actor.Context[message], in message) { in.handle(m) }

func (v visit) handle(m *meter) { m.visits[v.page]++ }
func (tick) handle(m *meter)    { fmt.Println(m.visits) }

func main() {
	simulator := actor.NewSimulator(1) // With actor.Live(), the same actors run in real time.
	sys := actor.NewSystem("site", simulator)
	ref := actor.Spawn(sys, "meter", newMeter)
	actor.SpawnTicker[message](sys, "ticker", time.Second, tick{}, ref)
	for _, page := range []string{"home", "news", "home"} {
		ref.Send(visit{page})
		simulator.Run(time.Second)
	}
}
