package generic

import (
	"encoding/json/jsontext"
	"slices"

	"eddy/actor"
	"example.org/testdata/helper"
)

type items struct{ list []int }

type batch struct{ items }

type receiver struct{ meter *helper.Meter }

func (r *receiver) zero[T any](list []T)     { r.meter.Zero(list) }
func (r *receiver) read[T any](list []T)     { _ = list[0] }
func (r *receiver) sort(b batch)             { slices.Sort(b.list) }
func (r *receiver) sortAt(list *[]int)       { slices.Sort(*list) }
func (r *receiver) increment(count *int)     { *count++ }
func (r *receiver) compact(v jsontext.Value) { _ = v.Compact() }

type sender struct {
	to                actor.Ref[actor.Method[receiver]]
	log, keyed, boxed []int
	count             int
	raw               jsontext.Value
}

func (s *sender) pass[T any](list []int) {
	s.to.Send(actor.To((*receiver).zero[int])(list)) // want `sender.log.* in sender.indirect -> sender.pass`
}

func (s *sender) wrong() {
	s.to.Send(actor.To((*receiver).zero[int])(s.log))           // want `sender.log`
	s.to.Send(actor.To((*receiver).sort)(batch{list: s.keyed})) // want `sender.keyed`
	s.to.Send(actor.To((*receiver).sortAt)(new(s.boxed)))       // want `sender.boxed`
	s.to.Send(actor.To((*receiver).compact)(s.raw))             // want `sender.raw`
}

func (s *sender) indirect() {
	s.pass[string](s.log)
}

func (s *sender) correct() {
	s.count++
	s.to.Send(actor.To((*receiver).increment)(new(s.count)))
	s.to.Send(actor.To((*receiver).read[int])(s.log))
	s.to.Send(actor.To((*receiver).sort)(batch{list: slices.Clone(s.log)}))
	s.pass[string](slices.Clone(s.log))
}

var _ = []actor.Method[sender]{
	actor.Tick((*sender).wrong), actor.Tick((*sender).indirect), actor.Tick((*sender).correct),
}
