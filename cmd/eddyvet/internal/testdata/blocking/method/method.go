package method

import (
	"context"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

type base struct{}

func (base) promoted() { time.Sleep(1) } // want `in base.promoted:`

type set struct {
	base
	self actor.Self[set]
}

func newSet(self actor.Self[set]) *set {
	time.Sleep(1) // want `in newSet`
	return &set{self: self}
}

func (s *set) read(node.None) (int, error) { s.wait(); return 0, nil }
func (s *set) wait()                       { time.Sleep(1) } // want `in set.read -> set.wait`
func (s *set) add(int)                     { time.Sleep(1) } // want `in set.add:`
func (s *set) loaded(actor.Answer[int])    { time.Sleep(1) } // want `in set.loaded:`
func (s *set) passed(string)               { time.Sleep(1) } // want `in set.passed:`
func (s *set) Idle()                       { time.Sleep(1) } // want `in set.Idle:`
func (s *set) Stopped()                    { time.Sleep(1) } // want Stopped:"blocks"

func (s *set) tick()                             { actor.Do(s.self, s.load, actor.To((*set).loaded)) }
func (s *set) load(context.Context) (int, error) { time.Sleep(1); return 0, nil }

func with[A any](method func(*set, A), a A) func() actor.Method[set] {
	return func() actor.Method[set] { return actor.To(method)(a) }
}

type box[T any] struct{ value T }

func (b *box[T]) put(T) { time.Sleep(1) } // want `in box.put:`

func serve(n *node.Node, meter actor.Ref[actor.Method[helper.Meter]]) {
	owner := actor.Spawn(n, "set", actor.Own(newSet))
	node.Serve(n, "read", owner, (*set).read)
	node.Accept(n, "add", owner, (*set).add)
	node.Accept(n, "literal", owner, func(*set, int) { time.Sleep(1) }) // want `in func in serve`
	owner.Send(actor.Tick((*set).tick))
	owner.Send(actor.Tick((*set).promoted))
	owner.Send(with((*set).passed, "")())
	meter.Send(actor.Tick((*helper.Meter).Nap)) // want `in helper.Meter.Nap at method.go`
	_ = actor.To((*box[int]).put)
}
