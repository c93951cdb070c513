package kernel

// A request that is passed on gets a new [RequestHead] for each hop, through which that hop's receiver fails it. The
// previous head cannot be reused, because the forwarding handler may still panic while the next receiver is running.

// Forward sends a message to an actor, which may be nil. If the message is not accepted, Forward fails the request, or
// calls the message's Refuse method. hop is the signal from [Request.NextHop] or [ForeignHop], or nil for a plain
// message.
func Forward(to *Actor, message any, hop *Signal) Delivery {
	d := forward(to, message, hop, Sender{})
	if to == nil {
		notifySender(Envelope{message, hop}, ErrStopped)
	} else if d == Rejected || d == Dropped {
		notifySender(Envelope{message, hop}, ErrFull)
	}
	return d
}

// TryForward is like Forward, but leaves a message that is not accepted with its sender.
func TryForward(to *Actor, message any, hop *Signal) Delivery {
	return forward(to, message, hop, Sender{Tries: true})
}

// forward does the send for [Forward] and [TryForward], and releases the request's keeper.
func forward(to *Actor, message any, hop *Signal, s Sender) Delivery {
	var kept *keeping
	if hop != nil {
		kept = hop.request.keeping
	}

	// A nil receiver is the zero Ref, which behaves like an actor that has terminated.
	d := Stopped
	if to != nil {
		sig := to.markFarewell(to.hooks.sending(hop, nil))
		d = to.id.sys.exec.Send(to, Envelope{message, sig}, s)
	}

	// Forward gives the request up whatever the result, and TryForward only if it is accepted. The keeper is then
	// released, or its end would fail a request that the next actor may apply.
	isPassedOn := d == Accepted || !s.Tries
	if kept != nil && isPassedOn {
		kept.passOn()
	}

	// The simulator reports a request that is forwarded twice, for which it needs the request's identity.
	if to != nil && hop != nil && to.id.sys.auditor != nil {
		if id := hop.request.identity(); id != nil {
			to.id.sys.auditor.Forwarded(id, to, isPassedOn)
		}
	}
	return d
}

// identity returns a comparable value that all hops of a request share, or nil if there is none.
func (h *RequestHead) identity() any {
	foreign, isForeign := h.replyTo.(*foreignRequest)
	switch {
	case !isForeign:
		return h.reply.action
	case foreign.tie == Tie{}:
		return nil
	}
	return foreign.tie
}

// NextHop returns the signal with which the holder of the Reply passes the request on. It is nil for a nil request.
func (r *Request[A]) NextHop() *Signal {
	if r == nil {
		return nil
	}
	return r.head.nextHop()
}

func (h *RequestHead) nextHop() *Signal {
	hop := &RequestHead{Cause: h.reply.request.Cause, keeping: h.keeping, gen: h.gen}
	hop.init(h.replyTo, h.reply.action)
	if !h.replied { // Otherwise the requester may be reading the signal.
		h.reply.request = hop // The last receiver's step is the cause of the reply.
	}
	return &hop.request
}

// ForeignHop is like [Request.NextHop] for a request that the runtime has not made, such as a node's.
func ForeignHop(request interface{ Fail(error) }) *Signal {
	r := &foreignRequest{request: request}
	r.head.init(r, poke{})
	if tied, ok := request.(interface{ tie() Tie }); ok {
		r.tie = tied.tie()
		r.head.keeping = r.tie.current()
	}
	return &r.head.request
}

// foreignRequest is the [Inbox] that turns the failure of a hop into a call of Fail. It never receives a reply.
type foreignRequest struct {
	head    RequestHead
	request interface{ Fail(error) }
	tie     Tie
}

func (r *foreignRequest) Deliver(sig *Signal) {
	defer func() { _ = recover() }() // A panic in Fail must not affect other messages.
	r.request.Fail(sig.action.(*requestFailure).err)
}
