package serial

import (
	"hash/fnv"
	"maps"
	"slices"

	"eddy/actor/node/wire"
)

// The lists are stored in a hash trie, in which each level consumes hashBits of the key's hash. A branch has fanOut
// children, and a leaf holds the lists of all keys that lead to it. A leaf that grows too large becomes a branch. Nodes
// are immutable: an update copies the path from the root to the leaf and shares all other nodes (Driscoll, Sarnak,
// Sleator and Tarjan, "Making Data Structures Persistent", 1989).
const (
	hashBits   = 4
	fanOut     = 1 << hashBits
	levelsMax  = 64 / hashBits // leaves at the last level are never split
	leafKeyMin = 2             // leaves with fewer keys are never split
)

// treeNode is a leaf or a branch.
type treeNode struct {
	lists    map[string]wire.Raw // a leaf's lists, by the key's canonical form
	children []ref               // a branch's fanOut children
}

// ref locates a tree node by its chunk and its index in that chunk. The zero ref is the empty tree.
type ref struct {
	chunk   string
	index   int
	unsaved *treeNode // the node itself, until it is saved in a chunk
}

func (r ref) empty() bool { return r.chunk == "" && r.unsaved == nil }

// hashOf returns the FNV-1a hash of a key, mixed with Vigna's splitmix64 because the hashes of short keys differ in
// only a few bits.
func hashOf(key string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(key)) // never fails
	x := h.Sum64()
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func childIndex(hash uint64, level int) int { return int(hash>>(level*hashBits)) & (fanOut - 1) }

// find returns a key's list. If a chunk on the path is not cached, it returns that chunk's ID instead.
func (r ref) find(key string, node func(ref) *treeNode) (list wire.Raw, missing string) {
	hash := hashOf(key)
	for level := 0; !r.empty(); level++ {
		n := node(r)
		if n == nil {
			return nil, r.chunk
		}
		if n.children == nil {
			return n.lists[key], ""
		}
		r = n.children[childIndex(hash, level)]
	}
	return nil, ""
}

// with returns a copy of the tree in which some lists are replaced. All chunks on the paths to them must be cached.
// Leaves larger than bytesMax are split.
func (r ref) with(changed map[string]wire.Raw, level, bytesMax int, node func(ref) *treeNode) ref {
	if len(changed) == 0 {
		return r
	}

	n := &treeNode{}
	if !r.empty() {
		n = node(r)
	}
	if n.children != nil {
		return ref{unsaved: &treeNode{children: replaceIn(n.children, changed, level, bytesMax, node)}}
	}

	lists := maps.Clone(n.lists)
	if lists == nil {
		lists = map[string]wire.Raw{}
	}
	maps.Copy(lists, changed)

	if size(lists) > bytesMax && len(lists) >= leafKeyMin && level < levelsMax {
		return ref{unsaved: &treeNode{children: replaceIn(make([]ref, fanOut), lists, level, bytesMax, node)}}
	}
	return ref{unsaved: &treeNode{lists: lists}}
}

// replaceIn replaces lists in the children of a branch.
func replaceIn(children []ref, changed map[string]wire.Raw, level, bytesMax int, node func(ref) *treeNode) []ref {
	parts := make([]map[string]wire.Raw, fanOut)
	for key, list := range changed {
		i := childIndex(hashOf(key), level)
		if parts[i] == nil {
			parts[i] = map[string]wire.Raw{}
		}
		parts[i][key] = list
	}

	children = slices.Clone(children)
	for i, part := range parts {
		children[i] = children[i].with(part, level+1, bytesMax, node)
	}
	return children
}

func size(lists map[string]wire.Raw) (bytes int) {
	for key, list := range lists {
		bytes += len(key) + len(list) + len(`,,`)
	}
	return bytes
}
