// Package paced provides the protocol of the paced gossip strategy as a single state machine, for programs that want to
// run it without actors. The nodes form a star and synchronize their batches, so that in each batch interval (a window)
// a leaf sends one message to the hub and receives one, the fewest possible.
//
// A [Node] is deterministic, and has no clock, no randomness and no I/O. Messages, expired timers and the time go in,
// and a [Host] carries out the effects:
//
//	n := paced.New(config, 1, 3, incarnation)
//	n.Greet(now, topology)           // before anything else
//	n.Add(now, n.Own(value))         // a client's value
//	n.Receive(now, 0, &body)         // a message from node 0
//	n.Expire(now, timer)             // a timer that the host has set
//	n.Perform(host)                  // after each of these
//
// A Node is composed of the same state machines that package gossip runs as the actors gossip and gossip/link/PEER;
// package eddy/gossip/internal/star describes them. The transcripts in testdata show the protocol at work.
package paced
