// Package node runs Maelstrom nodes that consist of actors. It reads messages from standard input, decodes them with
// package wire, and routes them by type to the mailboxes of a service's actors. One actor writes all output.
//
// Most nodes need only these names:
//
//   - A [Service] spawns the actors of a [Node] and declares its routes.
//   - [Serve] and [Accept] deliver messages of one type to a method of an actor, and reply for it. [Acknowledge] only
//     replies.
//   - [Handle] and [Route] deliver them as a [Request], which has the sender, and to which the actor replies itself.
//     [HandleByKey] delivers them to the shard that owns their key.
//   - [Node.Send] sends a message to another node, and [RPC] sends a request whose reply arrives as a message.
//   - [Run] runs a service on standard input and output, and [Simulate] runs it in a deterministic simulation.
//
// A minimal node looks like this:
//
//	node.Run(func(n *node.Node) error {
//		owner := actor.Spawn(n, "set", actor.Own(newSet))
//		node.Accept(n, "add", owner, (*set).add)
//		node.Serve(n, "read", owner, (*set).read)
//		return nil
//	}, node.Options{})
//
// Package [eddy/actor/node/task] adds sequential handlers, for requests that wait for a store or a peer.
//
// A node runs either live, on standard input and output, or simulated, together with other nodes in one process and in
// virtual time. Its actors are the same in both cases.
//
// The protocol is specified in Maelstrom's doc/protocol.md and doc/services.md. The error type and the error codes come
// from Maelstrom's Go library. That library's Node takes a lock for each send and starts a goroutine for each message,
// so this package replaces it.
//
// # Guarantees
//
//   - Messages from one sender reach an actor in the order in which they were read. Messages that arrive before init
//     are queued until it has been handled.
//   - No input terminates the node. If the sender expects a reply, the node replies to a malformed or oversized line
//     with error 12, to an unknown type with error 10, and to a request whose handler panics with error 13. It logs
//     each of these in one line.
//   - A value that cannot be encoded, or an empty destination, fails only its own reply, message or call. The actor
//     keeps its state. The node logs the failure as a panic, so it fails a test.
//   - The node never replies to a message without a msg_id, or to a client that has timed out. After such a reply,
//     Maelstrom would ignore this node. If no client is waiting, as when the input is a regular file, no request is
//     late; see [Options.ClientTimeout].
//   - It encodes each line once, keeps integers exact, and never writes partial lines.
//
// # Overload
//
// Admission control keeps queues between the input and the mailboxes. A message waits there while the actors have a
// backlog. The node goes on reading, and serves replies first, then peers, and then clients. If it knows that its
// clients have timeouts ([Node.RejectOverload]), it replies with error 11 to a request that it cannot serve by its
// [Request.Deadline]; see also [Node.MayWait]. Otherwise it slows down its input. docs/decisions/admission.md has the
// rules and their limits.
//
// # Lines of packages log and slog
//
// On every engine, a traced node stamps the lines of packages log and log/slog: each becomes a JSON line with its time
// and node, and in a full trace with its actor and cause. A line that is a JSON object keeps its fields. The node
// writes the line before the call returns, so an exit or a kill loses none. These lines stay as they are:
//
//   - those of an untraced process, and those before [Run];
//   - those of a logger, an output or a slog handler that the program creates;
//   - all lines of a process that runs several nodes, or whose node uses neither stdin nor stdout.
//
// If nodes share the simulator's process, the command says on stderr where their lines go as soon as a node logs one.
// With --quiet, it does so only at the first error.
//
// # Exit
//
// When the input ends, the node handles and replies to everything that it has read before it exits. After
// [Options.Stop], it first rejects new requests and lets its service hand over its data. Such a stop gives a request of
// a [Node.MayWait] type only 250 ms from its arrival. Run handles no signals itself; the command serve of package
// [eddy/cli] closes Options.Stop on SIGTERM.
//
// Handing over data, draining mailboxes, stopping actors and flushing output each take up to [Options.DrainFor], which
// is 5 s by default. An actor that sends a message every few milliseconds looks busy, and can make the drain last that
// long.
//
// If no client is waiting, the exit waits for the reader of the output without a limit. While requests are open, the
// drain also waits for timers, and goes on until none of the requests has had a reply for three times DrainFor. The
// time in which it waits for a running actor, or for work of [actor.Do], does not count. A handler whose sleep would
// outlast that limit may finish it, and then has DrainFor. That happens only once between two replies, so a loop that
// polls comes to an end. The drain never waits longer than 60 times DrainFor for a reply. If only requests of
// [Node.MayWait] are open, it waits for DrainFor in all. Options.Stop ends these waits.
//
// However the node exits, even because an actor has failed, a request to which no actor has replied gets error 13, and
// a client's request that still waits for init or for admission gets error 11. A peer that calls with a [Retry] tries
// again after this error 13, but not after one with another cause. At the end of its input, the node logs a warning if
// clients get this error.
//
// # Reading the source
//
// design.go follows a request and an exit through the files of this package, and names the owners of its state.
package node
