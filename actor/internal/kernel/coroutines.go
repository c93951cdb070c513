package kernel

import "time"

// This file supports actors that run parts of their steps in coroutines, as package task does.

// ActorOf returns the actor of an *actor.Context or an actor.Ref. Package actor sets it.
var ActorOf func(public any) *Actor

// Joiner is implemented by the hooks and queues that recognise their actor by its goroutine.
type Joiner interface{ Join() (leave func()) }

// Enter makes traces, recordings and the simulator's checks attribute what the calling goroutine does to the actor. The
// goroutine must run only while a step of the actor waits for it, and must call leave before it exits.
func (a *Actor) Enter() (leave func()) {
	var joined []func()
	join := func(part any) {
		if j, ok := part.(Joiner); ok {
			joined = append(joined, j.Join())
		}
	}

	// The simulator recognises an actor's goroutine through its queue, and traces and recordings through their hooks.
	join(a.box.queue)
	for _, hook := range a.hooks.list() {
		join(hook)
	}

	return func() {
		for _, leave := range joined {
			leave()
		}
	}
}

// Closable is implemented by the queues of an executor that can be closed while its actors are still running.
type Closable interface {
	// OnClose calls release if the executor is closed before cancel has been called.
	OnClose(release func()) (cancel func())
}

// ReportPanic records the panic that is being recovered, and returns it as an error. The actor does not fail.
func (a *Actor) ReportPanic(messageType string, value any) error {
	failure := Recovered(a.id.path, value)
	err := a.id.sys.owner.PanicError(failure)
	a.record(&Event{Kind: EventPanic, Err: err, Panic: failure, Type: messageType})
	return err
}

// Sleeper is implemented by actors whose coroutines may wait for a timer while they handle a request.
type Sleeper interface{ Sleeping() Sleeps }

// Sleeps describes such waits. They count as outstanding requests in [Stats], so that a node waits for them at the end
// of its input.
type Sleeps struct {
	Count int
	Until time.Duration // no wait ends later than this; 0 if there is none
}
