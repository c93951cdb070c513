// Package actor is an actor runtime that is built on channels. An actor owns a piece of state and runs in one
// goroutine. Other code reaches that state only by sending the actor messages of its message type.
//
// Most programs need only these names:
//
//   - [NewSystem] creates a tree of actors, and [Spawn] starts an [Actor] in it. [System.Stop] finishes their
//     work, and terminates them.
//   - [Own] makes an actor of a struct, whose methods are then its messages; see [To] and [Tick].
//   - [Ref] is the typed sending half of an actor's mailbox. [Ref.Send] sends a message.
//   - [Ask] sends a request from a handler, and [Call] sends one from outside the actors. The receiver responds through
//     a [Reply].
//   - [Context] gives an actor time, randomness, timers and access to other actors.
//   - [Live] and [NewSimulator] return the two executors.
//
// Because an actor sees the world only through its Context, the same code runs on both executors. [Live] gives each
// actor a goroutine and uses the wall clock. A [Simulator] runs all actors of all nodes in one goroutine, in virtual
// time. A simulation is deterministic: the same seed gives the same run, byte for byte.
//
// # A first actor
//
// An actor is a struct, and its messages are its methods. Only the actor's goroutine calls them, so they need no lock.
// [Self] is the actor's Context, with which this lamp sets a timer:
//
//	type lamp struct {
//		self       actor.Self[lamp]
//		brightness int
//	}
//
//	func (l *lamp) dim(brightness int) {
//		l.brightness = brightness
//		l.self.After(time.Minute, actor.Tick((*lamp).switchOff))
//	}
//
//	func (l *lamp) switchOff()              { l.brightness = 0 }
//	func (l *lamp) look(r actor.Reply[int]) { r.Send(l.brightness) }
//
//	func newLamp(self actor.Self[lamp]) *lamp { return &lamp{self: self} }
//
// [Spawn] starts the actor and returns its Ref. [To] makes the message that calls a method with an argument, and [Tick]
// the one for a method without arguments. This program prints 70, and after an hour of virtual time it prints 0. The
// actor runs unchanged on [Live].
//
//	simulator := actor.NewSimulator(1)
//	sys := actor.NewSystem("house", simulator)
//	ref := actor.Spawn(sys, "lamp", actor.Own(newLamp))
//
//	ref.Send(actor.To((*lamp).dim)(70))
//	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
//	simulator.Run(time.Hour)
//	fmt.Println(actor.Call(ref, time.Second, actor.To((*lamp).look)))
//
// A handler never blocks. To send a request to another actor, it calls [Ask]; the reply, the rejection or the timeout
// arrives later as a message. [Do] runs blocking work, such as I/O, concurrently with the actor, and its result arrives
// as a message too. [SpawnTicker] sends a message periodically. An actor supervises the actors that it spawns on its
// Context. [Func] turns a function into an actor, and [SpawnShards] divides keys among several actors of one type. Each
// of these has an example.
//
// # Message types
//
// An actor can instead declare a message type, and implement [Actor]. That suits an actor that passes its messages on
// to interchangeable parts, or that treats all of them alike before or after it handles them. If each message has its
// handler as a method, sending a value that the actor cannot handle is a compile error:
//
//	type (
//		// message is what a thermostat can be sent.
//		message interface {
//			handle(*thermostat, *actor.Context[message])
//		}
//		set     struct{ degrees int }
//		current struct{ reply actor.Reply[int] }
//		cool    struct{} // sent by a timer
//	)
//
//	// thermostat is the state.
//	type thermostat struct{ degrees int }
//
//	func (t *thermostat) Receive(c *actor.Context[message], m message) { m.handle(t, c) }
//
//	func (m set) handle(t *thermostat, c *actor.Context[message]) {
//		t.degrees = m.degrees
//		c.After(time.Minute, cool{}) // a message to itself, later
//	}
//	func (cool) handle(t *thermostat, _ *actor.Context[message])      { t.degrees-- }
//	func (m current) handle(t *thermostat, _ *actor.Context[message]) { m.reply.Send(t.degrees) }
//
//	func newThermostat(*actor.Context[message]) actor.Actor[message] { return &thermostat{} }
//
// # Other ways to send and ask
//
// [Ref.Send], [Ask] and [Call] cover nearly every program, and a trace finds their senders and causes by itself. Each
// of the other functions is for one situation:
//
//   - [Ref.Forward]: a router passes a request on, which must fail if the next actor does not handle it.
//   - [Ref.TryForward]: the sender keeps the message if the receiver has terminated, to send it elsewhere.
//   - [Ref.SendWait]: code outside actors should wait while the mailbox is full.
//   - [CallContext]: the caller has a context instead of a timeout, as an HTTP handler does.
//   - [AskFor]: a component of an actor handles the reply in a callback, without a message type for it.
//   - [AskBy], with [ToMessage]: a library sends a request for an actor whose message type it does not know.
//   - [Ref.SendFrom]: a transport passes on a message that already has an ID in a trace.
//
// # Guarantees
//
// These hold on every executor. docs/decisions/contract.md has the complete list.
//
//   - A send does not block a handler, and it returns what happened to the message ([Delivery]).
//   - An actor handles messages and replies in the order in which they were sent.
//   - No message is lost silently. If an actor does not handle a message, that is reported to the message ([Refusable])
//     or the requester ([Ask]), and counted ([Stats]).
//   - Replies, timers and the termination of other actors ([Watch]) arrive as messages in the actor's own mailbox, even
//     if it is full.
//   - Every request ends: with a reply, a failure or its timeout.
//
// # Failure
//
// A panic terminates one incarnation of one actor. The actor then restarts: its children stop, its cleanups run
// ([Context.Cleanup]), its constructor runs again, and the messages in its mailbox are kept. Siblings that depend on
// each other can restart together ([OneForAll]). When an actor exhausts its restart budget ([Restarts]), its parent
// fails, and so on up to the root, which terminates the [System] with an error.
//
// An actor that stops handles its queued messages, rejects new ones and stops its children, kind by kind or one at a
// time ([StopInReverse]). A system that stops first waits until all its actors are idle. A stop has a deadline, after
// which it returns the paths of the actors that are still busy. [Ref.Await] waits for one actor to terminate.
//
// # Rules
//
// A handler must not block. A Context must not leave its actor, and an actor must not modify memory that it shares with
// another actor through a message. These checks find violations:
//
//   - [Simulator.CheckRules] reports shared memory and blocking calls in a simulation.
//   - [Simulator.Guard] returns an error, with the stack, when a simulated handler does not return.
//   - A watchdog reports live handlers that do not return; see [WithWatchdog].
//
// # Testing
//
// Different seeds of a [Simulator] give different interleavings. [Explore] runs a small program in every order,
// including those in which an actor is slow. An [Invariant] is a condition on the states of actors that a simulation
// checks after every step.
//
// # Recording and replay
//
// A live run is not deterministic, but it can be reproduced. [StartRecording] runs a [Program] live and records its
// inputs, the order of its messages, its clock readings and its random seeds. [NewReplay] executes the recording again,
// one step at a time, and [System.States] returns the state of each actor between steps. I/O must go through [Do] or
// [External] so that its results are recorded.
//
// # Reading the source
//
// This package holds the public types. Begin with context.go, ref.go, ask.go and system.go. Tickers, [Do] and tracing
// are built here, on the interfaces of internal/kernel, which has the mailboxes, the life cycle and the live executor.
// Packages internal/sim, internal/replay and internal/monitor add the simulator, recordings and metrics.
//
// # Channels only
//
// Outside its tests, this project imports neither sync nor sync/atomic; a test enforces that. Go implements channels
// with locks and atomic operations, so this is a rule about how code is written and not a claim that it is lock-free.
// docs/decisions/channels.md lists the places where the runtime goes beyond plain channels.
package actor
