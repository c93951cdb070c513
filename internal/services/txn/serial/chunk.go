package serial

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"eddy/actor/node/wire"
)

// chunk holds the tree nodes that one commit creates. Children precede their parents, so the root is last. A chunk is
// stored under a single key in lww-kv, so a commit takes one write however many keys it changes, and other nodes need
// one read to fetch it.
type chunk struct {
	// commits maps each cluster node to the ID of the last chunk that it committed, up to and including this one. A
	// node that got no reply to a compare-and-set uses the map to find out whether its commit succeeded.
	commits map[string]string
	nodes   []*treeNode
}

func (c *chunk) root(id string) ref { return ref{chunk: id, index: len(c.nodes) - 1} }

type chunkBody struct {
	Commits map[string]string `json:"commits"`
	Nodes   []nodeBody        `json:"nodes"`
}

// nodeBody is the encoding of a tree node. A leaf has alternating keys and lists, sorted by key. A branch has children,
// each of which is null if it is empty, an index if it is in the same chunk, and otherwise a pair of chunk ID and
// index.
type nodeBody struct {
	Lists    []wire.Raw `json:"lists,omitempty"`
	Children []wire.Raw `json:"children,omitempty"`
}

// newChunk collects the unsaved nodes of a tree into a chunk, and also returns the chunk's JSON encoding.
func newChunk(tree ref, commits map[string]string) (*chunk, wire.Raw) {
	c := &chunk{commits: commits}
	body := chunkBody{Commits: commits}

	// add adds a node after its unsaved descendants, and returns its index in the chunk.
	var add func(n *treeNode) int
	add = func(n *treeNode) int {
		var b nodeBody
		for _, key := range slices.Sorted(maps.Keys(n.lists)) {
			b.Lists = append(b.Lists, wire.Raw(key), n.lists[key])
		}
		for _, child := range n.children {
			var to any // nil is encoded as null
			switch {
			case child.unsaved != nil:
				to = add(child.unsaved)
			case !child.empty():
				to = []any{child.chunk, child.index}
			}
			b.Children = append(b.Children, encode(to))
		}

		c.nodes = append(c.nodes, n)
		body.Nodes = append(body.Nodes, b)
		return len(c.nodes) - 1
	}

	add(tree.unsaved)
	return c, encode(body)
}

// saved makes the nodes of a chunk refer to each other by the chunk's ID, once it is stored in lww-kv.
func (c *chunk) saved(id string) {
	index := map[*treeNode]int{}
	for i, n := range c.nodes {
		index[n] = i
		for j, child := range n.children {
			if child.unsaved != nil {
				n.children[j] = ref{chunk: id, index: index[child.unsaved]}
			}
		}
	}
}

func encode(value any) wire.Raw {
	text, err := json.Marshal(value)
	if err != nil {
		panic("serial: encode a chunk: " + err.Error()) // cannot happen: its values were parsed as JSON
	}
	return text
}

func parseChunk(id string, text wire.Raw) (*chunk, error) {
	var body chunkBody
	if err := json.Unmarshal(text, &body); err != nil {
		return nil, fmt.Errorf("chunk %s: %w", id, err)
	}
	if len(body.Nodes) == 0 {
		return nil, fmt.Errorf("chunk %s contains no tree nodes", id)
	}

	c := &chunk{commits: body.Commits}
	for i, b := range body.Nodes {
		n, err := b.parse(id, i)
		if err != nil {
			return nil, fmt.Errorf("chunk %s, node %d: %w", id, i, err)
		}
		c.nodes = append(c.nodes, n)
	}
	return c, nil
}

func (b *nodeBody) parse(id string, index int) (*treeNode, error) {
	n := &treeNode{}
	if b.Children == nil {
		n.lists = make(map[string]wire.Raw, len(b.Lists)/2)
		for i := 0; i+1 < len(b.Lists); i += 2 {
			key, err := wire.Canonical(b.Lists[i]) // the store may have reformatted the key
			if err != nil {
				return nil, err
			}
			n.lists[string(key)] = b.Lists[i+1]
		}
		return n, nil
	}

	if len(b.Children) != fanOut {
		return nil, fmt.Errorf("%d children, expected %d", len(b.Children), fanOut)
	}
	for _, child := range b.Children {
		to, err := parseChild(id, index, child)
		if err != nil {
			return nil, err
		}
		n.children = append(n.children, to)
	}
	return n, nil
}

func parseChild(id string, parent int, child wire.Raw) (ref, error) {
	if string(child) == "null" {
		return ref{}, nil
	}

	index := 0
	if child[0] != '[' {
		if err := json.Unmarshal(child, &index); err != nil || index < 0 || index >= parent {
			return ref{}, fmt.Errorf("invalid child %.80s: expected an index lower than its parent's", child)
		}
		return ref{chunk: id, index: index}, nil
	}

	var other string
	to := []any{&other, &index}
	if err := json.Unmarshal(child, &to); err != nil || len(to) != 2 || other == "" || index < 0 {
		return ref{}, errors.New("invalid child reference: expected [chunk ID, index]")
	}
	return ref{chunk: other, index: index}, nil
}
