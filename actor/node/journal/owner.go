package journal

import (
	"fmt"
	"reflect"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node"
)

// ownership ties a journal to one incarnation of one actor. Any other would have the state that [Load] has replayed,
// without the records since then, and its next snapshot would erase those. So the owner is a vital actor, whose failure
// terminates the node.
type ownership struct {
	owner actor.Scope `eddy:"-"` // nil until the first use

	// Each of these channels starts with one token.
	vacant  chan struct{} // the owner takes the token, so that only one of several concurrent actors succeeds
	unknown chan struct{} // loses its token when the owner is known
}

// newOwnership returns the ownership of a journal whose owner has the given type of messages.
//
// The owner is known only from its first call with a Context. An earlier panic may have damaged the replayed state too,
// so until then every actor with that type of messages is presumed to be the owner.
func newOwnership(n *node.Node, messages reflect.Type) ownership {
	unknown := newToken()
	sys := kernel.SystemOf(n.System)
	sys.PresumeVital(func(a *kernel.Actor) bool {
		return a.MessageType() == messages && kernel.Decide(sys.Executor(), func() bool { return len(unknown) > 0 })
	})
	return ownership{vacant: newToken(), unknown: unknown}
}

// use makes the first caller the owner, and terminates the node if there is another caller.
func (o *ownership) use(caller actor.Scope) {
	if o.owner == caller {
		return
	}

	a := kernel.ActorOf(caller)
	a.MakeVital()
	if !take(o.vacant) {
		panic(fmt.Sprintf("journal: the actor %s uses a journal that belongs to another actor, or to an earlier one "+
			"of that name: let one actor own the journal and write for the others, "+
			"as the example of journal.Load shows for shards", a.Path()))
	}
	o.owner = caller
	take(o.unknown)
}

func newToken() chan struct{} {
	token := make(chan struct{}, 1)
	token <- struct{}{}
	return token
}

// take removes the token from a channel, and reports whether it was there.
func take(token chan struct{}) bool {
	select {
	case <-token:
		return true
	default:
		return false
	}
}
