package journal

import (
	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/nodekit/nodestate"
)

// users is a reference count of the actors that use a disk. The last one to terminate closes the disk, which unlocks it
// for other processes.
type users struct {
	disk volume
	left chan struct{} // gets a token from each user that leaves, and has no space for the last one
}

func newUsers(d volume, count int) users { return users{d, make(chan struct{}, count-1)} }

func (u users) leave() error {
	select {
	case u.left <- struct{}{}:
		return nil
	default:
	}

	// Receive all tokens, so that the writes of the other users happen before Close.
	for range cap(u.left) {
		<-u.left
	}
	return u.disk.Close()
}

// closing stores the final lengths of the segments when the node stops. The keeper knows the list, and the writer knows
// the lengths. They stop concurrently, so the first one leaves its part to the second, which writes the file.
type closing struct {
	node  *node.Node
	users users
	first chan closingPart
}

// closingPart is what the keeper or the writer contributes to a [closing].
type closingPart struct {
	list    *listFile // from the keeper; nil if the list on the disk is unknown
	written []Sealed  // from the writer
}

// leave is called by the keeper and the writer when they stop. It releases the disk.
func (c closing) leave(own closingPart) {
	log := logcore.Runtime(c.node.Log())
	if err := c.storeLengths(own); err != nil {
		log.Warn("the length of the journal cannot be stored, so the next start treats this stop as a kill",
			nodelog.Error(err))
	}
	if err := c.users.leave(); err != nil {
		log.Error("the journal cannot be closed: " + err.Error())
	}
}

func (c closing) storeLengths(own closingPart) error {
	if nodestate.Of(c.node).Killed { // The disk may belong to the next incarnation by now.
		return nil
	}

	// A replay may stop the two actors in another order, so a recording stores the outcome.
	both, _ := actor.External(c.node, func() (closingPart, error) { return c.meet(own), nil })
	if both.list == nil {
		return nil
	}

	for _, s := range both.written {
		both.list.extend(s)
	}
	if !both.list.isStale {
		return nil
	}
	return both.list.replace(c.users.disk, both.list.listing)
}

// meet returns nothing to its first caller, and both parts to the second.
func (c closing) meet(own closingPart) closingPart {
	select {
	case c.first <- own:
		return closingPart{}
	default:
	}

	other := <-c.first
	if own.list == nil {
		own.list = other.list
	}
	own.written = append(own.written, other.written...)
	return own
}
