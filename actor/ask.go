package actor

import "time"

// Answer is the outcome of a request: the value of the reply, or the reason why there is none. The reason is
// [ErrTimeout], [ErrStopped], [ErrFull], a [*PanicError], or the error that was passed to [Reply.Fail].
type Answer[A any] struct {
	Value A
	Err   error
}

// Reply is the handle through which a request is answered, at most once. It is sent as part of the request message. The
// receiver may keep it and reply later, or pass it to another actor. The requester drops and counts duplicate replies
// and replies that arrive after the deadline. Two goroutines must not use one Reply concurrently.
type Reply[A any] struct{ request *request[A] }

// Send replies with a value. On the zero Reply it does nothing.
func (r Reply[A]) Send(value A) { r.complete(Answer[A]{Value: value}) }

// Fail replies with an error.
func (r Reply[A]) Fail(err error) { r.complete(Answer[A]{Err: err}) }

// complete stores the outcome in the request and delivers it to the requester. A second reply fails with [ErrAnswered].
func (r Reply[A]) complete(a Answer[A]) {
	switch req := r.request; {
	case req == nil:
	case req.head.replied:
		req.head.fail(ErrAnswered)
	default:
		req.head.replied, req.answer = true, a
		req.head.replyTo.deliver(&req.head.sig)
	}
}

// Ask sends a request to another actor and never blocks. The function build puts the [Reply] into the message to send.
// The reply, the rejection or the timeout arrives in the caller's own mailbox, as the message that wrap returns for it;
// wrap runs in the caller's goroutine. An actor that restarts or stops receives no replies to its earlier requests.
//
// The caller tracks the deadlines of all its requests with a single timer. A request and its reply cost one allocation.
func Ask[M, Q, A any](c *Context[M], to Ref[Q], within time.Duration, build func(Reply[A]) Q, wrap func(Answer[A]) M) {
	AskBy(ToMessage(c, wrap), to, within, build)
}

// AskFor is [Ask] for a component of an actor that issues its own requests, such as a journal. The outcome does not
// become one of the actor's messages; instead, then is called with it in the actor's goroutine. The scope s must be the
// actor's Context.
func AskFor[Q, A any](s Scope, to Ref[Q], within time.Duration, build func(Reply[A]) Q, then func(Answer[A])) {
	AskBy(Asker[A]{s.owner().inbox.(*loop), callbackHandler[A](then)}, to, within, build)
}

// Asker identifies a requesting actor and the function that handles the outcome of its requests. It hides the actor's
// message type, so that code that takes an Asker is not instantiated once per message type.
type Asker[A any] struct {
	from    *loop // the requesting actor
	handler answerHandler[A]
}

// ToMessage returns an Asker that turns the outcome into a message by calling wrap, as [Ask] does.
func ToMessage[M, A any](c *Context[M], wrap func(Answer[A]) M) Asker[A] {
	return Asker[A]{&c.loop, wrapHandler[M, A](wrap)}
}

// AskBy is like [Ask], but takes the requesting actor and the handler of the outcome from an [Asker].
func AskBy[Q, A any](by Asker[A], to Ref[Q], within time.Duration, build func(Reply[A]) Q) {
	req, from := newRequest(by.handler), by.from
	from.requests.register(from, &req.head, req, within)
	delivery := Stopped
	if to.to != nil {
		delivery = to.to.send(build(Reply[A]{req}), &req.head.sig, from.trail)
	}
	switch {
	case to.to == nil:
		req.head.fail(ErrStopped)
	case delivery == Rejected || delivery == Dropped:
		req.head.fail(ErrFull)
	}
	from.armTimer()
}

// answerHandler handles the outcome of a request in the requester's goroutine. If the request timed out, timeout is the
// cause to record in a trace; otherwise it is nil.
type answerHandler[A any] interface {
	handle(l *loop, a Answer[A], timeout *Source)
}

// wrapHandler is the answerHandler of [Ask].
type wrapHandler[M, A any] func(Answer[A]) M

func (wrap wrapHandler[M, A]) handle(l *loop, a Answer[A], timeout *Source) {
	c := l.typed.(*Context[M])
	if timeout != nil {
		handleDue(c, wrap(a), RecordTimeout, timeout)
	} else {
		handleDerived(c, wrap(a))
	}
}

// callbackHandler is the answerHandler of [AskFor].
type callbackHandler[A any] func(Answer[A])

func (f callbackHandler[A]) handle(l *loop, a Answer[A], _ *Source) {
	l.received++
	f(a)
}

// request holds all the state of one request in a single allocation. It is sent to the receiver, which sends it back
// with the reply. In between, answer and head.replied are owned by the holder of the Reply; the other fields are
// read-only.
type request[A any] struct {
	head    requestHead
	handler answerHandler[A] // nil for a [Call]
	answer  Answer[A]
}

func newRequest[A any](handler answerHandler[A]) *request[A] {
	req := &request[A]{handler: handler}
	req.head.sig = signal{request: &req.head, action: req}
	return req
}

func (*request[A]) name() string    { return "answer" }
func (r *request[A]) apply(l *loop) { l.resolve(&r.head, nil) }

func (r *request[A]) resolve(l *loop, failure error, timeout *Source) {
	if failure != nil {
		r.handler.handle(l, Answer[A]{Err: failure}, timeout)
		return
	}
	r.handler.handle(l, r.answer, nil)
}

// anyRequest is the type-erased form of request[A].
type anyRequest interface {
	// resolve handles the outcome of the request: failure if it is non-nil, and otherwise the reply.
	resolve(l *loop, failure error, timeout *Source)
}

// requestHead is the part of a request that does not depend on the type of its reply.
type requestHead struct {
	sig         signal          // carries the request to the receiver, and the reply back
	replyTo     inbox           // receives the outcome
	entry       *pendingRequest // entry in the requester's requestTracker; nil for a [Call]
	replySource *Source         // in a trace: the step in which the receiver handled the request
	gen         uint32          // generation; distinguishes requests that reuse the same entry or caller
	replied     bool            // the request holds a reply
}

// source returns the origin of the reply, for a trace.
func (h *requestHead) source() Source {
	if h.replySource == nil {
		return Source{}
	}
	return *h.replySource
}

// isReplyFor reports whether h is a reply addressed to box, as opposed to an unanswered request. The distinction
// matters for an actor that sends a request to itself, and so receives both.
func (h *requestHead) isReplyFor(box inbox) bool { return h.replyTo == box && h.replied }

// fail fails the request on behalf of the runtime. It allocates a separate signal, because the request belongs to the
// holder of the Reply.
func (h *requestHead) fail(err error) {
	f := &requestFailure{request: h, err: err}
	f.sig.action = f
	h.replyTo.deliver(&f.sig)
}

// requestFailure notifies a requester that the runtime has failed its request.
type requestFailure struct {
	sig     signal
	request *requestHead
	err     error
}

func (*requestFailure) name() string    { return "refusal" }
func (f *requestFailure) apply(l *loop) { l.resolve(f.request, f.err) }

// resolve handles the reply to a request, or its failure. If the request is no longer pending, for example after a
// timeout, resolve only counts the outcome as late.
func (l *loop) resolve(head *requestHead, failure error) {
	switch p := head.entry; {
	case !l.phase.active():
	case p == nil || !p.open || head.gen != p.gen:
		l.recordLate()
	default:
		l.timers.remove(&p.due)
		p.close(failure, nil)
	}
}

func (l *loop) recordLate() {
	l.requests.late++
	l.record(Record{Kind: RecordLate, Type: l.typeName(), Count: int(l.requests.late)})
}

// requestTracker tracks the requests that an actor has sent.
type requestTracker struct {
	free        *pendingRequest // a free list of entries
	outstanding int32           // number of requests without an outcome
	late        int32           // number of outcomes that arrived for requests that were no longer pending
}

// pendingRequest is the requester's entry for a request that has no outcome yet. Entries are reused after they are
// closed.
type pendingRequest struct {
	due     deadline // the request's timeout
	loop    *loop    // the requesting actor
	request anyRequest
	next    *pendingRequest // the next entry in the free list
	cause   Source          // in a trace: the step that sent the request
	gen     uint32          // generation; incremented each time the entry is closed
	open    bool            // the request has no outcome yet
}

// register starts tracking a request sent by l, and schedules its timeout.
func (r *requestTracker) register(l *loop, head *requestHead, request anyRequest, timeout time.Duration) {
	p := r.free
	if p == nil {
		p = &pendingRequest{loop: l}
		p.due.owner = p
	} else {
		r.free, p.next = p.next, nil
	}
	p.open, p.cause, p.request = true, l.trail.current(), request
	r.outstanding++
	l.schedule(&p.due, timeout)
	head.replyTo, head.entry, head.gen = l, p, p.gen
}

// close releases p for reuse and handles the outcome.
func (p *pendingRequest) close(failure error, timeout *Source) {
	request := p.request
	p.abandon()
	r := &p.loop.requests
	p.next, r.free = r.free, p
	request.resolve(p.loop, failure, timeout)
}

func (p *pendingRequest) expire() {
	cause := p.cause
	p.close(ErrTimeout, &cause)
}

// abandon closes the request. Any outcome that arrives for it afterwards counts as late.
func (p *pendingRequest) abandon() {
	p.open, p.request = false, nil
	p.gen++
	p.loop.requests.outstanding--
}
