// Package node runs Maelstrom nodes that consist of actors. It reads messages from standard input, decodes them with
// package wire, and routes them by type to the mailboxes of a service's actors. One actor writes all output.
//
// Package [eddy/actor/node/task] adds sequential request handlers, which are the simplest way to write a node. A
// service whose actors receive the requests directly needs only these names:
//
//   - A [Service] spawns the actors of a [Node] and declares its routes. It begins with [Node.UseRecommended].
//   - [Route] and [Handle] deliver messages of one type to an actor, each as a [Request] that the actor replies to.
//     [HandleByKey] delivers them to the shard that owns their key.
//   - [Node.Send] sends a message to another node, and [RPC] sends a request whose reply arrives as a message.
//   - [Run] runs a service on standard input and output, and [Simulate] runs it in a deterministic simulation.
//
// A minimal node looks like this:
//
//	node.Run(func(n *node.Node) error {
//		n.UseRecommended()
//		to := actor.Spawn(n, "echo", newEcho)
//		node.Handle(n, "echo", to, func(r node.Request[body, body]) message { ... })
//		return nil
//	}, node.Options{})
//
// # The path of a message
//
//	stdin -> edge (may wait) -> the actor of its route -> stdout (a sink)
//	                         -> rpc, the request table, if it is a reply
//
// Messages from one sender reach an actor in the order in which they were read. Messages that arrive before init are
// queued until it has been handled.
//
// # Guarantees
//
//   - No input terminates the node. If the sender expects a reply, the node replies to a malformed or oversized line
//     with error 12, to an unknown type with error 10, and to a request whose handler panics with error 13. It logs
//     each of these in one line.
//   - The node never replies to a message without a msg_id, or to a client that has timed out. After such a reply,
//     Maelstrom would ignore this node.
//   - It encodes each line once, keeps integers exact, and never writes partial lines.
//   - When the input ends, it handles and replies to everything that it has read before it exits. A request to which
//     no actor has replied by then gets error 13, and one that is still waiting for init gets error 11.
//   - After [Options.Stop], it rejects new requests, lets its service hand over its data, and exits in a bounded time.
//     It fails the requests that remain in the same way, as it does when it exits because an actor has failed.
//
// # Overload
//
// The edge is the set of queues between the input and the mailboxes. A message waits there while the actors have a
// backlog. The node goes on reading, and serves replies first, then peers, and then clients. If it knows that its
// clients have timeouts ([Node.RejectOverload]), it replies with error 11 to a request that it cannot serve by its
// [Request.Deadline]; see also [Node.MayWait]. Otherwise it slows down its input. docs/decisions/admission.md has the
// rules and their limits.
//
// # Running a node
//
// A node runs either live, on standard input and output ([Run]), or simulated, together with other nodes in one process
// and in virtual time ([Simulate]). Its actors are the same in both cases.
//
// The protocol is specified in Maelstrom's doc/protocol.md and doc/services.md. The error type and the error codes come
// from Maelstrom's Go library. That library's Node takes a lock for each send and starts a goroutine for each message,
// so this package replaces it.
//
// # Limits of an exit
//
// Handing over data, draining mailboxes, stopping actors and flushing output each take up to Options.DrainFor (5 s). A
// stop gives a request of a MayWait type only 250 ms from its arrival.
//
// The requests that remain get error 13. A peer that calls with Retry tries again after this error, but not after an
// error 13 with another cause.
//
// An actor that sends a message every few milliseconds looks busy, and can delay the exit by 5 s.
//
// # Long values in Eddy's services
//
// A value that cannot be replicated within --line-max, including about 600 bytes of overhead, gets error 12. Give all
// nodes the same limit.
package node
