// Package active records which traced actor the calling goroutine is running. It gives a cause to messages and log
// lines for which the program has not named one. No behaviour of an actor depends on it.
package active

import "eddy/internal/actorkit/goroutine"

// Actor is the *actor.Context of an actor, whatever its message type.
type Actor interface{ Path() string }

// Actors holds the running actors of one trace. There is no such table for the whole process, because its channels
// would belong to whichever bubble of package synctest happened to create them.
type Actors struct{ local goroutine.Local[Actor] }

// New returns a table in which no goroutine is running an actor.
func New() Actors { return Actors{goroutine.NewLocal[Actor]()} }

// Keeper is implemented by an actor.Tracer that provides the table, so that it can look up actors itself.
type Keeper interface{ ActiveActors() Actors }

// Current returns the actor whose step the calling goroutine is taking, or nil.
func (all Actors) Current() Actor {
	if a := all.local.Get(); a != nil {
		return *a
	}
	return nil
}

// Swap sets the actor of the calling goroutine, and returns the previous one. The goroutine must restore that before it
// exits.
func (all Actors) Swap(a *Actor) (previous *Actor) { return all.local.Swap(a) }
