package method

import (
	"context"
	"maps"

	"eddy/actor"
)

type set struct {
	self   actor.Self[set]
	seen   map[int]bool
	limits []int
	count  int
}

type child struct {
	self   actor.Self[child]
	parent actor.Self[set]
	count  int
}

func (s *set) add(i int)                         { s.seen[i], s.count = true, s.limits[0] }
func (s *set) size(context.Context) (int, error) { return len(s.seen), nil }
func (s *set) got(actor.Answer[int])             {}

func (s *set) wrong() {
	actor.Do(s.self, s.size, actor.To((*set).got)) // want `actor.Do uses set.seen, which the actor modifies`
	go func() { s.self.Stop() }()                  // want `the goroutine takes the Context`
}

func (s *set) spawns() {
	actor.Spawn(s.self, "a", actor.Own(func(actor.Self[child]) *child { return &child{count: s.count} })) // want `uses set.count`
}

func (s *set) leaks() {
	parent := s.self
	actor.Spawn(s.self, "a", actor.Own(func(actor.Self[child]) *child { return &child{parent: parent} })) // want `field parent of the new actor takes the Context`
}

func (s *set) correct() {
	count := s.count
	s.self.After(1, actor.To((*set).add)(count))
	actor.Do(s.self, func(context.Context) (int, error) { return count, nil }, actor.To((*set).got))
	actor.Spawn(s.self, "a", actor.Own(func(self actor.Self[child]) *child { return &child{self: self, count: count} }))
}

var _ = []actor.Method[set]{
	actor.Tick((*set).wrong), actor.Tick((*set).spawns), actor.Tick((*set).leaks), actor.Tick((*set).correct),
}

func constructors(sys *actor.System) {
	made, seen, limits, next := &set{}, map[int]bool{}, []int{1}, 0
	actor.Spawn(sys, "a", actor.Own(func(actor.Self[set]) *set { return made }))                   // want `returns a state that is created outside it`
	actor.SpawnShards(sys, "b", actor.Own(func(actor.Self[set]) *set { return &set{seen: seen} })) // want `set.seen is created outside the constructor`
	actor.SpawnShards(sys, "c", actor.Own(func(actor.Self[set]) *set {
		next++ // want `each shard modifies memory`
		return &set{}
	}))
	initial := map[int]bool{}
	actor.SpawnShards(sys, "d", actor.Own(func(self actor.Self[set]) *set {
		return &set{self: self, seen: maps.Clone(initial), limits: limits}
	}))
}
