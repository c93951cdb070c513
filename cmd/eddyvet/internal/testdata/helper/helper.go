// Package helper has functions that the other packages call, so that their effects travel as facts.
package helper

import (
	"context"
	"maps"
	"slices"
	"time"

	"eddy/actor"
)

func Backoff() { pause() }
func pause()   { time.Sleep(time.Second) }

func Reviewed() {
	time.Sleep(time.Nanosecond) //eddyvet:ignore blocking too short to matter
}

func Twice(f func()) { f(); f() }
func Stamp() int64   { return time.Now().Unix() }

var last int

func NextID() int { last++; return last }

type Set struct{ members map[int]bool }

func (s *Set) Add(v int)             { s.members[v] = true }
func (s *Set) Members() map[int]bool { return s.members }
func (s *Set) Copy() map[int]bool    { return maps.Clone(s.members) }
func (s *Set) Sorted() []int         { return slices.Sorted(maps.Keys(s.members)) }

func Keys[M ~map[K]V, K comparable, V any](m M) (keys []K) {
	for k := range m {
		keys = append(keys, k)
	}
	return keys
}

func Tell(to actor.Ref[any], m any) { to.Send(m) }

func Offer(to actor.Ref[any], m any) actor.Delivery { return to.Send(m) }
func Refill(buffer, from []int) []int               { return append(buffer[:0], from...) }
func Arm(c *actor.Context[any])                     { c.After(1, nil) }
func Name(c *actor.Context[any]) string             { return c.Path() }

func Background(c *actor.Context[any], f func()) {
	actor.Do(c, Work(f), func(a actor.Answer[int]) any { return a })
}

func Work(f func()) func(context.Context) (int, error) {
	return func(context.Context) (int, error) { f(); return 0, nil }
}

func Start(s actor.Scope, setUp func()) {
	actor.Spawn(s, "child", func(*actor.Context[any]) actor.Actor[any] { setUp(); return nil })
}

type Runner struct{ job func() }

func NewRunner(job func()) *Runner          { return &Runner{job} }
func (r *Runner) Run(c *actor.Context[any]) { Background(c, r.job) }
