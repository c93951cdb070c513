package series

import (
	"maps"
	"slices"
	"strings"

	"eddy/trace"
)

// holder is the node, or the actor of a node, to which a row of a chart belongs.
type holder struct{ node, actor string }

func (h holder) name() string { return strings.TrimSpace(h.node + " " + h.actor) }

// isShared reports whether two actors of one node record the topic for the same peer, or for none, as shards do. In a
// row for the whole node, each fact would then hide the other actor's fact. Log lines name no actor.
func (t *topic) isShared() bool {
	for _, facts := range t.byNode {
		actors := make(map[string]string) // by peer
		for _, f := range facts {
			if first := actors[f.peer]; first == "" {
				actors[f.peer] = f.actor
			} else if f.actor != "" && f.actor != first {
				return true
			}
		}
	}
	return false
}

// holders returns the actors that have recorded a shared topic, and otherwise the nodes.
func (b *builder) holders(t *topic) (all []holder) {
	isShared := t.isShared()
	for _, node := range b.nodes {
		if !isShared {
			all = append(all, holder{node: node})
			continue
		}

		actors := make(map[string]bool)
		for _, f := range t.byNode[node] {
			if f.life == running {
				actors[f.actor] = true
			}
		}
		for _, actor := range slices.SortedFunc(maps.Keys(actors), trace.CompareNames) {
			all = append(all, holder{node, actor})
		}
	}
	return all
}

// factsOf is like [builder.timeline], but leaves out the facts of the node's other actors.
func (b *builder) factsOf(t *topic, h holder) []fact {
	return slices.DeleteFunc(b.timeline(t, h.node), func(f fact) bool {
		return h.actor != "" && f.life == running && f.actor != h.actor
	})
}
