package kernel

// Phase is the state of an actor's life cycle. These are all the transitions:
//
//	from        event                                                    to
//	starting    the actor takes its first step                           renewing
//	running     stop, with messages queued                               draining
//	running     stop, with an empty queue                                ending
//	running     a failure within the restart budget, or a sibling's      restarting
//	running     a failure beyond the budget, or any of a vital actor     ending
//	draining    the queue is handled, the deadline passes, or a failure  ending
//	restarting  the children are gone, the backoff is over, and the
//	            siblings of actor.OneForAll are ready                    renewing
//	restarting  stop, or a descendant turns out to be vital              ending
//	renewing    the constructor is called                                running
//	ending      the children are gone                                    finishing
//	finishing   actor.Stopper.Stopped has run                            terminated
//
// An actor that is ordered to stop and has no messages, children or timers goes from running directly to finishing.
// Children are gone when they have terminated, or were abandoned at the deadline of the stop.
//
// These invariants hold between any two messages:
//
//   - Handlers run only while running or draining, except for the messages that farewell.go describes. In all other
//     phases the actor has no timers and no open requests.
//   - While restarting, the actor takes only signals, so messages stay in the mailbox for the next incarnation. From
//     ending on they are rejected, with the same exception.
//   - core.order is set while draining, restarting and ending.
//   - An actor has no children while renewing, finishing or terminated. It does not wait in the first two of these
//     phases: the loop leaves them before the actor takes another message.
type Phase uint8

const (
	Starting   Phase = iota // the actor has not taken its first step
	Running                 // the actor handles messages
	Draining                // the actor handles the messages that were queued before its stop
	Restarting              // the incarnation has failed, and its children are stopping
	Ending                  // the actor is terminating, and its children are stopping
	Renewing                // the actor has no children; the constructor runs next
	Finishing               // the children are gone; the actor terminates next
	Terminated              // the actor has terminated
)

// Active reports whether the current incarnation handles messages.
func (p Phase) Active() bool { return p == Running || p == Draining }

// receives reports whether the actor takes messages and signals from its mailbox, which it does in every phase except
// renewing, finishing and terminated. The phases are ordered so that this check, which runs for each message, is a
// single comparison.
func (p Phase) receives() bool { return p < Renewing }

// acceptsChildren reports whether the actor may still get new children.
func (p Phase) acceptsChildren() bool { return p.receives() && p != Ending }
