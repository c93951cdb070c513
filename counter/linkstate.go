package counter

// This file names the states of a [crdtLink], whose comment in link.go lists the invariants between them. They are
// strings, so that the debugger shows their names.

// contactState records whether a link knows its neighbour's current incarnation.
//
// A neighbour that is killed comes back as a different incarnation, and may have lost shards. Incarnations are random
// numbers, so a message from an unknown one may also be a late message from an earlier one. The link treats the sender
// of the last message as the current incarnation, and assumes that it has nothing. If that sender replaces another
// incarnation, it is confirmed only when it acknowledges a change that is newer than its first message, which an
// earlier incarnation cannot do. The link stores the number of that change in confirmAt, and keeps sending hellos.
//
//	needed             -> requested   the link has sent a message
//	requested          -> needed      the neighbour has acknowledged a change before confirmAt
//	needed, requested  -> confirmed   the neighbour has acknowledged confirmAt or a later change
//	any                -> needed      another incarnation has replaced peerIncarnation
type contactState string

const (
	contactNeeded    contactState = "needed"    // the next message must request an acknowledgement
	contactRequested contactState = "requested" // a message has requested one, and none has arrived
	contactConfirmed contactState = "confirmed" // peerIncarnation is current, and has seen this node's incarnation
)

// transferState records whether a link's messages hold all shards that the neighbour may be missing; see catchup.go. A
// link starts as withheld if the node has restored more shards than a sketch has cells, and never returns there.
//
//	withheld  -> whole     the neighbour has shown which shards it has
//	whole     -> partial   a message had no space for all missing shards
//	partial   -> whole     a message had space for them
type transferState string

const (
	transferWithheld transferState = "withheld" // messages hold a sketch instead of the restored shards
	transferPartial  transferState = "partial"  // the acknowledgement of the last message triggers the next one
	transferWhole    transferState = "whole"    // no shards are held back
)

// detectorState is the state of the failure detector, which a link in a star runs for the router.
//
// If an acknowledgement is overdue, the link pings the neighbour with a hello. If that gets no reply either, the
// neighbour is silent, and is pinged in every second interval. The pings carry the shards, in case messages pass in one
// direction. Every acknowledgement measures a round trip, from which the router derives the timeout.
//
//	idle      -> watching   a message has requested an acknowledgement that has not arrived
//	watching  -> idle       the neighbour has acknowledged the expected change
//	watching  -> silent     the neighbour has missed too many pings
//	silent    -> idle       the neighbour has sent a pong
//	any       -> idle       the peer is no longer a neighbour
type detectorState string

const (
	detectorIdle     detectorState = "idle"     // no deadline is running
	detectorWatching detectorState = "watching" // an acknowledgement must arrive before timerOverdue fires
	detectorSilent   detectorState = "silent"   // the link has reported peerSilent, and no pong has arrived since
)
