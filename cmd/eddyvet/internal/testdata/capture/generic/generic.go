package generic

import (
	"context"

	"eddy/actor"
)

type set struct {
	self actor.Self[set]
	seen map[int]bool
}

func (s *set) add[T ~int](i T)                         { s.seen[int(i)] = true }
func (s *set) size[T ~int](context.Context) (T, error) { return T(len(s.seen)), nil }
func (s *set) one[T ~int](context.Context) (T, error)  { return 1, nil }
func (s *set) got[T any](actor.Answer[T])              {}

func (s *set) wrong() {
	actor.Do(s.self, s.size[int], actor.To((*set).got[int])) // want `actor.Do uses set.seen`
}

func (s *set) starts() {
	go s.add(1) // want `the goroutine`
}

func (s *set) correct() {
	size := new(len(s.seen))
	actor.Do(s.self, func(context.Context) (int, error) { return *size, nil }, actor.To((*set).got[int]))
	actor.Do(s.self, s.one[int], actor.To((*set).got[int]))
}

var _ = actor.To((*set).add[int])
var _ = []actor.Method[set]{actor.Tick((*set).wrong), actor.Tick((*set).starts), actor.Tick((*set).correct)}
