package kernel

// A Tie lets an actor keep a request that the runtime has not made, such as a node's. Such a request is a value that
// any number of goroutines may copy and reply to, so the copies share a channel that holds the current [keeping].
//
// Making a channel for each request would slow a node down by a tenth, so the channel of a finished request is used
// again. A copy of that request may still exist, and its lower serial number keeps it from affecting the new one.
//
// The zero Tie belongs to a request that needs no reply.
type Tie struct {
	kept   chan *keeping
	serial uint64
}

// tie is promoted to the request that embeds the Tie, which lets this package find it.
func (t Tie) tie() Tie { return t }

// NextTie returns the Tie of a new request. previous is the Tie of a finished request, or the zero Tie.
func NextTie(previous Tie) Tie {
	if previous.kept == nil {
		return Tie{kept: make(chan *keeping, 1)}
	}
	return Tie{previous.kept, previous.serial + 1}
}

// Keep fails the request if the current incarnation of keeper ends before the request is untied or forwarded.
func Keep(t Tie, keeper *Actor, request interface{ Fail(error) }) {
	if t.kept == nil {
		return
	}
	Untie(t)

	head := ForeignHop(request).request
	keeper.keep(head)
	head.keeping.serial = t.serial
	t.put(head.keeping)
}

// Untie makes the actor that has kept a request, if there is one, forget it. Any goroutine may call it.
func Untie(t Tie) {
	k := t.take()
	if k != nil {
		k.passOn()
	}
}

// take removes the keeping of the request, or of an earlier one with the same channel. It returns nil if there is none.
func (t Tie) take() *keeping {
	select {
	case k := <-t.kept:
		if k.serial <= t.serial {
			return k
		}
		t.put(k)
	default:
	}
	return nil
}

func (t Tie) put(k *keeping) {
	select {
	case t.kept <- k:
	default: // The request has got its reply, and a later one has been kept.
		k.passOn()
	}
}

// current returns the keeping of the request, or nil. Only the holder of the request may call it.
func (t Tie) current() *keeping {
	k := t.take()
	if k != nil {
		t.put(k)
	}
	return k
}
