// Package chat_test has a chat room. The room and each guest are actors; a guest that leaves or stops is forgotten.
package chat_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

type (
	// message is what a room can be sent.
	message interface {
		handle(*room, *actor.Context[message])
	}
	join struct {
		name  string
		guest actor.Ref[line]
	}
	say  struct{ name, text string }
	left struct{ name string } // the guest has left, or its actor has terminated

	line string // what a guest can be sent
)

// room owns the list of guests, in the order in which they came.
type room struct{ guests []join }

func (r *room) Receive(c *actor.Context[message], m message) { m.handle(r, c) }

func (m join) handle(r *room, c *actor.Context[message]) {
	r.tell(line(m.name + " joins"))
	r.guests = append(r.guests, m)
	actor.Watch(c, m.guest, func(actor.Ended) message { return left{m.name} })
}

func (m say) handle(r *room, _ *actor.Context[message]) { r.tell(line(m.name + ": " + m.text)) }

func (m left) handle(r *room, c *actor.Context[message]) {
	for i, g := range r.guests {
		if g.name == m.name {
			actor.Unwatch(c, g.guest)
			r.guests = append(r.guests[:i], r.guests[i+1:]...)
			break
		}
	}
	r.tell(line(m.name + " leaves"))
}

func (r *room) tell(l line) {
	for _, g := range r.guests {
		g.guest.Send(l)
	}
}

func newGuest(name string) actor.Constructor[line] {
	return func(*actor.Context[line]) actor.Actor[line] {
		return actor.Func[line](func(_ *actor.Context[line], l line) { fmt.Printf("(%s reads) %s\n", name, l) })
	}
}

func Example() {
	simulator := actor.NewSimulator(1) // actor.Live() runs the same room
	sys := actor.NewSystem("chat", simulator)
	lobby := actor.Spawn(sys, "room", func(*actor.Context[message]) actor.Actor[message] { return &room{} })
	ann, bob := actor.Spawn(sys, "ann", newGuest("ann")), actor.Spawn(sys, "bob", newGuest("bob"))
	for _, m := range []message{join{"ann", ann}, join{"bob", bob}, say{"bob", "hello"}, left{"bob"}, join{"bob", bob}} {
		lobby.Send(m)
		simulator.Run(time.Second)
	}
	bob.Stop()
	simulator.Run(time.Second)
	// Output:
	// (ann reads) bob joins
	// (ann reads) bob: hello
	// (bob reads) bob: hello
	// (ann reads) bob leaves
	// (ann reads) bob joins
	// (ann reads) bob leaves
}
