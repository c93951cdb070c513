package node

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/handover"
)

// admitter does a node's admission control. It holds each message until its [admission.Controller] admits or rejects
// it, and then passes it to the ingress, which it owns. A driver owns the admitter: [liveInput], or [simInput]. A
// recording begins behind the admitter, so a replay has none.
type admitter struct {
	controller *admission.Controller
	in         *ingress
	queues     *queueReader
	preInit    preInitQueue
	report     overloadReport
	output     *watchedOutput // nil unless the node is live, and its options state no client timeout

	// These fields are set when the service has returned.
	lanes   [][]*admission.Route // by the index of a route, one for each of its actors
	replies *admission.Route     // leads to the request table
	quota   *admission.Quota     // shared by all routes; nil unless the service has set nodestate.State.OpenMax

	awaitsCheck bool // a timer will check the ledger; see [admitterSlot.lend]

	// These fields hold the message that is leaving the admitter, so that it needs no allocation.
	current  admission.Message
	delivery delivery
}

// delivery is a message that has left the admitter.
type delivery struct {
	*wire.Message
	line      []byte        // nil in a simulation
	at        time.Duration // when it left
	waited    time.Duration // how long it was in the admitter
	aged      time.Duration // how much of that counts towards its sender's timeout
	ticket    admission.Ticket
	entry     entryID // set when the ledger lists the request
	rejection string  // the text of the error if the admitter has rejected the message
}

// newAdmitter returns the admitter of a node that receives input. Any goroutine may call wake, which must make the
// driver call serve soon.
func newAdmitter(in *ingress, wake func()) *admitter {
	queues := &queueReader{
		sys:    kernel.SystemOf(in.node.System),
		stdout: kernel.ActorOf(in.node.output).Queue(),
		ledger: in.ledger,
		wake:   wake,
	}
	queues.controller = admission.New(queues)
	return &admitter{controller: queues.controller, in: in, queues: queues}
}

// receive takes a message from the input, and reports whether the caller must call serve.
func (a *admitter) receive(m *wire.Message, line []byte) (mustServe bool) {
	now := a.in.node.now()
	if isInit(m) {
		// Init overtakes the messages that wait for it. Starting the service offers them, so some may be waiting now.
		a.receiveInit(m, line, now)
		return a.controller.Len() > 0
	}

	if a.in.initialised {
		// Only Wait gives serve something new to decide; see [admission.Behind].
		a.current = admission.Message{Message: *m, Line: line, Read: now}
		return a.offer(now) == admission.Wait
	}

	// There are no routes before the service has started, so the message waits for init.
	queued := a.preInit.add(admission.Message{Message: *m, Line: line, Read: now}, a.in.node.log)
	if !queued {
		a.in.take(&delivery{Message: new(*m), line: line, at: now, rejection: a.preInit.rejection()})
	}
	return a.controller.Len() > 0
}

// receiveInit passes an init message on immediately.
func (a *admitter) receiveInit(m *wire.Message, line []byte, now time.Duration) {
	wasInitialised := a.in.initialised
	a.in.take(&delivery{Message: new(*m), line: line, at: now})

	if a.in.initialised && !wasInitialised {
		a.start()
	} else if a.in.fatalErr != nil { // The service has failed. After a merely invalid init, a valid one may follow.
		a.rejectPreInit()
	}
}

// start applies the declarations of the service, and then offers the messages that arrived before init.
func (a *admitter) start() {
	declared := a.in.node.declared
	a.replies = a.controller.AddRoute("", a.in.requestTable)
	if limit := a.in.node.state().OpenMax; limit > 0 {
		a.quota = &admission.Quota{Limit: limit}
	}
	a.addLanes()

	// The option overrides the service's declaration in both directions; see [Options.ClientTimeout].
	a.queues.rejects = declared.rejectsOverload
	if timeout := a.in.clientTimeout; timeout != 0 {
		a.queues.rejects = timeout > 0
	}
	onlyAssumesTimeout := !a.queues.rejects && a.in.node.clientsWait()
	if onlyAssumesTimeout && a.output != nil {
		go a.output.watch(a.in.node.noTimeout)
	}
	a.controller.Start(a.in.limits.timeout, a.in.limits.clientBudget, a.queues.rejects)

	// These messages keep the time at which they were read, so their senders' timeouts do not begin anew.
	for _, m := range a.preInit.messages {
		a.current = m
		a.offer(a.in.node.now())
		a.serve()
	}
	a.preInit = preInitQueue{}
}

// addLanes registers with the controller the mailboxes of the routes that have no lanes yet.
func (a *admitter) addLanes() {
	// Each shard gets a lane of its own, so that a busy shard does not hold up the requests for the others.
	for _, r := range a.in.routes.inOrder[len(a.lanes):] {
		var lanes []*admission.Route
		for _, receiver := range r.receivers {
			lanes = append(lanes, a.controller.AddRoute(r.typ, receiver))
		}
		a.lanes = append(a.lanes, lanes)

		mayWait := a.in.node.declared.mayWait(r.typ)
		r.quota = a.quota
		if r.quota == nil || mayWait {
			r.quota = &admission.Quota{Limit: admission.MaxOpen}
		}
		for _, lane := range lanes {
			if mayWait {
				lane.Exempt()
			} else {
				lane.LimitBy(r.quota)
			}
		}
	}
}

// rejectPreInit rejects the messages that wait for init, because the node is about to exit.
func (a *admitter) rejectPreInit() {
	const rejection = "the node exited before its service had started"
	for _, m := range a.preInit.messages {
		a.in.take(&delivery{Message: &m.Message, line: m.Line, at: a.in.node.now(), rejection: rejection})
	}
	a.preInit = preInitQueue{}
}

// offer passes the current message to the controller.
func (a *admitter) offer(now time.Duration) admission.Decision {
	m := &a.current
	m.Route = a.laneOf(&m.Message)

	// If the message has to wait, the controller keeps a copy, which serve releases later.
	decision := a.controller.Offer(m, now)
	switch decision {
	case admission.Admit:
		a.release(now, "")
	case admission.Closed:
		a.release(now, handover.Rejection)
	}
	return decision
}

// laneOf returns the way by which a message leads to a mailbox, or nil if its type has no route.
func (a *admitter) laneOf(m *wire.Message) *admission.Route {
	if m.HasInReplyTo {
		return a.replies
	}

	r := a.in.routes.find(m.Type)
	if r == nil {
		return nil
	}
	if r.index >= len(a.lanes) {
		// An actor has declared the route after the service had returned, so the controller does not know it yet.
		a.addLanes()
	}

	lanes := a.lanes[r.index]
	if len(lanes) == 1 { // Finding the shard would decode the body, which only a group of shards needs.
		return lanes[0]
	}
	return lanes[r.guessShard(a.in.unmarked(m))]
}

// maxServed is the number of messages after which serve reads the clock again.
const maxServed = 16

// serve admits and rejects waiting messages for as long as it can. It returns when to call it again at the latest.
func (a *admitter) serve() (retry time.Duration) {
	var now time.Duration
	for served := 0; a.controller.Len() > 0; served++ {
		if served%maxServed == 0 {
			now = a.in.node.now()
		}

		decision, cause := a.controller.Next(&a.current, now)
		switch decision {
		case admission.Admit:
			a.release(now, "")
		case admission.Reject:
			a.release(now, a.noteRejection(cause, now))
		case admission.Closed:
			a.release(now, handover.Rejection)
		default:
			// Nothing more can leave now. The driver must also return in time to warn of a long wait.
			return min(a.controller.Retry(), a.noteWait(now))
		}
	}
	return admission.Never
}

// release passes the current message to the ingress.
func (a *admitter) release(now time.Duration, rejection string) {
	m := &a.current
	a.delivery = delivery{
		Message:   &m.Message,
		line:      m.Line,
		at:        now,
		waited:    now - m.Read,
		aged:      now - m.Since,
		ticket:    m.Ticket,
		rejection: rejection,
	}
	a.report.WaitMax = max(a.report.WaitMax, a.delivery.waited)

	a.in.take(&a.delivery)

	// An idle node must not retain its last message.
	m.Body = nil
	m.Line = nil
	a.delivery.line = nil
}
