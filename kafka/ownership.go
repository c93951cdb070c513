package kafka

import "hash/fnv"

// thisNode stands for this node where the index of a peer is expected.
const thisNode = -1

// ownership maps each key to its owner: the node whose ID, together with the key, has the highest hash (rendezvous
// hashing; Thaler and Ravishankar, 1996). All nodes agree on it without exchanging messages.
type ownership struct {
	self  string
	peers []string
	cache map[string]int // result of owner, by key
}

func newOwnership(self string, peers []string) *ownership {
	return &ownership{self: self, peers: peers, cache: make(map[string]int)}
}

// owner returns the index of the peer that owns a key, or thisNode.
func (o *ownership) owner(key string) int {
	if best, found := o.cache[key]; found {
		return best
	}
	best, bestID, highest := thisNode, o.self, weight(o.self, key)
	for i, id := range o.peers {
		if w := weight(id, key); w > highest || w == highest && id < bestID {
			best, bestID, highest = i, id, w
		}
	}
	o.cache[key] = best
	return best
}

// weight returns the rendezvous hash of a node ID and a key.
func weight(id, key string) uint64 {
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
