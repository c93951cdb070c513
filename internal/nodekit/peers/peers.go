// Package peers holds what the nodes of one of Eddy's services must have in common: the limit on the length of their
// messages, the strategy and the list of nodes.
//
// Package node enforces it; see [nodestate.State].
package peers

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/internal/nodekit/nodestate"
)

// Terms describes what the nodes of a cluster must agree on.
type Terms = nodestate.Terms

// FingerprintField is the name of the field in which a message to a peer carries the fingerprint of the terms.
const FingerprintField = "cluster"

// Declare makes the node compare its terms with those of each peer that sends it a message, and log an error if they
// differ. Only a service may call it, before it opens its journal or spawns an actor.
func Declare(n nodestate.Node, t Terms) {
	s := nodestate.Of(n)
	s.Terms = t
	s.Fingerprint = `"` + Fingerprint([]string{t.Strategy, s.NodesHash}) + `"`
	s.Suffix = []byte(`,"` + FingerprintField + `":` + s.Fingerprint + "}")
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
func PayloadMax(n nodestate.Node) int {
	limit := nodestate.Of(n).LineMax
	return max(limit-headerBytes-2*len(n.ID()), limit/4)
}

// CheckSize returns a definite error for the client if the node has peers, and a value whose encoding has the given
// size does not fit into a message to them.
func CheckSize(n nodestate.Node, size int) error {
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
