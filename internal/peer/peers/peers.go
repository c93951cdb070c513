// Package peers holds what the nodes of one of Eddy's services must have in common: the limit on the length of their
// messages, the strategy and the list of nodes.
//
// Package node keeps this state and enforces it. The services reach it through this package, so that package node need
// not export it.
package peers

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// Node is a *node.Node. This package cannot name that type, because package node imports it.
type Node interface {
	ID() string
	IDs() []string
}

// Package node sets these functions.
var (
	// LineMax returns the maximum length of the node's input lines. Its peers are assumed to have the same limit.
	LineMax func(n Node) int
	// Declare makes the node compare its terms with those of each peer that sends it a message, and log an error if they
	// differ. Only a service may call it, before it opens its journal or spawns an actor.
	Declare func(n Node, t Terms)
	// Declared returns the terms that were passed to Declare, or the zero value.
	Declared func(n Node) Terms
)

// Terms describes what the nodes of a cluster must agree on, in addition to the list of nodes.
type Terms struct {
	// Strategy names the service and the flags that select its protocol, such as "kafka --strategy owner". Nodes of
	// different versions compare it, so its spelling must not change.
	Strategy string
	// Compatible reports whether two nodes with the same strategy and different lists of nodes can safely work together.
	// The node ignores the messages of all other peers that disagree with it. If Compatible is nil, a disagreement
	// cannot corrupt data, and the node ignores no messages.
	Compatible func(a, b []string) bool
	// Stored reports whether the records of the journal depend on the list of nodes. The journal then records the list,
	// and can be opened only with a compatible one.
	Stored bool
}

// SamePrefix reports whether one list begins with the other, so that an index never stands for two nodes.
func SamePrefix(a, b []string) bool {
	n := min(len(a), len(b))
	return slices.Equal(a[:n], b[:n])
}

// SameIndexes reports whether the nodes that are in both lists have the same index in each.
func SameIndexes(a, b []string) bool {
	for i, id := range a {
		if (i >= len(b) || b[i] != id) && slices.Contains(b, id) {
			return false
		}
	}
	return true
}

// SameSet reports whether two lists have the same nodes, in any order.
func SameSet(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// Fingerprint returns a short hash of a list of strings. It is stored and sent to peers, so it must not change.
func Fingerprint(list []string) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(strings.Join(list, "\x00"))))
}

// headerBytes is the space in a line for the envelope and the fixed fields of a message between nodes.
const headerBytes = 512

// PayloadMax returns how many bytes of values fit into one message to a peer.
func PayloadMax(n Node) int {
	limit := LineMax(n)
	return max(limit-headerBytes-2*len(n.ID()), limit/4)
}

// CheckSize returns a definite error for the client if the node has peers, and a value whose encoding has the given
// size does not fit into a message to them.
func CheckSize(n Node, size int) error {
	if len(n.IDs()) == 1 || size <= PayloadMax(n) {
		return nil
	}
	return TooLong(size, PayloadMax(n))
}

// TooLong returns the error for a value that needs size bytes in a message with space for only limit bytes.
func TooLong(size, limit int) error {
	return maelstrom.NewRPCError(maelstrom.MalformedRequest, fmt.Sprintf("the request is too long to replicate: it "+
		"needs %d bytes in a message that has space for %d. Send less, or raise --line-max on every node", size, limit))
}
