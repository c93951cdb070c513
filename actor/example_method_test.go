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

func newLamp(self actor.Self[lamp]) *lamp { return &lamp{self: self} }

func ExampleOwn() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "lamp", actor.Own(newLamp))

	ref.Send(actor.To((*lamp).dim)(70))
	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
	simulator.Run(time.Hour)
	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
	// Output:
	// 70 <nil>
	// 0 <nil>
}

// The result of To can be kept, and used for many messages.
func ExampleTo() {
	sys := actor.NewSystem("house", actor.NewSimulator(1))
	ref := actor.Spawn(sys, "lamp", actor.Own(newLamp))

	dim := actor.To((*lamp).dim)
	ref.Send(dim(30))
	ref.Send(dim(50))
	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
	// Output: 50 <nil>
}

func ExampleTick() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "lamp", actor.Own(newLamp))
	actor.SpawnTicker(sys, "saver", 10*time.Second, actor.Tick((*lamp).switchOff), ref)

	ref.Send(actor.To((*lamp).dim)(70))
	simulator.Run(15 * time.Second)
	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
	// Output: 0 <nil>
}
