package actor

import "time"

// Answer is the outcome of a request: the value of the reply, or the reason why there is none. The reason is
// [ErrTimeout], [ErrStopped], [ErrFull], a [*PanicError], or the error that was passed to [Reply.Fail].
type Answer[A any] struct {
	Value A
	Err   error
}

// Reply is the handle through which a request is answered, once. It travels inside the request. The receiver may keep it
// and reply later, or pass it to another actor. The requester drops and counts a second reply, and a reply that arrives
// after the deadline. Two goroutines must not use one Reply concurrently.
type Reply[A any] struct{ request *request[A] }

// Send replies with a value. On the zero Reply it does nothing.
func (r Reply[A]) Send(value A) { r.answer(Answer[A]{Value: value}) }

// Fail replies with an error.
func (r Reply[A]) Fail(err error) { r.answer(Answer[A]{Err: err}) }

func (r Reply[A]) answer(a Answer[A]) {
	switch s := r.request; {
	case s == nil:
	case s.head.filled:
		s.head.fail(ErrAnswered)
	default:
		s.head.filled, s.answer = true, a
		s.head.home.deliver(&s.head.sig)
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
	AskBy(Asker[A]{s.owner().inbox.(*loop), callback[A](then)}, to, within, build)
}

// Asker is a requesting actor together with the code that handles the outcome. It lets a package issue requests without
// knowing the actor's message type, so that its functions are compiled only once.
type Asker[A any] struct {
	from *loop
	then answerHandler[A]
}

// ToMessage returns an Asker that turns the outcome into a message by calling wrap, as [Ask] does.
func ToMessage[M, A any](c *Context[M], wrap func(Answer[A]) M) Asker[A] {
	return Asker[A]{&c.loop, wrapper[M, A](wrap)}
}

// AskBy is [Ask] for an [Asker].
func AskBy[Q, A any](by Asker[A], to Ref[Q], within time.Duration, build func(Reply[A]) Q) {
	x, from := newRequest(by.then), by.from
	from.requests.open(from, &x.head, x, within)
	delivery := Stopped
	if to.to != nil {
		delivery = to.to.send(build(Reply[A]{x}), &x.head.sig, from.trail)
	}
	switch {
	case to.to == nil:
		x.head.fail(ErrStopped)
	case delivery == Rejected || delivery == Dropped:
		x.head.fail(ErrFull)
	}
	from.arm()
}

// answerHandler handles the outcome of a request in the requester's goroutine. timeout is nil unless the request timed
// out; then it is the cause to record in a trace.
type answerHandler[A any] interface {
	handle(l *loop, a Answer[A], timeout *Source)
}

// wrapper is the answerHandler of [Ask].
type wrapper[M, A any] func(Answer[A]) M

func (wrap wrapper[M, A]) handle(l *loop, a Answer[A], timeout *Source) {
	c := l.typed.(*Context[M])
	if timeout != nil {
		handleDue(c, wrap(a), RecordTimeout, timeout)
	} else {
		handleDerived(c, wrap(a))
	}
}

// callback is the answerHandler of [AskFor].
type callback[A any] func(Answer[A])

func (then callback[A]) handle(l *loop, a Answer[A], _ *Source) {
	l.received++
	then(a)
}

// request is the only allocation of a request. It travels to the receiver and returns with the reply. In between, answer
// and head.filled belong to whoever holds the Reply; the other fields do not change.
type request[A any] struct {
	head   requestHead
	then   answerHandler[A] // nil for a [Call]
	answer Answer[A]
}

func newRequest[A any](then answerHandler[A]) *request[A] {
	x := &request[A]{then: then}
	x.head.sig = signal{request: &x.head, action: x}
	return x
}

func (*request[A]) name() string    { return "answer" }
func (x *request[A]) apply(l *loop) { l.conclude(&x.head, nil) }

func (x *request[A]) conclude(l *loop, failure error, timeout *Source) {
	if failure != nil {
		x.then.handle(l, Answer[A]{Err: failure}, timeout)
		return
	}
	x.then.handle(l, x.answer, nil)
}

// concluder is a request with any type of reply.
type concluder interface {
	// conclude handles the request's reply, or its failure if that is not nil.
	conclude(l *loop, failure error, timeout *Source)
}

// requestHead is the part of a request that does not depend on the type of its reply.
type requestHead struct {
	sig    signal
	home   inbox    // receives the outcome
	owner  *pending // the requester's entry, which only the requester uses; nil for a [Call]
	asked  *Source  // in a trace: the step in which the receiver handled the request
	gen    uint32   // distinguishes the requests that have used the same entry or caller
	filled bool     // the request holds a reply
}

// source returns the origin of the reply, for a trace.
func (h *requestHead) source() Source {
	if h.asked == nil {
		return Source{}
	}
	return *h.asked
}

// isAnswerFor distinguishes a reply that has arrived in box from the request itself. An actor that sends a request to
// itself receives both.
func (h *requestHead) isAnswerFor(box inbox) bool { return h.home == box && h.filled }

// fail fails the request on behalf of the runtime. It allocates a separate signal, because the request belongs to the
// holder of the Reply.
func (h *requestHead) fail(err error) {
	f := &requestFailure{request: h, err: err}
	f.sig.action = f
	h.home.deliver(&f.sig)
}

// requestFailure notifies a requester that the runtime has failed its request.
type requestFailure struct {
	sig     signal
	request *requestHead
	err     error
}

func (*requestFailure) name() string    { return "refusal" }
func (f *requestFailure) apply(l *loop) { l.conclude(f.request, f.err) }

// conclude handles the reply to a request, or its failure. If the request is closed already, it only counts the outcome.
func (l *loop) conclude(head *requestHead, failure error) {
	switch t := head.owner; {
	case !l.phase.active():
	case t == nil || !t.open || head.gen != t.gen:
		l.recordLate()
	default:
		l.timers.remove(&t.due)
		t.close(failure, nil)
	}
}

func (l *loop) recordLate() {
	l.requests.late++
	l.record(Record{Kind: RecordLate, Type: l.typeName(), Count: int(l.requests.late)})
}

// requests tracks the requests that an actor has sent.
type requests struct {
	closed  *pending // a free list of entries
	waiting int32    // number of requests without an outcome
	late    int32    // number of outcomes that arrived for closed requests
}

// pending is the requester's entry for a request that has no outcome yet. Entries are reused after they are closed.
type pending struct {
	due     deadline
	loop    *loop
	request concluder
	next    *pending // the next entry in the free list
	cause   Source   // in a trace: the step that sent the request
	gen     uint32   // incremented when the entry is closed
	open    bool
}

// open registers a request whose outcome goes to l.
func (r *requests) open(l *loop, head *requestHead, request concluder, timeout time.Duration) {
	t := r.closed
	if t == nil {
		t = &pending{loop: l}
		t.due.owner = t
	} else {
		r.closed, t.next = t.next, nil
	}
	t.open, t.cause, t.request = true, l.trail.current(), request
	r.waiting++
	l.schedule(&t.due, timeout)
	head.home, head.owner, head.gen = l, t, t.gen
}

// close releases t for reuse and handles the outcome.
func (t *pending) close(failure error, timeout *Source) {
	request := t.request
	t.abandon()
	r := &t.loop.requests
	t.next, r.closed = r.closed, t
	request.conclude(t.loop, failure, timeout)
}

func (t *pending) expire() {
	cause := t.cause
	t.close(ErrTimeout, &cause)
}

// abandon closes the request. Any outcome that arrives for it afterwards counts as late.
func (t *pending) abandon() {
	t.open, t.request = false, nil
	t.gen++
	t.loop.requests.waiting--
}
