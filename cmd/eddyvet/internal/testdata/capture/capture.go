package capture

import (
	"context"
	"maps"

	"eddy/actor"
)

type ctx = *actor.Context[any]

type state struct {
	path  string // never modified
	count int
	done  bool
	seen  map[int]bool
	batch []int
	other actor.Ref[any]
}

func wrap(a actor.Answer[int]) any { return a }

func newState(c ctx) actor.Actor[any] {
	s := &state{path: "file"}
	go func() { println(s.count) }() // want `the goroutine uses state.count, which the actor modifies`
	return s
}

func (s *state) Receive(c ctx, m any) {
	s.count++
	s.seen[s.count] = true
	s.batch[0] = 1
}

func (s *state) size(context.Context) (int, error) { return len(s.seen), nil }
func (s *state) finish()                           { s.done = true }

func (s *state) writes(c ctx) {
	go s.finish() // want `the goroutine modifies state.done, which belongs to the actor`
}

func (s *state) reads(c ctx) {
	actor.Do(c, s.size, wrap) // want `the function passed to actor.Do uses state.seen, which the actor modifies`
}

func (s *state) readsAlias(c ctx) {
	seen := s.seen
	actor.Do(c, func(context.Context) (int, error) { return len(seen), nil }, wrap) // want `uses state.seen`
}

func (s *state) context(c ctx) {
	go func() { c.After(1, nil) }()                                                      // want `the goroutine takes the Context out of its actor`
	actor.Do(c, func(context.Context) (int, error) { return c.Rand().Int(), nil }, wrap) // want `takes the Context`
	s.other.Send(struct{ c ctx }{c})                                                     // want `field c of the message takes the Context`
}

func (s *state) child(c ctx) {
	actor.Spawn(c, "child", func(ctx) actor.Actor[any] { return &state{count: s.count} }) // want `constructor of the new actor uses state.count`
}

func (s *state) correct(c ctx) {
	count, seen, self := s.count, maps.Clone(s.seen), c.Self()
	actor.Do(c, func(context.Context) (int, error) { return count + len(seen) + len(s.path), nil },
		func(a actor.Answer[int]) any { s.count++; return c.Now() })
	go func() { self.Send(count) }()
	batch := s.batch
	s.batch = nil
	actor.Do(c, func(context.Context) (int, error) { batch[0]++; return 0, nil }, wrap)
}
