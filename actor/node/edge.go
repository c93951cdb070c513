package node

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/wire"
	"eddy/internal/peer/handover"
)

// edge connects the rules of package admission to a node. It belongs to the goroutine that reads the input, or to a
// Simulator; input.go and siminput.go drive it. A recording begins behind the edge, so a replay does not use it.
type edge struct {
	*admission.Edge
	in      *ingress
	sys     *kernel.System
	stdout  kernel.Gauge
	replies *admission.Route // leads to the request table
	preInit preInitQueue

	rejects       bool          // the node knows that its clients have timeouts
	clientTimeout time.Duration // see Options.ClientTimeout
	waiting       []string      // the arguments of MayWait

	// setTimeouts sets these fields.
	timeout                  time.Duration // how long the node has for a client's request
	clientBudget, peerBudget time.Duration // the time from the reading of a message to its deadline

	// The driver sets these functions. Any goroutine may call wake and replied.
	pass    func(*delivery)       // passes a message to the ingress
	wake    func()                // makes the driver call serve soon
	replied func(admission.Reply) // makes the driver call Replied

	current  admission.Message // the message that is leaving the edge; a field, so that it needs no allocation
	delivery delivery
	mailbox  admission.Backlog
	gauges   []kernel.Gauge
	backlogs []admission.Backlog

	suspect   kernel.Gauge  // see findSuspect
	looksFrom time.Duration // when to look for it again

	report overloadReport
}

// delivery is a message that has left the edge.
type delivery struct {
	*wire.Message
	line      []byte        // nil in a simulation
	at        time.Duration // when it left
	waited    time.Duration // how long it was at the edge
	aged      time.Duration // how much of that counts towards its sender's timeout
	ticket    admission.Ticket
	entry     entryID // set by the route
	rejection string  // the text of the error if the edge has rejected the message
}

// admitted is the origin of a message that the edge has admitted; see [kernel.Admitted].
type admitted struct{ *actor.Source }

func (a admitted) Admitted() any { return a.Source }

// RejectOverload declares that the node's clients have timeouts. The node then replies with error 11 to a client's
// request that it cannot serve in time, before the request has any effect, so that it goes on serving as many as it can.
// Without this call, or [Options.ClientTimeout], an overloaded node slows down its input instead, which suits a file.
// To pipe a long file into a node that makes this call, set EDDY_CLIENT_TIMEOUT=none. Only a [Service] may call it.
func (n *Node) RejectOverload() { n.edge.rejects = true }

// MayWait declares that requests of the given types wait on purpose, like a long poll, a barrier or the acquisition of a
// lock. The node then never takes their latency or their timeouts for overload, and does not limit how many are in
// progress. They still wait at the edge, and may be rejected, while the node's own actors have a backlog. An orderly
// stop waits for them only until they are 250 ms old, and fails those that remain.
//
// Only a [Service] may call it, before or after it declares the routes. The service fails if a type gets no route.
func (n *Node) MayWait(types ...string) { n.edge.waiting = append(n.edge.waiting, types...) }

// configure applies the choices of a service that has returned.
func (e *edge) configure() error {
	e.setTimeouts()
	for _, typ := range e.waiting {
		r, found := e.in.node.routes[typ]
		if !found {
			return fmt.Errorf("MayWait names the type %q, which has no route: correct the name, or add a handler for it", typ)
		}
		for _, route := range r.edges {
			route.Exempt()
		}
	}
	return nil
}

// withEdge is the option for the system of a node that receives input.
func withEdge(s *actor.System) { kernel.SystemOf(s).ListLongMailboxes() }

func newEdge(in *ingress) *edge {
	e := &edge{in: in, sys: kernel.SystemOf(in.node.System)}
	e.Edge, e.pass = admission.New(e), in.deliver
	e.replied = func(admission.Reply) {} // A replay has no driver.
	return e
}

// connect prepares the edge of a node that receives input. stdout is the Ref of the actor that writes the output, and
// substitute comes from [substitutesTo].
func (e *edge) connect(stdout output, substitute func(Line), clientTimeout time.Duration) {
	e.stdout, e.clientTimeout = kernel.ActorOf(stdout).Queue(), clientTimeout
	e.in.node.ledger = newLedger(substitute)
}

// substitutesTo returns a function that sends the ledger's replies. It is no method, because a Ref in the signature of
// one would make every importer compile a mailbox.
func substitutesTo(stdout actor.Ref[Line]) func(Line) {
	return func(l Line) { stdout.SendFrom(l, admitted{}) }
}

// addRoute returns the route of the messages that go to an actor, which is given as an actor.Ref.
func (e *edge) addRoute(typ string, to any) *admission.Route {
	return e.AddRoute(typ, kernel.ActorOf(to))
}

// receive takes a message from the input, and reports whether the caller must call serve.
func (e *edge) receive(m *wire.Message, line []byte) (mustServe bool) {
	now := e.in.node.now()
	switch wasInitialised := e.in.initialised; {
	case m.Type == "init" && !m.HasInReplyTo:
		e.pass(&delivery{Message: new(*m), line: line, at: now})
		if e.in.initialised && !wasInitialised {
			e.start()
		} else if e.in.fatalErr != nil {
			e.rejectPreInit()
		}
	case wasInitialised:
		e.current = admission.Message{Message: *m, Line: line, Read: now}
		return e.offer(now) == admission.Wait
	case !e.preInit.add(admission.Message{Message: *m, Line: line, Read: now}, e.in.node.log):
		e.pass(&delivery{Message: new(*m), line: line, at: now, rejection: e.preInit.rejection()})
	}
	return e.Len() > 0
}

// start is called when the service has declared its routes. It offers the messages that arrived before init.
func (e *edge) start() {
	e.rejects = e.clientTimeout > 0 || e.rejects && e.clientTimeout == 0
	e.Start(e.timeout, e.clientBudget, e.rejects)
	for _, m := range e.preInit.messages {
		e.current = m
		e.offer(e.in.node.now())
		e.serve()
	}
	e.preInit = preInitQueue{}
}

// rejectPreInit rejects the messages that wait for init, because the node is about to exit.
func (e *edge) rejectPreInit() {
	for _, m := range e.preInit.messages {
		e.pass(&delivery{Message: &m.Message, line: m.Line, at: e.in.node.now(), rejection: "the node exited before its service had started"})
	}
	e.preInit = preInitQueue{}
}

// offer passes the current message to the rules.
func (e *edge) offer(now time.Duration) admission.Decision {
	m := &e.current
	if m.Route = e.replies; !m.HasInReplyTo {
		r := e.in.node.routes[m.Type]
		m.Route = r.edgeOf(e.in, &m.Message)
	}
	decision := e.Offer(m, now)
	switch decision {
	case admission.Admit:
		e.release(now, "")
	case admission.Closed:
		e.release(now, handover.Rejection)
	}
	return decision
}

// maxServed is the number of messages after which serve reads the clock again.
const maxServed = 16

// serve admits and rejects waiting messages for as long as it can. It returns when to call it again at the latest.
func (e *edge) serve() (retry time.Duration) {
	for served, now := 0, time.Duration(0); e.Len() > 0; served++ {
		if served%maxServed == 0 {
			now = e.in.node.now()
		}
		switch decision, cause := e.Next(&e.current, now); decision {
		case admission.Admit:
			e.release(now, "")
		case admission.Reject:
			e.release(now, e.noteRejection(cause, now))
		case admission.Closed:
			e.release(now, handover.Rejection)
		default:
			return min(e.Retry(), e.noteWait(now))
		}
	}
	return admission.Never
}

// release passes the current message on.
func (e *edge) release(now time.Duration, rejection string) {
	m, d := &e.current, &e.delivery
	d.Message, d.line, d.ticket, d.rejection = &m.Message, m.Line, m.Ticket, rejection
	d.at, d.waited, d.aged, d.entry = now, now-m.Read, now-m.Since, entryID{}
	e.report.WaitMax = max(e.report.WaitMax, d.waited)
	e.pass(d)
	m.Body, m.Line, d.line = nil, nil, nil // An idle node must not retain its last message.
}

// Mailbox implements [admission.Node].
func (e *edge) Mailbox(queue any) *admission.Backlog {
	a, b := queue.(*kernel.Actor), &e.mailbox
	if b.Queue != queue {
		b.Queue, b.Actor, b.Capacity = queue, a.Path(), a.Capacity()
	}
	b.Length = a.Queue().Length()
	// Replies are not subject to gates, so the capacity of the request table is a limit despite its policy.
	b.Full = b.Length > b.Capacity && (a.Overflow() != kernel.Grow || b.Actor == rpcPath) && a.Queue().Messages() > b.Capacity
	return b
}

// Watch implements [admission.Node]. It reads the queue again, because an entry may have left before the watch began.
func (e *edge) Watch(b *admission.Backlog) {
	q := b.Queue.(*kernel.Actor).Queue()
	q.Watch(e.wake)
	e.Mailbox(b.Queue).Taken = q.Taken()
}

// lookInterval is how often an edge with slow requests looks for their mailbox.
const lookInterval = 50 * time.Millisecond

// findSuspect returns the mailbox in which slow requests seem to be waiting, or nil. That is one whose length is about
// the number of requests in progress. It remains the suspect for as long as requests are slow.
func (e *edge) findSuspect(now time.Duration) kernel.Gauge {
	if !e.IsSlow(now) {
		e.suspect = nil
	} else if now >= e.looksFrom {
		e.looksFrom = now + lookInterval
		g := e.sys.Longest()
		_, open := e.Open(now)
		if g != nil && open <= 2*g.Length() && g.Length() <= 2*open && !e.IsRoute(g.Owner()) && (e.suspect == nil || g.Length() > e.suspect.Length()) {
			e.suspect = g
		}
	}
	return e.suspect
}

// Shared implements [admission.Node].
func (e *edge) Shared(now time.Duration) []admission.Backlog {
	e.gauges, e.backlogs = e.sys.Congested(e.gauges[:0]), e.backlogs[:0]
	if e.rejects && e.stdout.Length() >= admission.MinRoom {
		e.gauges = append(e.gauges, e.stdout)
	}
	suspect := e.findSuspect(now)
	if suspect != nil && !slices.Contains(e.gauges, suspect) {
		e.gauges = append(e.gauges, suspect)
	}
	for _, g := range e.gauges {
		_, isWork := g.(*kernel.JobQueue)
		b := admission.Backlog{Queue: g, Actor: g.Owner().Path(), Capacity: g.Owner().Capacity() + 1, IsOutput: g == e.stdout, IsWork: isWork}
		if b.IsSuspect = g == suspect && g.Length() <= g.Owner().Capacity(); b.IsOutput {
			b.Capacity = max(g.Owner().Capacity()/2, admission.MinRoom)
		}
		g.Watch(e.wake)
		b.Length, b.Taken = g.Length(), g.Taken()
		e.backlogs = append(e.backlogs, b)
	}
	return e.backlogs
}
