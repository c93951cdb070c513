// Package link provides the link actors of the services, and a reliable connection between two nodes for them to use.
//
// # Link actors
//
// A service has one actor that owns its data, and one link actor per peer that owns that peer's acknowledgements. The
// protocol of a link is a deterministic [Machine]. A [Set] runs the machines as actors, sends them the owner's
// commands, and passes their reports to the owner. gossip, counter and kafka all use this one actor, each with a
// machine for its wire format.
//
// A machine logs with zap as its owner does, through [Env.Log], as in env.Log().Debug("retransmitting"). The line names
// the link actor, and appears if the node's --log-level includes it. Transcripts discard it.
//
// Commands wait only in the link's mailbox, so its capacity and overflow policy have their ordinary effect, and any
// command may be lost. A link that panics restarts without its state. One rule covers both cases: the owner keeps
// everything that must not be lost, and [Spec.Resync] tells it to send the link its current state again.
//
// A small mailbox may drop the same command each time, such as the one for every pong. So the effect of a command must
// follow from the later ones, or come from a retransmission that Resync does not cause. And Resync must send the peer
// nothing that the missed commands would not have sent, because the reply could displace a further command.
//
// # Reliable connections
//
// A [Link] is one node's end of a connection over a network that may lose, duplicate, delay and reorder messages. Both
// nodes may be killed and restarted without their memory. A Link is a state machine with no clock, goroutine or I/O.
// Messages and the time go in ([Link.Receive], [Link.Push]), messages come out ([Link.Due]), and [Link.Next] returns
// when to call Due again:
//
//	l := link.New(incarnation, config)
//	l.Push(item, 0)
//	for _, m := range l.Due(now) { send(peer, m) } // no later than the time that Next returns
//	r := l.Receive(now, &frame)                    // r.Items are new, and in order
//
// An [Endpoint] drives a Link inside a Machine.
//
// # Delivery
//
// An incarnation of the peer receives each item once, in the order of the calls to Push. Items that are due at the same
// time share messages.
//
// Acknowledgements are cumulative: one number covers all items up to it. They travel with other messages, or alone
// after AckDelay. A receiver that has been missing items for 100 ms reports the first gap, and the sender retransmits
// exactly those items, once. That repairs one gap per round trip. If the items that were in flight at the first report
// still have gaps after a timeout, the sender retransmits up to 16 KiB of them together, and starts that timeout again.
//
// If no item is acknowledged within Retry, the sender retransmits all unacknowledged items (go-back-N). After Tries
// attempts it sends a single message, and the rest only when that is acknowledged, so a silent peer costs one message
// per RetryMax. If the first message from the peer shows that it has just started, the link immediately retransmits
// what it sent before. An idle link sends nothing.
//
// The single messages to a silent peer request an immediate reply, as a handshake does. Of such requests that carry no
// new item, eight in 100 ms get one, and the others share a reply at the end of that time.
//
// The timeout doubles from Retry up to RetryMax, and exceeds both if round trips are steadily longer; see package rtt.
// More than 16 KiB are retransmitted only after a ping has shown that they are lost, and not just waiting on a slow
// link; see ping.go.
//
// # Incarnations
//
// An incarnation is one lifetime of a node's memory. Its ID is a random number, so incarnations have no order: a killed
// node cannot count them, and its clock may go back. A message from an unknown incarnation may therefore come from the
// successor of the current one, or from a predecessor if the network delayed it. To find out, the link sends a new
// number as a challenge. Only an incarnation that echoes the number replaces the current one, because it was alive
// after the current one was first seen. Until then the link keeps its messages. The first incarnation needs no
// challenge.
//
// When the peer has a new incarnation, the link discards the items for the old one and sets [Received].Lost. The caller
// then pushes whatever the peer needs again.
//
// # Limits
//
//   - At most QueueMax items wait for an acknowledgement. One more clears the queue, and the link queues nothing until
//     a message from the peer arrives. Then [Received].Lost is true, as after a restart of the peer. QueueBytes
//     limits their size in the same way.
//   - At most QueueMax items wait behind a gap.
//   - Beyond 16 KiB of items per timeout, gaps take a round trip each to repair.
//   - The link challenges at most 4 incarnations at a time, and keeps at most 16 messages from each.
//   - About 4 MiB of items are in flight at most.
//   - One call of Due returns at most about 1 MiB.
package link
