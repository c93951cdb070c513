package node

// This file describes how the package works, for those who change it. The package comment in doc.go is for its users.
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
