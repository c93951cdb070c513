package critical

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// walk goes backwards along the critical path of one request.
type walk struct {
	*events
	stretch
	request   *model.Request
	path      *Path
	delivered time.Duration // when the network passed the request to the node
	cursor    time.Duration // everything after this time has been assigned to a part
	floor     time.Duration // the walk does not go below this time
	isPaused  bool          // a fault has paused a process while the request was open

	steps    []*event // the visited events, starting with the latest
	visited  map[*event]bool
	timers   map[timerKey]bool // the actors' own timers that the walk has passed
	attempts map[*Attempt]bool // true for the calls on the path
}

// timerKey identifies the ticks of an actor that have the same type.
type timerKey struct{ node, actor, typ string }

// explain fills in a path.
func (all *events) explain(m *model.Run, p *Path) {
	p.Parts = make(map[Part]time.Duration)
	for _, part := range Parts {
		p.Parts[part] = 0
	}

	q := p.Request
	w := &walk{
		events:    all,
		request:   q,
		path:      p,
		delivered: m.DeliveryOf(q.Number).Ended,
		cursor:    end(q),
		visited:   make(map[*event]bool),
		timers:    make(map[timerKey]bool),
		attempts:  make(map[*Attempt]bool),
	}
	w.floor = w.delivered
	isPause := func(f *faults.Fault) bool { return f.Kind == faults.Pause }
	w.isPaused = len(m.Faults().During(q.Sent, w.cursor).Where(isPause)) > 0

	w.take(Network, q.Replied, p.replier+" to the client")
	reply := cmp.Or(all.written[p.reply], all.written[q.ID])
	read := all.read[nodeKey{q.Node, q.ID}]
	if reply != nil && len(read) > 0 {
		w.insideNodes(read[0], reply)
	}
	w.take(Unexplained, w.floor, "")

	w.floor = q.Sent
	w.take(Network, q.Sent+p.wait.Took, "the client to "+q.Node)
	w.take(HeadOfLine, q.Sent, "behind "+cmp.Or(p.wait.Behind, "a message")+" from "+p.wait.From+" to "+q.Node)

	slices.Reverse(p.Segments)
	p.includeClient()
	slices.SortStableFunc(p.Holds, func(a, b Hold) int { return cmp.Compare(a.From, b.From) })
	p.Attempts = w.sortedAttempts()
	p.steps = make(map[nodeKey]bool)
	for _, e := range w.steps {
		p.steps[nodeKey{e.node, e.id}] = e.id != ""
	}
}

// includeClient extends a path by the time that its client took to send the request and to report the reply.
func (p *Path) includeClient() {
	const where = "inside the client"
	q := p.Request
	before := q.Sent - q.Began
	after := q.Began + Latency(q) - end(q)

	if after > 0 {
		p.Segments = append(p.Segments, Segment{Part: Network, Where: where, At: end(q), Took: after})
	}
	if before > 0 {
		p.Segments = slices.Insert(p.Segments, 0, Segment{Part: Network, Where: where, At: q.Began, Took: before})
	}
	p.Parts[Network] += before + after
}

// insideNodes takes the time between the delivery of the request and the departure of its reply. read and reply are
// their records of stdin and stdout.
func (w *walk) insideNodes(read, reply *event) {
	r := w.request
	w.floor = max(w.floor, read.at)
	w.take(w.outsideActors(Pipe), reply.at, reply.node+" stdout")

	// Until its own handler returns, the request is not waiting for anything else.
	first := w.byID[nodeKey{r.Node, r.ID}]
	if first != nil {
		w.floor = max(w.floor, min(first.end(), reply.sent()))
	}
	w.follow(reply)
	w.take(Unexplained, w.floor, "")

	w.floor = max(w.delivered, read.at)
	if first != nil {
		w.handled(first)
		w.take(w.outsideActors(Handler), w.floor, r.Node+" stdin")
	}
	w.take(Unexplained, w.floor, "")

	w.floor = w.delivered
	w.admitted(read)
	w.take(w.outsideActors(Pipe), w.floor, r.Node+" stdin")
}

// take assigns the time from the given moment up to the cursor to a part.
func (w *walk) take(part Part, from time.Duration, where string) {
	from = max(from, w.floor, w.request.Sent)
	if took := w.cursor - from; took > 0 {
		w.path.Parts[part] += took
		w.path.Segments = append(w.path.Segments, Segment{Part: part, Where: where, At: from, Took: took})
		w.cursor = from
	}
}

// follow walks back from an event until it reaches the floor, the start of the current stretch, or an event without a
// predecessor. It returns the next event, which it has not visited, or nil.
func (w *walk) follow(e *event) *event {
	for e != nil && e != w.received && w.cursor > w.floor && !w.visited[e] {
		w.visited[e] = true
		w.steps = append(w.steps, e)
		if e.call != nil {
			w.attempts[&e.call.Attempt] = true
		}

		previous := w.step(e)
		if received := w.storedBy(e, previous); received != nil && received != w.received {
			w.followStored(received, previous)
			previous = received
		}
		e = previous
	}
	return e
}

// step takes the time of an event, and returns the event before it.
func (w *walk) step(e *event) *event {
	switch e.actor {
	case trace.Stdout:
		w.take(Handler, e.at-e.took, e.node+" stdout")
		w.take(Pause, e.at-e.pausedWaiting, e.node+" stdout")
		w.take(Mailbox, e.sent(), e.node+" stdout")
		return w.sender(e)
	case trace.Stdin:
		w.admitted(e)
		return w.arrived(e)
	}

	w.handled(e)
	return w.before(e)
}

// admitted takes the time in which a message waited for admission to a node, given its record of stdin.
func (w *walk) admitted(e *event) {
	if e.pausedWaiting > 0 {
		w.take(Pause, e.at-e.pausedWaiting, e.node+" stdin")
	}
	if e.waited > 0 {
		w.take(Admission, e.sent(), e.node+" stdin")
	}
}

// outsideActors returns the part for time that a node spends outside the handlers of its actors. In the simulator only
// a pause or a fault lets time pass there.
func (w *walk) outsideActors(usual Part) Part {
	if w.hasPauses && (usual != Pipe || !w.isPaused) {
		return Pause
	}
	return usual
}

// handled takes the time of a handler and of its message's wait in the mailbox.
func (w *walk) handled(e *event) {
	where := e.node + " " + e.actor
	w.take(Unexplained, e.end(), "")
	w.take(Pause, e.at+e.took, where)
	w.take(onDisk(e, Handler), e.at, where+", "+e.typ)
	w.take(Pause, e.at-e.pausedWaiting, where)

	steps := len(w.path.Segments)
	w.take(onDisk(e, Mailbox), e.sent(), where)
	if len(w.path.Segments) > steps {
		wait := &w.path.Segments[steps]
		wait.Behind = w.ahead(e, wait.At, wait.At+wait.Took)
	}
}

// ahead describes the type of message on which the actor of e spent the most time in a period, and names the longest
// of those messages. It returns "" unless that type fills more than half of the period.
func (w *walk) ahead(e *event, from, to time.Duration) string {
	type share struct {
		total, most time.Duration
		count       int
		longest     *event
	}
	shares := make(map[string]share)
	var largest share

	handlers := w.handlers[nodeKey{e.node, e.actor}]
	for _, other := range handlers[firstEndingAt(handlers, from):] {
		if other.at >= to {
			break
		}
		overlap := min(other.end(), to) - max(other.at, from)
		if other == e || overlap <= 0 {
			continue
		}

		s := shares[other.typ]
		s.total += overlap
		s.count++
		if overlap > s.most {
			s.most = overlap
			s.longest = other
		}
		shares[other.typ] = s
		if s.total > largest.total {
			largest = s
		}
	}

	switch {
	case 2*largest.total <= to-from: // No type explains most of the wait.
		return ""
	case largest.count == 1:
		return largest.longest.typ + " " + largest.longest.id
	}
	return fmt.Sprintf("%d × %s, such as %s", largest.count, largest.longest.typ, largest.longest.id)
}

// onDisk returns Disk for the actors of a node's journal, which do nothing but wait for the disk, and part for others.
func onDisk(e *event, part Part) Part {
	if e.actor == "journal" || strings.HasPrefix(e.actor, "journal-") {
		return Disk
	}
	return part
}

// before returns the event that led to a handler.
func (w *walk) before(e *event) *event {
	if e.kind != trace.Receive {
		return w.beforeTimer(e)
	}

	var arrival *event
	for _, read := range w.read[nodeKey{e.node, e.id}] {
		if read.at <= e.at {
			arrival = read
		}
	}

	if arrival == nil {
		return w.sender(e)
	}
	w.take(w.outsideActors(Handler), arrival.at, e.node+" stdin")
	return arrival
}

// beforeTimer takes the time of a timer or a timeout, which the cause of e has set, and returns the event before it.
func (w *walk) beforeTimer(e *event) *event {
	setter := w.byID[nodeKey{e.node, e.cause}]
	if setter != nil && isTaskStep(e, actorpath.Expired) {
		return w.interrupted(setter, e)
	}

	where := e.node + " " + e.actor + ", " + e.typ
	if e.call != nil {
		where = e.call.timerWords(e)
	}

	if !isRuntime(e) {
		w.hasTimer = true
		timer := timerKey{e.node, e.actor, e.typ}
		if w.timers[timer] { // A periodic timer is the cause for only one period.
			w.isBroken = true
			return nil
		}
		w.timers[timer] = true
	}

	switch {
	case setter != nil:
		w.take(onDisk(e, Timer), setter.end(), where)
	case !w.isPartial || isRuntime(e): // Otherwise the record of the previous tick may be missing.
		w.take(onDisk(e, Timer), w.floor, where)
	}

	if setter != nil && setter.kind == trace.Tick && w.timers[timerKey{setter.node, setter.actor, setter.typ}] {
		w.isBroken = true
		return nil
	}
	return setter
}

// sender returns the handler that was running when a message was sent. That is usually its cause. But a reply has its
// request as the cause even if a later handler, possibly of another actor, sends it. The records do not name that
// handler, so sender looks for it in the actors that the request has reached.
func (w *walk) sender(e *event) *event {
	sent := e.sent()
	cause := w.byID[nodeKey{e.node, e.cause}]
	if cause != nil && cause.at <= sent && sent <= cause.end() {
		return cause
	}

	if e.from == "" { // The message came from outside the actors, such as a handler of Maelstrom's library.
		return cause
	}

	// The actor rpc can end several calls in one instant.
	endsCall := func(other *event) bool { return other.call != nil && other.call.id == e.cause }
	if running := w.running(nodeKey{e.node, e.from}, e, endsCall); running != nil {
		return running
	}
	if running := w.running(nodeKey{e.node, e.from}, e, func(*event) bool { return true }); running != nil {
		return running
	}

	effects := w.effectsUntil(e.cause, e, sent)
	isReached := func(other *event) bool { return reaches(effects, other) }
	if running := w.running(nodeKey{e.node, ""}, e, isReached); running != nil {
		return running
	}

	// An Idler sends after its last handler has returned.
	handlers := w.handlers[nodeKey{e.node, e.from}]
	if i := firstEndingAt(handlers, sent); i > 0 && sent-handlers[i-1].end() < slack {
		w.take(w.outsideActors(Handler), handlers[i-1].end(), e.node+" "+e.from)
		return handlers[i-1]
	}
	return cause
}

// reaches reports whether one of the messages went to the actor of a handler. A worker of actor.Do keeps nothing from
// one job to the next, so only the job itself counts there.
func reaches(messages []*event, handler *event) bool {
	if actorpath.IsWorker(handler.actor) {
		return slices.Contains(messages, handler)
	}
	return slices.ContainsFunc(messages, func(e *event) bool { return e.actor == handler.actor })
}

// running returns a wanted handler that was running when a message was sent. In virtual time there can be several at
// one instant, and the sender is the last whose clock precedes the message's. In the logs of earlier releases, the
// clock of a reply follows only its request, so running returns the first if there is no such handler.
func (w *walk) running(of nodeKey, message *event, wanted func(*event) bool) (found *event) {
	// The handlers are sorted by their ends, so those of other actors that began later can come first.
	const laterMax = 256
	later := 0

	at := message.sent()
	handlers := w.handlers[of]
	for _, e := range handlers[firstEndingAt(handlers, at):] {
		if e.at > at {
			later++
		} else if !w.visited[e] && wanted(e) && (found == nil || e.clock < message.clock) {
			found = e
		}
		if later == laterMax {
			break
		}
	}
	return found
}

func firstEndingAt(handlers []*event, at time.Duration) int {
	i, _ := slices.BinarySearchFunc(handlers, at, func(e *event, t time.Duration) int {
		return cmp.Compare(e.end(), t)
	})
	return i
}

// arrived takes the time in which a message travelled to a node, and returns the record of its departure.
func (w *walk) arrived(e *event) *event {
	route := e.peer + " to " + e.node + ", " + e.typ
	var last *flight
	for i, f := range w.flights[e.id] {
		if last == nil || f.received <= e.at {
			last = &w.flights[e.id][i]
		}
	}
	if last != nil {
		w.take(w.outsideActors(Pipe), last.received, e.node+" stdin")
	}

	if wire.IsClient(e.peer) { // The request was waiting for a request of another client.
		w.isBroken = true
		w.endedBy = e.id
		if w.received == nil { // No actor is known to have held it.
			w.take(Unexplained, w.floor, "until "+e.id+" arrived")
		}
		return nil
	}

	departure := w.departure(e)
	switch {
	case departure == nil && last != nil && last.sent > w.floor: // its sender's trace is incomplete
		w.take(Network, last.sent, route)
	case departure == nil && last == nil && w.sampledFrom > 0 && e.at >= w.sampledFrom:
		// Neither the trace nor the sample of the messages shows when it was sent.
		w.take(Unexplained, w.floor, "")
	case departure == nil: // it was sent before the request arrived
		w.take(Network, w.floor, route)
	case last != nil && !wire.IsService(e.peer):
		w.take(Network, last.sent, route)
		w.take(w.outsideActors(Pipe), departure.at, departure.node+" stdout")
	default:
		w.take(Network, departure.at, route)
	}
	return departure
}
