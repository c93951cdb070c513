package actor

import "time"

// Answer is the outcome of a request: the value of the reply, or the reason why there is none. The reason is
// [ErrTimeout], [ErrStopped], [ErrFull], a [*PanicError], or the error that was passed to [Reply.Fail].
type Answer[A any] struct {
	Value A
	Err   error
}

// Reply is the handle through which a request is answered, at most once. It is sent as part of the request message. The
// receiver may keep it and reply later, or pass it to another actor; it stays valid when the receiver restarts or
// terminates. The requester drops and counts duplicate replies and replies that arrive after the deadline. Two
// goroutines must not use one Reply concurrently.
type Reply[A any] struct{ request *request[A] }

// Send replies with a value. On the zero Reply it does nothing.
func (r Reply[A]) Send(value A) { r.complete(Answer[A]{Value: value}) }

// Fail replies with an error.
func (r Reply[A]) Fail(err error) { r.complete(Answer[A]{Err: err}) }

// Keep ties the request to the current incarnation of the actor whose [Context] is c. An actor calls it when it stores
// a Reply to answer later. If the incarnation ends before the request is answered, the request fails immediately
// instead of timing out: with the failure that ended the incarnation, or with [ErrStopped] after an ordinary stop.
// [Stopper.Stopped] can still answer it.
//
// The runtime remembers the request until it is answered, so answer every kept request. If another actor calls Keep
// later, the request is tied to that actor instead. On the zero Reply, Keep does nothing.
func (r Reply[A]) Keep(c Scope) {
	if keeper := c.owner(); keeper != nil && r.request != nil && !r.request.head.replied {
		keeper.keep(&r.request.head)
	}
}

// complete stores the outcome in the request and delivers it to the requester. A second reply fails with [ErrAnswered].
func (r Reply[A]) complete(a Answer[A]) {
	switch req := r.request; {
	case req == nil:
	case req.head.replied:
		req.head.fail(ErrAnswered)
	default:
		req.head.replied, req.answer = true, a
		req.head.replyTo.deliver(&req.head.reply)
		req.head.unkeep()
	}
}

// Ask sends a request to another actor. Like [Ref.Send], it does not block unless the mailbox has the policy [Wait].
// The function build puts the [Reply] into the message to send. The reply, the rejection or the timeout arrives in the
// caller's own mailbox, as the message that wrap returns for it; wrap runs in the caller's goroutine. An actor that
// restarts or stops receives no replies to its earlier requests. With a timeout of math.MaxInt64, the request has no
// deadline.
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
	req, from := &asked[A]{handler: by.handler}, by.from
	req.head.init(from, req)
	from.schedule(&req.due, req, within)
	if to.to == nil {
		req.head.fail(ErrStopped)
	} else if d := to.to.send(build(Reply[A]{&req.request}), &req.head.request, &from.core, nil); d == Rejected || d == Dropped {
		req.head.fail(ErrFull)
	}
	from.armTimer()
}

// answerHandler handles the outcome of a request in the requester's goroutine.
type answerHandler[A any] interface{ handle(*loop, Answer[A]) }

// wrapHandler is the answerHandler of [Ask].
type wrapHandler[M, A any] func(Answer[A]) M

func (wrap wrapHandler[M, A]) handle(l *loop, a Answer[A]) {
	handleDerived(l.typed.(*Context[M]), wrap(a))
}

// callbackHandler is the answerHandler of [AskFor].
type callbackHandler[A any] func(Answer[A])

func (f callbackHandler[A]) handle(l *loop, a Answer[A]) {
	l.received++
	f(a)
}

// request is sent to the receiver, which sends it back with the reply. In between, the holder of the Reply owns answer
// and the fields of head that say so; the others are read-only.
type request[A any] struct {
	head   requestHead
	answer Answer[A]
}

// A request is the action of its reply. A [caller] does not apply it.
func (*request[A]) name() string { return "answer" }
func (*request[A]) apply(*loop)  {}
func (r *request[A]) value() any { return r.answer.Value }

// requestHead is the part of a request that does not depend on the type of its reply.
type requestHead struct {
	request, reply signal   // carry the request to the receiver, and the reply back
	replyTo        inbox    // receives the outcome
	replySource    *Source  // in a trace: the step in which the receiver handled the request
	keeping        *keeping // set by [Reply.Keep]; owned by the holder of the Reply
	gen            uint32   // distinguishes the requests of a [caller]
	replied        bool     // the request holds a reply; owned by the holder of the Reply
}

func (h *requestHead) init(replyTo inbox, reply action) {
	h.request.request, h.reply, h.replyTo = h, signal{action: reply, request: h}, replyTo
}

// fail fails the request on behalf of the runtime. It allocates a separate signal, because the request belongs to the
// holder of the Reply.
func (h *requestHead) fail(err error) { h.deliverFailure(&requestFailure{err: err}) }

func (h *requestHead) deliverFailure(f *requestFailure) {
	f.sig = signal{action: f, request: h}
	h.replyTo.deliver(&f.sig)
}

// requestFailure notifies a requester that the runtime has failed its request.
type requestFailure struct {
	sig      signal
	err      error
	ifNeeded bool // the request may have been answered, so the failure does not count as a late reply
}

func (*requestFailure) name() string { return "refusal" }

func (f *requestFailure) apply(l *loop) {
	if r := f.sig.request.reply.action.(pendingRequest); r.isPending() || !f.ifNeeded {
		r.resolve(l, f.err)
	}
}

// pendingRequest is the type-erased form of asked[A].
type pendingRequest interface {
	isPending() bool
	resolve(l *loop, failure error)
}

// asked is a request from an actor, together with the state that belongs to the requester.
type asked[A any] struct {
	request[A]
	due     deadline
	handler answerHandler[A] // nil once the request is no longer pending
}

func (r *asked[A]) isPending() bool { return r.handler != nil }
func (r *asked[A]) apply(l *loop)   { r.resolve(l, nil) }
func (r *asked[A]) expire(l *loop)  { r.resolve(l, ErrTimeout) }

// abandon releases the handler, which would otherwise keep the requester's state reachable from the Reply.
func (r *asked[A]) abandon() { r.handler = nil }

// resolve handles the outcome of the request: failure if it is not nil, and otherwise the reply. If the request is no
// longer pending, for example after a timeout, resolve only counts the outcome as late.
func (r *asked[A]) resolve(l *loop, failure error) {
	handler := r.handler
	if handler == nil {
		l.countLate()
		return
	}
	r.abandon()
	l.timers.remove(&r.due)
	if failure != nil {
		handler.handle(l, Answer[A]{Err: failure})
	} else {
		handler.handle(l, r.answer)
	}
}

func (l *loop) countLate() {
	if l.phase.active() {
		l.late++
		l.record(&Record{Kind: RecordLate, Type: l.typeName(), Count: int(l.late)})
	}
}
