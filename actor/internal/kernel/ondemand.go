package kernel

// An actor with the option actor.OnDemand has a goroutine only while it has messages. In between it is parked: its
// loop, and with it the right to run the actor, waits in its mailbox's channel done for the sender of the next message.
//
// The owner parks the loop and then checks for messages again. A sender queues its message and then checks for a parked
// loop. So either the owner finds the message, or the sender finds the loop, provided that neither check is reordered
// with the operation before it. Go's memory model does not promise that for operations on two different channels. Its
// runtime provides it where unlocking a channel is a full barrier, and elsewhere through [orderNextRead].

// park publishes the idle actor in box.done, so that the sender of the next message can wake it.
func (a *Actor) park() {
	a.box.done <- a
	orderNextRead()
}

// reclaim tries to take back an actor that the caller has just parked, and reports whether it succeeded. It fails if a
// sender has already woken the actor in another goroutine.
func (a *Actor) reclaim() bool {
	select {
	case _, parked := <-a.box.done:
		return parked // If done is closed, the actor was woken and has terminated in the meantime.
	default:
		return false
	}
}

// wake starts a goroutine for a parked actor after a message has been queued.
func (a *Actor) wake() { a.HasEnded() }
