package method

import (
	"maps"
	"slices"

	"eddy/actor"
	"eddy/actor/node"
)

type set struct {
	seen  map[int]bool
	other actor.Ref[actor.Method[set]]
}

func (s *set) read(node.None) ([]int, error) {
	return slices.Collect(maps.Keys(s.seen)), nil // want `reaches the message`
}

func (s *set) sorted(node.None) ([]int, error) { return slices.Sorted(maps.Keys(s.seen)), nil }

func (s *set) merge([]int) {}

func (s *set) tick() {
	s.other.Send(actor.To((*set).merge)(slices.Collect(maps.Keys(s.seen)))) // want `reaches the message`
	s.other.Send(actor.To((*set).merge)(slices.Sorted(maps.Keys(s.seen))))
}

func serve(n *node.Node, owner actor.Ref[actor.Method[set]]) {
	node.Serve(n, "read", owner, (*set).read)
	node.Serve(n, "sorted", owner, (*set).sorted)
	node.Serve(n, "literal", owner, func(s *set, _ node.None) ([]int, error) {
		return slices.Collect(maps.Keys(s.seen)), nil // want `reaches the message`
	})
}
