package alias

import (
	"slices"

	"eddy/actor"
)

type (
	sortIt  struct{ list []int }
	adopt   struct{ seen map[int]bool }
	inspect struct{ list []int }
)

type receiver struct{ seen map[int]bool }

func (r *receiver) Receive(c ctx, m any) {
	switch m := m.(type) {
	case sortIt:
		slices.Sort(m.list)
	case adopt:
		r.seen = m.seen
	case inspect:
		r.seen[m.list[0]] = true
	}
}

type sender struct{ log []int }

func (s *sender) Receive(c ctx, m any) {
	to := m.([]ref)
	to[0].Send(sortIt{s.log}) // want `sender.log, which the sender keeps, and the receiver modifies it`
	seen := map[int]bool{}
	for _, each := range to {
		each.Send(adopt{seen}) // want `memory that is shared with another actor, and the receiver modifies it`
	}
}

func (s *sender) correct(c ctx, to []ref) {
	for _, each := range to {
		each.Send(inspect{s.log})
		each.Send(sortIt{slices.Clone(s.log)})
		each.Send(adopt{map[int]bool{}})
	}
}

func spawnReceiver(sys *actor.System, name string, seen map[int]bool) {
	actor.Spawn(sys, name, func(ctx) actor.Actor[any] { return &receiver{seen} }) // want `field seen of the new actor .* shared with another actor`
}

func siblings(sys *actor.System) {
	seen := map[int]bool{}
	spawnReceiver(sys, "a", seen)
	spawnReceiver(sys, "b", seen)
}

func newReceiver(seen map[int]bool) actor.Constructor[any] {
	return func(ctx) actor.Actor[any] { return &receiver{seen} }
}

func (w *wrong) spawns(c ctx) {
	actor.Spawn(c, "child", newReceiver(w.seen)) // want `field seen of the new actor refers to wrong.seen`
}

func sorter(_ *actor.Context[[]int], list []int) { slices.Sort(list) }

func (s *sender) sendsSlice(c ctx, to actor.Ref[[]int]) {
	to.Send(s.log) // want `the receiver modifies it`
}

// The handlers of the bank take no Context.
type (
	bank    struct{ total *account }
	order   interface{ handle(*bank) }
	deposit struct{}
	lookup  struct{ reply actor.Reply[*account] }
)

func (b *bank) Receive(_ *actor.Context[order], m order) { m.handle(b) }
func (deposit) handle(b *bank)                           { b.total.balance++ }
func (m lookup) handle(b *bank)                          { m.reply.Send(b.total) } // want `bank.total`
