package node

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
	"eddy/internal/peer/handover"
)

// edge connects the rules of package admission to a node. It decides when each message goes on to the ingress, which it
// owns. A driver owns the edge: [liveInput], or [simInput]. A recording begins behind the edge, so a replay has none.
type edge struct {
	rules   *admission.Edge
	in      *ingress
	queues  *queueReader
	preInit preInitQueue
	report  overloadReport

	// These fields are set when the service has returned.
	lanes   [][]*admission.Route // by the index of a route, one for each of its actors
	replies *admission.Route     // leads to the request table

	awaitsCheck bool // a timer will check the ledger; see [edgeSlot.lend]

	// These fields hold the message that is leaving the edge, so that it needs no allocation.
	current  admission.Message
	delivery delivery
}

// delivery is a message that has left the edge.
type delivery struct {
	*wire.Message
	line      []byte        // nil in a simulation
	at        time.Duration // when it left
	waited    time.Duration // how long it was at the edge
	aged      time.Duration // how much of that counts towards its sender's timeout
	ticket    admission.Ticket
	entry     entryID // set when the ledger lists the request
	rejection string  // the text of the error if the edge has rejected the message
}

// newEdge returns the edge of a node that receives input. Any goroutine may call wake, which must make the driver call
// serve soon.
func newEdge(in *ingress, wake func()) *edge {
	queues := &queueReader{
		sys:    kernel.SystemOf(in.node.System),
		stdout: kernel.ActorOf(in.node.output).Queue(),
		wake:   wake,
	}
	queues.rules = admission.New(queues)
	return &edge{rules: queues.rules, in: in, queues: queues}
}

// receive takes a message from the input, and reports whether the caller must call serve.
func (e *edge) receive(m *wire.Message, line []byte) (mustServe bool) {
	now := e.in.node.now()
	if isInit(m) {
		e.receiveInit(m, line, now)
		return e.rules.Len() > 0
	}

	if e.in.initialised {
		e.current = admission.Message{Message: *m, Line: line, Read: now}
		return e.offer(now) == admission.Wait
	}

	queued := e.preInit.add(admission.Message{Message: *m, Line: line, Read: now}, e.in.node.log)
	if !queued {
		e.in.take(&delivery{Message: new(*m), line: line, at: now, rejection: e.preInit.rejection()})
	}
	return e.rules.Len() > 0
}

// receiveInit passes an init message on immediately.
func (e *edge) receiveInit(m *wire.Message, line []byte, now time.Duration) {
	wasInitialised := e.in.initialised
	e.in.take(&delivery{Message: new(*m), line: line, at: now})

	if e.in.initialised && !wasInitialised {
		e.start()
	} else if e.in.fatalErr != nil {
		e.rejectPreInit()
	}
}

// start applies the declarations of the service, and then offers the messages that arrived before init.
func (e *edge) start() {
	declared := e.in.node.declared
	e.replies = e.rules.AddRoute("", e.in.requestTable)
	e.addLanes()

	e.queues.rejects = declared.rejectsOverload
	if timeout := e.in.clientTimeout; timeout != 0 {
		e.queues.rejects = timeout > 0
	}
	e.rules.Start(e.in.limits.timeout, e.in.limits.clientBudget, e.queues.rejects)

	for _, m := range e.preInit.messages {
		e.current = m
		e.offer(e.in.node.now())
		e.serve()
	}
	e.preInit = preInitQueue{}
}

// addLanes tells the rules about the mailboxes of the routes that have no lanes yet.
func (e *edge) addLanes() {
	for _, r := range e.in.routes.inOrder[len(e.lanes):] {
		var lanes []*admission.Route
		for _, receiver := range r.receivers {
			lanes = append(lanes, e.rules.AddRoute(r.typ, receiver))
		}
		e.lanes = append(e.lanes, lanes)

		if e.in.node.declared.mayWait(r.typ) {
			for _, lane := range lanes {
				lane.Exempt()
			}
		}
	}
}

// rejectPreInit rejects the messages that wait for init, because the node is about to exit.
func (e *edge) rejectPreInit() {
	const rejection = "the node exited before its service had started"
	for _, m := range e.preInit.messages {
		e.in.take(&delivery{Message: &m.Message, line: m.Line, at: e.in.node.now(), rejection: rejection})
	}
	e.preInit = preInitQueue{}
}

// offer passes the current message to the rules.
func (e *edge) offer(now time.Duration) admission.Decision {
	m := &e.current
	m.Route = e.laneOf(&m.Message)

	decision := e.rules.Offer(m, now)
	switch decision {
	case admission.Admit:
		e.release(now, "")
	case admission.Closed:
		e.release(now, handover.Rejection)
	}
	return decision
}

// laneOf returns the way by which a message leads to a mailbox, or nil if its type has no route.
func (e *edge) laneOf(m *wire.Message) *admission.Route {
	if m.HasInReplyTo {
		return e.replies
	}

	r := e.in.routes.find(m.Type)
	if r == nil {
		return nil
	}
	if r.index >= len(e.lanes) { // An actor has declared the route.
		e.addLanes()
	}

	lanes := e.lanes[r.index]
	if len(lanes) == 1 {
		return lanes[0]
	}
	return lanes[r.guessShard(e.in.unmarked(m))]
}

// maxServed is the number of messages after which serve reads the clock again.
const maxServed = 16

// serve admits and rejects waiting messages for as long as it can. It returns when to call it again at the latest.
func (e *edge) serve() (retry time.Duration) {
	var now time.Duration
	for served := 0; e.rules.Len() > 0; served++ {
		if served%maxServed == 0 {
			now = e.in.node.now()
		}

		decision, cause := e.rules.Next(&e.current, now)
		switch decision {
		case admission.Admit:
			e.release(now, "")
		case admission.Reject:
			e.release(now, e.noteRejection(cause, now))
		case admission.Closed:
			e.release(now, handover.Rejection)
		default:
			return min(e.rules.Retry(), e.noteWait(now))
		}
	}
	return admission.Never
}

// release passes the current message to the ingress.
func (e *edge) release(now time.Duration, rejection string) {
	m := &e.current
	e.delivery = delivery{
		Message:   &m.Message,
		line:      m.Line,
		at:        now,
		waited:    now - m.Read,
		aged:      now - m.Since,
		ticket:    m.Ticket,
		rejection: rejection,
	}
	e.report.WaitMax = max(e.report.WaitMax, e.delivery.waited)

	e.in.take(&e.delivery)

	// An idle node must not retain its last message.
	m.Body = nil
	m.Line = nil
	e.delivery.line = nil
}
