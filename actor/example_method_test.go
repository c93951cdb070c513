package actor_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

// lamp is the state of an actor whose messages are its methods.
type lamp struct {
	self       actor.Self[lamp]
	brightness int
}

func (l *lamp) dim(brightness int) {
	l.brightness = brightness
	l.self.After(time.Minute, actor.Tick((*lamp).switchOff))
}

func (l *lamp) switchOff()              { l.brightness = 0 }
func (l *lamp) look(r actor.Reply[int]) { r.Send(l.brightness) }

func ExampleOwn() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "lamp", actor.Own(func(self actor.Self[lamp]) *lamp { return &lamp{self: self} }))

	ref.Send(actor.To((*lamp).dim)(70))
	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
	simulator.Run(time.Hour)
	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
	// Output:
	// 70 <nil>
	// 0 <nil>
}
