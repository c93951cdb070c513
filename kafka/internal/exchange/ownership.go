package exchange

import "hash/fnv"

// ThisNode stands for this node where the index of a peer is expected.
const ThisNode = -1

// Ownership maps each key to its owner: the node whose ID, together with the key, has the highest hash (rendezvous
// hashing; Thaler and Ravishankar, 1996). All nodes agree on it without exchanging messages.
type Ownership struct {
	self  string
	peers []string
	cache map[string]int // result of Owner, by key
}

// NewOwnership returns the ownership for a node and its peers, given their IDs.
func NewOwnership(self string, peers []string) *Ownership {
	return &Ownership{self: self, peers: peers, cache: make(map[string]int)}
}

// Owner returns the index of the peer that owns a key, or ThisNode.
func (o *Ownership) Owner(key string) int {
	if best, found := o.cache[key]; found {
		return best
	}

	best := ThisNode
	bestID := o.self
	highest := Hash(o.self, key)
	for i, id := range o.peers {
		w := Hash(id, key)
		winsTie := w == highest && id < bestID
		if w > highest || winsTie {
			best = i
			bestID = id
			highest = w
		}
	}

	o.cache[key] = best
	return best
}

// Hash returns a hash of an ID and a key, which is the same on every node and in every version.
func Hash(id, key string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(id))
	_, _ = h.Write([]byte{0})
	_, _ = h.Write([]byte(key))

	// The last byte hardly changes FNV's high bits, so mix them with MurmurHash3's finalizer.
	w := h.Sum64()
	w = (w ^ w>>33) * 0xff51afd7ed558ccd
	w = (w ^ w>>33) * 0xc4ceb9fe1a85ec53
	return w ^ w>>33
}
