package slowest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// walk goes backwards along the critical path of one request.
type walk struct {
	*events
	request *Request
	cursor  time.Duration // everything after this time has been assigned to a part
	floor   time.Duration // the walk does not go below this time
	visited map[*event]bool
	isHeld  bool // a fault has paused a process while the request was open
}

// explain fills in the path and the parts of a request.
func (all *events) explain(r *Request, injected faults.List) {
	r.Parts = make(map[Part]time.Duration)
	for _, part := range parts {
		r.Parts[part] = 0
	}

	w := &walk{events: all, request: r, cursor: r.At + r.Latency, floor: r.delivered, visited: make(map[*event]bool)}
	isPause := func(f *faults.Fault) bool { return f.Kind == faults.Pause }
	w.isHeld = len(injected.During(r.At, w.cursor).Where(isPause)) > 0

	w.take(Network, r.replied, r.replier+" to the client")
	reply := cmp.Or(all.written[r.reply], all.written[r.ID])
	read := all.read[nodeKey{r.Node, r.ID}]
	if reply != nil && len(read) > 0 {
		w.insideNodes(read[0], reply)
	}
	w.take(Unexplained, w.floor, "")

	w.floor = r.At
	w.take(Network, r.At+r.wait.Took, "the client to "+r.Node)
	w.take(HeadOfLine, r.At, "behind "+cmp.Or(r.wait.Behind, "a message")+" from "+r.wait.From+" to "+r.Node)
	slices.Reverse(r.Path)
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

	w.floor = max(r.delivered, read.at)
	if first != nil {
		w.handled(first)
		w.take(w.outsideActors(Handler), w.floor, r.Node+" stdin")
	}
	w.take(Unexplained, w.floor, "")

	w.floor = r.delivered
	w.admitted(read)
	w.take(w.outsideActors(Pipe), w.floor, r.Node+" stdin")
}

// take assigns the time from the given moment up to the cursor to a part.
func (w *walk) take(part Part, from time.Duration, where string) {
	from = max(from, w.floor, w.request.At)
	if took := w.cursor - from; took > 0 {
		w.request.Parts[part] += took
		w.request.Path = append(w.request.Path, Segment{Part: part, Where: where, At: from, Took: took})
		w.cursor = from
	}
}

// follow walks back from an event until it reaches the floor or the trace has no predecessor.
func (w *walk) follow(e *event) {
	for e != nil && w.cursor > w.floor && !w.visited[e] {
		w.visited[e] = true
		switch e.actor {
		case trace.Stdout:
			w.take(Handler, e.at-e.took, e.node+" stdout")
			w.take(Pause, e.at-e.pausedWaiting, e.node+" stdout")
			w.take(Mailbox, e.sent(), e.node+" stdout")
			e = w.sender(e)
		case trace.Stdin:
			w.admitted(e)
			e = w.arrived(e)
		default:
			w.handled(e)
			e = w.before(e)
		}
	}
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
	if w.hasPauses && (usual != Pipe || !w.isHeld) {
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

	steps := len(w.request.Path)
	w.take(onDisk(e, Mailbox), e.sent(), where)
	if len(w.request.Path) > steps {
		wait := &w.request.Path[steps]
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
	if setter != nil && w.fromOtherClient(setter) {
		// Another request has started the timer of a batch that this one was already waiting for.
		setter = w.lastArrivalBefore(setter)
	}

	setAt := w.floor
	if setter != nil {
		setAt = setter.end()
	}
	w.take(onDisk(e, Timer), setAt, e.node+" "+e.actor+", "+e.typ)
	return setter
}

// fromOtherClient reports whether a handler received a client's request other than the one that is being explained.
func (w *walk) fromOtherClient(e *event) bool {
	read := w.read[nodeKey{e.node, e.id}]
	return len(read) > 0 && wire.IsClient(read[0].peer) && e.id != w.request.ID
}

// lastArrivalBefore returns the actor's last handler before e that received a message from another node or a service,
// or nil if there is none after the floor.
func (w *walk) lastArrivalBefore(e *event) *event {
	handlers := w.handlers[nodeKey{e.node, e.actor}]
	for _, earlier := range slices.Backward(handlers[:firstEndingAt(handlers, e.at+1)]) {
		if earlier.end() <= w.floor {
			break
		}
		if read := w.read[nodeKey{e.node, earlier.id}]; len(read) > 0 && !wire.IsClient(read[0].peer) {
			return earlier
		}
	}
	return nil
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
	if running := w.running(nodeKey{e.node, e.from}, sent, func(*event) bool { return true }); running != nil {
		return running
	}

	effects := w.effectsUntil(e.cause, e, sent)
	isReached := func(other *event) bool { return reaches(effects, other) }
	if running := w.running(nodeKey{e.node, ""}, sent, isReached); running != nil {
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

// running returns a wanted handler that was running at the given time. In virtual time there can be several at one
// instant. The one with the lowest clock is the closest to the event that ended the wait.
func (w *walk) running(of nodeKey, at time.Duration, wanted func(*event) bool) *event {
	const candidatesMax = 256
	handlers := w.handlers[of]
	handlers = handlers[firstEndingAt(handlers, at):]
	for _, e := range handlers[:min(len(handlers), candidatesMax)] {
		if e.at <= at && !w.visited[e] && wanted(e) {
			return e
		}
	}
	return nil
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

	if wire.IsClient(e.peer) { // the request was waiting for a request of another client
		w.take(Unexplained, w.floor, "until "+e.id+" arrived")
		return nil
	}

	departure := cmp.Or(w.written[e.id], w.requests[e.id])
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
