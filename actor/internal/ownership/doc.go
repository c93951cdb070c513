// Package ownership finds memory that two actors share while one of them modifies it. The simulator calls it when a
// message is sent, and before and after each step of an actor. It uses reflection only, and never changes a run.
//
// Each map, slice and pointer in a message becomes a loan from the sender to the receiver, with a hash of its contents.
// The hash is compared around the steps of both actors. Only when it has changed are their states searched, to see who
// can still reach the memory. A change is a violation if the message was still in the mailbox, or if an actor other
// than the one that made the change could reach the memory at the time. So it is fine to hand memory over, to share
// memory that nobody modifies, and to share the prefix of a slice to which only its owner appends. A field of a
// message that has the tag `eddy:"-"` is not lent, and neither is the memory that it leads to.
//
// The work is bounded. Each step earns a fixed amount of credit, and messages are sampled when the credit has run out.
// The search does not see what a closure has captured, nor memory that actors share without sending it.
package ownership
