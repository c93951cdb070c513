package node

import (
	"fmt"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/internal/nodekit/nodestate"
)

// isolate calls encode, which turns a value of the program into a message, and panics if that is impossible. The panic
// is reported like that of an actor, so it is logged and fails a test. But it is returned as an error, because a value
// that cannot be sent is no reason to discard the state of its sender.
//
// Package panicsite knows this method by name.
func (n *Node) isolate(operation, typ string, encode func()) (err error) {
	defer func() {
		value := recover()
		if value == nil {
			return
		}

		n.reportPanic(kernel.Recovered(operation+" "+typ, value), typ)
		err = fmt.Errorf("%w: %v", nodestate.ErrUnsendable, value)
	}()

	encode()
	return nil
}

// reportPanic reports a panic as one of the running actor. An untraced node does not know that actor, so the report
// keeps the name of the operation, as in "reply read_ok".
func (n *Node) reportPanic(failure *kernel.Panic, typ string) {
	event := kernel.Event{
		Kind: kernel.EventPanic, Path: failure.Path, Type: typ, Err: (*actor.PanicError)(failure), Panic: failure,
	}

	running := n.tracer.Running()
	if running == nil {
		kernel.SystemOf(n.System).Report(&event)
		return
	}
	failure.Path = running.Path()
	kernel.ActorOf(running).Record(&event)
}
