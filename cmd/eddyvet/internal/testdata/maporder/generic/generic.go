package generic

import (
	"maps"
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

type values struct{ List []int }

type body struct {
	values
	Pointer *[]int
	Box     *box[int]
}

type box[T any] struct{}

type set struct {
	self  actor.Self[set]
	seen  map[int]bool
	other actor.Ref[any]
	meter *helper.Meter
}

func (s *set) send[T any](v T)           { s.other.Send(v) }
func (s *set) second[T, U any](_ T, v U) { s.other.Send(v) }
func (s *set) order[T ~int](list []T)    { slices.Sort(list) }

func (s *set) read[T any](T) ([]int, error) {
	return slices.Collect(maps.Keys(s.seen)), nil // want `reaches the message`
}

func (s *set) wrong() {
	s.send(slices.Collect(maps.Keys(s.seen)))                     // want `reaches the message`
	s.send[[]int](slices.Collect(maps.Keys(s.seen)))              // want `reaches the message`
	s.second[int, []int](1, slices.Collect(maps.Keys(s.seen)))    // want `reaches the message`
	(*set).send[[]int](s, slices.Collect(maps.Keys(s.seen)))      // want `reaches the message`
	s.send(body{List: slices.Collect(maps.Keys(s.seen))})         // want `reaches the message`
	s.send(body{Pointer: new(slices.Collect(maps.Keys(s.seen)))}) // want `reaches the message`
	s.send(s.meter.List[int]())                                   // want `reaches the message`
	for key := range s.seen {                                     // want `decides the order of the calls`
		_ = s.self.Rand().N[int](key)
	}
}

func (s *set) correct() {
	s.second[[]int, int](slices.Collect(maps.Keys(s.seen)), 1)
	(*set).second(s, slices.Collect(maps.Keys(s.seen)), 1)

	keys := slices.Collect(maps.Keys(s.seen))
	s.order[int](keys)
	s.send(keys)

	b := body{List: slices.Collect(maps.Keys(s.seen)), Box: new(box[int])}
	slices.Sort(b.List)
	s.send(b.List)
}

func serve(n *node.Node, owner actor.Ref[actor.Method[set]]) {
	node.Serve(n, "read", owner, (*set).read[node.None])
}
