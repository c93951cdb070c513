// Package helper has functions that the other packages call, so that their effects travel as facts.
package helper

import (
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
