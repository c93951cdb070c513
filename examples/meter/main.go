// Command meter is a whole actor with a ticker. It counts visits to pages, and prints the counts once a second.
package main

import (
	"fmt"
	"time"

	"eddy/actor"
)

// meter is an actor. Only its goroutine calls its methods, so it needs no lock.
type meter struct{ visits map[string]int }

func newMeter(actor.Self[meter]) *meter { return &meter{map[string]int{}} }

func (m *meter) visit(page string) { m.visits[page]++ }
func (m *meter) tick()             { fmt.Println(m.visits) }

func main() {
	simulator := actor.NewSimulator(1) // With actor.Live(), the same actors run in real time.
	sys := actor.NewSystem("site", simulator)
	ref := actor.Spawn(sys, "meter", actor.Own(newMeter))
	actor.SpawnTicker(sys, "ticker", time.Second, actor.Tick((*meter).tick), ref)
	for _, page := range []string{"home", "news", "home"} {
		ref.Send(actor.To((*meter).visit)(page))
		simulator.Run(time.Second)
	}
}
