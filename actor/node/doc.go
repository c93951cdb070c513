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
// The remaining sections are for those who change this package.
//
// # The path of a request
//
// References run in one direction, from left to right. The actors have only the Node.
//
//	stdin -> driver -> admitter -> ingress -> Node
//	                                  |- the actor of the request's route -> the actor stdout -> stdout
//	                                  `- the actor rpc, if the message is a reply
//
// [Run] builds these parts, starts a goroutine for the input, and waits for a reason to exit. The first message, init,
// calls the service (ingress.startService), which declares the routes. A client's request then takes these steps:
//
//  1. The input's goroutine reads a line and decodes its envelope (liveInput.readAll and receive).
//  2. The admitter offers the message to its admission.Controller (admitter.receive and offer). Usually it goes on
//     immediately (admitter.release). Otherwise it waits in the admitter, until admitter.serve releases or rejects it.
//  3. The ingress records the message if the node is being recorded, and looks up its route (ingress.take, deliver and
//     dispatch).
//  4. It decodes the fields, lists the request in the ledger (ingress.routeRequest), and puts it into the actor's
//     mailbox (typedRoute.send). The input's goroutine goes on to the next line.
//  5. The actor calls [Request.Reply]. That encodes the reply in the actor's goroutine, and sends the line to the actor
//     stdout (origin.finish and send).
//  6. That actor reports to the admitter that the request is no longer in progress, and buffers the line
//     (writer.Receive). When its mailbox is empty, it reports the request to the ledger, and writes (writer.flush).
//
// Read the files in this order:
//
//	run.go           builds a live node; options.go has its options
//	input.go         the driver of a live node
//	slot.go          how its goroutines pass the admitter to each other
//	admitter.go      connects the node to internal/admission; queues.go measures its queues for that package
//	ingress.go       routes messages; initialise.go handles init
//	handle.go        the type route, and Handle, which declares one; route.go has its shorthand Route
//	routetable.go    the routes of a node, and how Handle passes one to them
//	declarations.go  what a service declares about its input
//	ledger.go        the requests that have no reply yet
//	node.go          what the actors share
//	request.go       a request as an actor sees it; reply.go sends its reply
//	writer.go        the actor stdout
//	mistakes*.go     the warnings about mistakes in the program
//	signals.go       how actors report to the admitter and the ledger
//
// # The path of an exit
//
// The goroutine that has called Run takes the node through these phases (liveExit.await in exit_live.go). An orderly
// stop begins with the first, the end of the input with the second, and the failure of an actor with the third.
//
//  1. The hand-over closes the admitter to new requests, and polls the service until its peers have its data
//     (orderlyStop.step in exit_handover.go). The node must go on reading its peers' replies, so each step borrows the
//     admitter. The last step keeps it, which ends the reading.
//  2. The drain polls the actors until they are idle (drainer.step in exit_drain.go). If no client is waiting,
//     patientexit.go extends this phase and the last.
//  3. The actors stop (liveExit.stopActors).
//  4. The ledger sends an error for each request that is still open (admitter.failRemaining in exit_substitute.go).
//     From the first phase on, it also does so for a client that would otherwise time out.
//  5. The actor stdout flushes its lines, and stops.
//
// # State
//
// Each entry names a piece of state, the type that holds it, its owner, and how other goroutines reach it.
//
//	waiting     the messages that wait in the admitter, and the number of requests in progress
//	            admitter, with admission.Controller
//	            the goroutine that has received the admitter from the admitterSlot
//	            inputSignals
//
//	open        the requests that have reached an actor, and have no reply yet
//	            ledger, in the ingress
//	            the owner of the admitter
//	            repliedRequests
//
//	start       whether init has arrived, the time limits, and which peers disagree about the cluster
//	            ingress
//	            the owner of the admitter
//	            they do not
//
//	settings    what the service has declared apart from its routes, the node's ID and its logger
//	            Node, with declarations
//	            the owner of the admitter, while it handles init
//	            actors read them
//
//	routes      the actors to which each type of message leads
//	            routeTable, in the ingress
//	            the owner of the admitter
//	            declaredRoutes, through which Handle passes a new one
//
//	calls       this node's own requests, with their timeouts and retries
//	            requestTable
//	            the actor rpc
//	            its mailbox
//
//	output      the lines that have not been written, and which requests have had a reply
//	            writer, with replyFilter
//	            the actor stdout
//	            its mailbox
//
//	exit        the progress of the hand-over, and of the drain
//	            orderlyStop; drainer
//	            the goroutine that runs that phase
//	            Node.statuses, for the service's replies to polls
//
// The input's goroutine owns the admitter while it runs. Before it blocks, it sends the admitter to the admitterSlot
// and drops its reference. A timer that checks the ledger, or a phase of the exit, can then receive the admitter from
// there. The drain passes it on to the later phases through a second channel, liveExit.drained.
//
// # Other drivers, and the remaining files
//
// A simulation has one goroutine, so its driver keeps the admitter. That driver is also the Node's replyListener, and
// passes each reply directly to the admitter, whereas a live node's listener has only channels. A replay has no
// admitter and no ledger: it passes the recorded inputs directly to an ingress.
//
//	sim.go           a simulated node; siminput.go is its driver, and exit_sim.go its exit
//	observed.go      what it records for the test bench; simlog.go takes the lines of packages log and slog
//	record.go        records a live node; replay.go replays it
//	rpc.go           calls to other nodes; table.go is the actor rpc, and kv.go has the key-value services
//	deadline.go      the time that a request has; watchedoutput.go notices a reader that cannot be Maelstrom
//	overload.go      explains to users why the input waits
//	agreement.go     compares the cluster's settings with those of peers
//	settings.go      the service's other settings; overflow.go has the policies of mailboxes as a setting
//	overrides.go     applies --actor to the node's actors
//	errors.go        the protocol's errors
//	disk.go          the file that survives a kill
//	roster.go        the list of nodes
//	log.go           the node's logger; trace.go traces it, and stamp.go stamps the lines of log and slog
//	instrument.go    metrics, and the same tools for a program that does not call Run
//
// # Terms
//
//	driver       reads the input and feeds the admitter: liveInput or simInput
//	admitter     does admission control: it decides when a message may enter the actors
//	delivery     a message that has left the admitter; actor.Delivery, the result of a send, is unrelated
//	ingress      decides where a message goes, and rejects those that cannot go anywhere
//	route        leads the messages of one type to an actor or a group of shards
//	lane         the admitter's view of the way to one of those actors, an admission.Route
//	ticket       identifies a request in progress to the admission.Controller
//	ledger       lists the open requests; an entryID identifies one of them
//	origin       what is needed to reply to a request
//	tie          connects a stored request with the actor that has called Request.Keep
//	substitute   the error that the ledger sends in place of a reply when the node exits
//	hand-over    the first phase of an orderly stop
package node
