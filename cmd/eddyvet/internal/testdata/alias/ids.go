package alias

import (
	"math/rand/v2"
	"slices"
	"sort"

	"eddy/actor/node"
)

func without(ids []string, i int) []string {
	return append(ids[:i], ids[i+1:]...) // want `the result of Node.IDs is modified`
}

func modifiesIDs(n *node.Node, random *rand.Rand) {
	_ = slices.DeleteFunc(n.IDs(), func(id string) bool { return id == n.ID() }) // want `the result of Node.IDs is modified.*slices.Clone`
	sort.Strings(n.IDs())                                                        // want `Node.IDs is modified`
	without(n.IDs(), 0)
	ids := n.IDs()
	random.Shuffle(len(ids), func(i, j int) {
		ids[i] = ids[j] // want `Node.IDs is modified`
	})
}

func readsIDs(n *node.Node) {
	slices.Sort(slices.Clone(n.IDs()))
	_ = append(n.IDs(), "lin-kv")
	var peers []string
	peers = append(peers, n.IDs()[1:]...)
	peers[0] = n.IDs()[0]
}
