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

// reclaim tries to take a parked actor, and reports whether it succeeded. The caller then owns the actor, and must run
// it or call parkAgain. It fails if a sender has already woken the actor in another goroutine.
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

// parkAgain returns an actor that another goroutine has borrowed with reclaim. A sender may have missed it meanwhile.
func (a *Actor) parkAgain() {
	a.park()
	if a.typed.len() > 0 {
		a.wake()
	}
}

// IsParked reports whether the actor is parked. Unlike [Actor.HasEnded], it does not wake it.
func (a *Actor) IsParked() bool { return len(a.box.done) > 0 }

// borrowIdleLeaf takes a parked actor that has no children and nothing to do, so that its parent can take a step for it
// instead of starting a goroutine. It returns nil for any other actor, and for one whose hooks must see each step.
func (c *core) borrowIdleLeaf() *Actor {
	a, isActor := c.inbox.(*Actor)
	if !isActor || !a.box.onDemand || a.hooks != nil || !a.reclaim() {
		return nil
	}

	if !a.isIdleLeaf() {
		a.parkAgain()
		return nil
	}
	return a
}

// isIdleLeaf reports whether a live actor is running, but has no children and nothing to do.
func (a *Actor) isIdleLeaf() bool {
	owesIdle := a.isIdler && !a.hasIdled
	return a.phase == Running && len(a.family.members()) == 0 && a.box.queue.Len() == 0 && !owesIdle
}
