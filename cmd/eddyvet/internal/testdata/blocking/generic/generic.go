package generic

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"os"
	"time"

	"eddy/actor"
	"example.org/testdata/helper"
)

type base struct{ hook func() }

func (base) promoted[T any](T) { time.Sleep(1) } // want `in base.promoted:`

type set struct {
	base
	meter *helper.Meter
	file  *os.File
}

func (s *set) explicit[T any](T)     { time.Sleep(1) } // want `in set.explicit:`
func (s *set) inferred[T any](T)     { time.Sleep(1) } // want `in set.inferred:`
func (s *set) called[T, U any](T)    { time.Sleep(1) } // want `in set.tick -> set.called:`
func (s *set) bound[T any]()         { time.Sleep(1) } // want `in set.tick -> set.bound:`
func (s *set) expression[T any]()    { time.Sleep(1) } // want `in set.tick -> set.expression:`
func (s *set) each[T any](f func(T)) { f(*new(T)) }
func (s *set) unused[T any](T)       { time.Sleep(1) }

// A generic method implements no interface, so the runtime does not call this one.
func (s *set) Idle[T any]() { time.Sleep(1) } // want Idle:"blocks"

func (s *set) tick() {
	s.called[int, string](1)
	f := s.bound[int]
	f()
	(*set).expression[int](s)
	s.each(func(int) { time.Sleep(1) })            // want `in set.tick -> func in set.tick:`
	s.meter.Call[int](func(int) { time.Sleep(1) }) // want `in set.tick -> func in set.tick:`
	s.meter.Wait(1)                                // want `helper.Meter.Wait at method.go`
	s.hook()
}

func (s *set) save() {
	_ = json.MarshalWrite(s.file, 1)         // want `json.MarshalWrite on a file`
	_ = json.UnmarshalRead(s.file, new(int)) // want `json.UnmarshalRead on a file`
	_ = jsontext.NewEncoder(s.file)          // want `jsontext.NewEncoder on a file`
	_ = jsontext.NewDecoder(s.file)          // want `jsontext.NewDecoder on a file`
	_ = json.MarshalWrite(new(bytes.Buffer), 1)
	_ = json.MarshalWrite(os.Stderr, 1)
}

type box[T any] struct{}

func (b *box[T]) put[U any](U) { time.Sleep(1) } // want `in box.put:`

func handlers() {
	_ = &set{hook: func() { time.Sleep(1) }} // want `in set.tick -> func in handlers:`
	_ = actor.Tick((*set).tick)
	_ = actor.Tick((*set).save)
	_ = actor.To((*set).explicit[int])
	_ = actor.To[set, int]((*set).inferred)
	_ = actor.To((*set).promoted[int])
	_ = actor.To((*box[int]).put[string])
	_ = actor.To((*helper.Meter).Wait[int]) // want `in helper.Meter.Wait at method.go`
}
