// Package relay implements the links of the gossip strategies with a fixed topology: flood, origin, detour and batch.
//
// A [Link] is a deterministic state machine, one per peer, which package gossip runs in an actor. It owns what that
// peer has acknowledged. The store sends it [Command]s, each with a snapshot of the whole log, so any command makes up
// for earlier ones that a full mailbox has dropped. The transcripts in testdata show links at work.
//
// Read the files in this order:
//
//	command.go     what a link receives from the store, and what it reports
//	config.go      which values a strategy sends over which links
//	link.go        selects the values for the peer, and decides when to send them
//	each.go        acknowledges each message, or none; message.go is its wire format
//	cumulative.go  acknowledges by sequence number, in the frames of package link
//	restart.go     notices that the peer has restarted
//	compare.go     finds the values that the peer is missing after a restart of either node
//	handover.go    uses a further link to hand the whole set to a peer during an orderly stop, with any strategy
//	rhythm.go      times a leaf's messages to arrive just before its neighbour's batch
package relay
