// Command thermostat is an introductory example of an actor: a thermostat that cools by one degree within an hour of
// virtual time.
package main

import (
	"fmt"
	"time"

	"eddy/actor"
)

type (
	// message is what a thermostat can be sent. Each message knows its handler.
	message interface {
		handle(*thermostat, *actor.Context[message])
	}
	set     struct{ degrees int }
	current struct{ reply actor.Reply[int] }
	cool    struct{} // sent by a timer
)

// thermostat is the state. Only its actor touches it.
type thermostat struct{ degrees int }

func (t *thermostat) Receive(c *actor.Context[message], m message) { m.handle(t, c) }

func (m set) handle(t *thermostat, c *actor.Context[message]) {
	t.degrees = m.degrees
	c.After(time.Minute, cool{}) // a message to itself, later
}
func (cool) handle(t *thermostat, _ *actor.Context[message])      { t.degrees-- }
func (m current) handle(t *thermostat, _ *actor.Context[message]) { m.reply.Send(t.degrees) }

func newThermostat(*actor.Context[message]) actor.Actor[message] { return &thermostat{} }

func main() {
	simulator := actor.NewSimulator(1) // for the wall clock, pass actor.Live() to NewSystem instead
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "thermostat", newThermostat)
	ref.Send(set{21})
	ask := func(r actor.Reply[int]) message { return current{r} }
	before, _ := actor.Call(ref, time.Second, ask)
	simulator.Run(time.Hour)
	after, err := actor.Call(ref, time.Second, ask)
	fmt.Println(before, after, err)
}
