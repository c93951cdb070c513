// Package active tells which traced actor the calling goroutine is running. It gives a cause to messages and log lines
// for which the program has not named one. No behaviour of an actor depends on it.
package active

import "eddy/internal/goroutine"

// Actor is the *actor.Context of an actor, whatever its message type.
type Actor interface{ Path() string }

var current = goroutine.NewLocal[Actor]()

// Current returns the traced actor whose step the calling goroutine is taking, or nil.
func Current() Actor {
	if a := current.Get(); a != nil {
		return *a
	}
	return nil
}

// Swap sets the actor of the calling goroutine, and returns the previous one. The goroutine must restore that before it
// exits.
func Swap(a *Actor) (previous *Actor) { return current.Swap(a) }
