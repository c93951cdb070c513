// Package exchange owns the traffic between the nodes of the kafka service: the link actors, the ticker, and the items
// that wait for them. It delivers each [Item] to a peer once and in order, or else tells the strategy that items were
// lost. It interprets only the items that forward a client's message.
//
// The broker collects items for each peer, and hands them to the link when the window ends. It keeps them until the
// link has reported that it has them, because the link's mailbox may drop a batch. A frame from a peer passes through
// the broker to the link, which reports the new items back in order. A link is a deterministic state machine, and the
// transcript in testdata shows an example exchange.
//
// # Reading order
//
//	item.go       what links carry
//	peers.go      spawns the links and the ticker, and collects the items of a window
//	link.go       the actor kafka/link/n7
//	forward.go    messages that are forwarded to the owner of their key; ownership.go chooses the owner
//	stop.go       delivers the last items of a node that is stopping
//
// # State
//
// Each entry names a piece of state, the type that holds it, the actor that owns it, and what wakes that actor.
//
//	outboxes   the items that a link has not taken yet, and the last sequence number of each key
//	           Peers, Forwarder
//	           kafka
//	           client requests, ticks, reports from links
//
//	acks       a peer's incarnation, and the items that it has not acknowledged
//	           peerLink
//	           kafka/link/n7
//	           batches and the peer's frames, both from the broker; a timer
//
//	schedule   when the current window ends
//	           the ticker of package actor
//	           kafka/ticker
//	           the broker's request for a tick, a timer
package exchange
