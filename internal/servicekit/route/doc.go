// Package route maintains the tree along which the paced gossip strategy and the counter send their data. Without
// faults the tree is a star, or two levels of stars (see [Layout]), and a [Router] sends nothing. When links are cut or
// nodes fail, it repairs the tree, so that the tree spans every group of nodes that can reach each other.
//
// As in Plumtree (Leitão, Pereira and Rodrigues: Epidemic Broadcast Trees, 2007), data flows only along the tree, and
// small messages on the other links repair it. Unlike in Plumtree, those messages are sent only after a failure. The
// choice of the parent is that of a spanning tree protocol, with the path vectors of BGP to rule out loops.
//
// # Paths
//
// Each node has a parent, which is normally its home in the layout. Every message carries the sender's [Advert], which
// includes its path from the root of its tree. A path is better if its root has a lower index. With the same root, the
// path through the node's home is best, and otherwise the shorter one.
//
// # Repair
//
// Links detect failures, because only a node that waits for an acknowledgement can tell silence from idleness. They
// report a silent peer to the router, which applies three rules:
//
//  1. A node whose parent is silent becomes a root. It probes a few candidates, and more if the parent stays silent.
//  2. A node that is probed replies if its own path would be better for the sender, which then becomes its child. If
//     the node has not heard from its own parent recently, it checks the parent first. In this way a probe also wakes
//     the idle nodes that the same failure has cut off.
//  3. A node lists the children that it is missing, and the list travels down the tree. While nodes are missing or a
//     node is not at home, it probes a few nodes in every round: its home, and the missing ones in turn. This finds the
//     idle nodes that nobody has woken, merges separate trees, and restores the star.
//
// A node moves only after a reply, which proves that messages pass in both directions. A root still sends its data to
// its home, and the home to its silent children, in case messages pass in one direction.
//
// # Stability
//
// A slow peer looks like a failed one, so some suspicions are false. Each makes other nodes check their parents, and
// each check can cause another suspicion. The cluster falls silent only if one false suspicion causes less than one
// further one on average.
//
// The router keeps the round-trip estimates for all links (see [Timing]). By the bound in package rtt, at most 1/8 of
// the pongs take longer than a timeout, and at most 1/16 longer than two. Now follow one check of a healthy parent:
//
//   - With a probability of at most 1/8 its pong is late. The node probes 6 candidates, each of which makes at most one
//     check.
//   - It probes up to 24 more only if that pong misses a second timeout, and the reply to a further ping is late too.
//     The probability is at most 1/16 × 1/8.
//
// So a check causes at most 6/8 + 24/128 < 1 further checks in a search, at any size of the cluster. A parent that
// suspects a child likewise involves only 6 other children, until the child has missed several pings over three
// timeouts.
//
// The argument assumes independent delays and accurate estimates. It leaves out the few checks of a node that has moved
// and returns home, for which usual distributions leave an ample margin: far fewer than 1/8 of their pongs are late.
// When the estimates are too low, as at the start or when the network slows down, every node may search. That costs a
// bounded number of probes per node, and ends itself, because each late pong is a sample that raises the timeout.
//
// A longer timeout does not help against lost messages. If a ping or its pong is lost with the probability p, a check
// that sends k pings fails with the probability p^k. So a node doubles k, up to 8, whenever a loss has caused a false
// suspicion, and lowers it by one after 32 round trips (losses.go). That keeps p^k below 1/8 if up to half of all
// messages are lost. Package eddy/internal/test/stability tests the result.
//
// A Router is a deterministic state machine without a clock or I/O. The transcripts in testdata show it at work.
//
// # Limits
//
//   - Until it has measured a round trip, a node assumes a fast network. With latencies above 300 ms, it may therefore
//     search once at the start, which costs about 30 messages per node.
//   - The search for an idle node repeats every 6 s, and takes the missing nodes in turn. If only a few links are
//     intact, finding them can take minutes. Busy nodes are also slow to join up in such a network: a line of 9 nodes
//     in random order can take 14 s.
//   - With 30 % loss, the searches raise the cost of paced gossip to about 3 messages per operation.
package route
