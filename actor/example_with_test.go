package actor_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

type (
	warehouse struct{ stock int }
	auditor   struct{ self actor.Self[auditor] }
)

func (w *warehouse) count(r actor.Reply[int]) { r.Send(w.stock) }

func (a *auditor) audit(w actor.Ref[actor.Method[warehouse]]) {
	actor.Ask(a.self, w, time.Second, actor.To((*warehouse).count), actor.With((*auditor).counted, w.Path()))
}

func (a *auditor) counted(name string, answer actor.Answer[int]) { fmt.Println(name, answer.Value) }

func ExampleWith() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("shop", simulator)
	north := actor.Spawn(sys, "north", actor.Own(func(actor.Self[warehouse]) *warehouse { return &warehouse{7} }))
	ref := actor.Spawn(sys, "auditor", actor.Own(func(self actor.Self[auditor]) *auditor { return &auditor{self} }))

	ref.Send(actor.To((*auditor).audit)(north))
	simulator.Run(time.Second)
	// Output: north 7
}
