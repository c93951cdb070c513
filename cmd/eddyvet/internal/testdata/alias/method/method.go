package method

import (
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type batch struct{ items []int }

type query[Q any] struct {
	body  Q
	reply actor.Reply[int]
}

type receiver struct{ seen map[int]bool }

func (r *receiver) sort(b batch)                      { slices.Sort(b.items) }
func (r *receiver) inspect(b batch)                   { r.seen[b.items[0]] = true }
func (r *receiver) adopt(seen map[int]bool)           { r.seen = seen }
func (r *receiver) sortQuery(q query[batch])          { slices.Sort(q.body.items) }
func (r *receiver) readQuery(q query[batch])          { q.reply.Send(q.body.items[0]) }
func (r *receiver) leak(to actor.Reply[map[int]bool]) { to.Send(r.seen) } // want `receiver.seen, which the actor modifies`

func (r *receiver) read(node.None) (map[int]bool, error) { return r.seen, nil }

func with[Q any](method func(*receiver, query[Q]), body Q) func(actor.Reply[int]) actor.Method[receiver] {
	return func(r actor.Reply[int]) actor.Method[receiver] { return actor.To(method)(query[Q]{body, r}) }
}

type ref = actor.Ref[actor.Method[receiver]]

var inspect = actor.To((*receiver).inspect)

type sender struct {
	self        actor.Self[sender]
	to          []ref
	log, buffer []int
}

func (s *sender) got(actor.Answer[int]) { s.buffer[0]++ }
func (s *sender) retry([]int)           {}

func (s *sender) wrong() {
	s.to[0].Send(actor.To((*receiver).sort)(batch{s.log})) // want `field items of the message for receiver.sort refers to sender.log, which the sender keeps, and the receiver modifies it`
	s.to[0].Send(inspect(batch{s.buffer}))                 // want `sender.buffer, which the actor modifies`
	seen := map[int]bool{}
	for _, each := range s.to {
		each.Send(actor.To((*receiver).adopt)(seen)) // want `shared with another actor, and the receiver modifies it`
	}
}

func (s *sender) asks() {
	actor.Ask(s.self, s.to[0], 1, with((*receiver).sortQuery, batch{s.log}), actor.To((*sender).got))    // want `the receiver modifies it`
	actor.Ask(s.self, s.to[0], 1, with((*receiver).readQuery, batch{s.buffer}), actor.To((*sender).got)) // want `sender.buffer`
}

func (s *sender) ticks() {
	actor.SpawnTicker(s.self, "ticker", 1, inspect(batch{s.buffer}), s.to...) // want `sender.buffer`
}

func (s *sender) captures() {
	buffer := s.buffer
	s.to[0].Send(actor.Tick(func(r *receiver) { r.seen[buffer[0]] = true })) // want `sender.buffer`
}

func (s *sender) correct() {
	for _, each := range s.to {
		each.Send(inspect(batch{s.log}))
		each.Send(actor.To((*receiver).sort)(batch{slices.Clone(s.log)}))
		each.Send(actor.To((*receiver).adopt)(map[int]bool{}))
	}
	actor.Ask(s.self, s.to[0], 1, with((*receiver).readQuery, batch{s.log}), actor.To((*sender).got))
	s.self.After(1, actor.To((*sender).retry)(s.buffer)) // The message stays with its owner.
}

func (s *sender) handsOver() {
	s.to[0].Send(actor.To((*receiver).sort)(batch{s.buffer}))
	s.buffer = nil
}

func calls(t *task.Task, to ref) {
	items := []int{1}
	task.Call(t, to, with((*receiver).readQuery, batch{items})) // want `modified afterwards`
	items[0]++
}

func serve(n *node.Node, to ref) {
	node.Serve(n, "read", to, (*receiver).read)
	_ = actor.To((*receiver).leak)
	for _, m := range []func(*sender){
		(*sender).wrong, (*sender).asks, (*sender).ticks, (*sender).captures, (*sender).correct, (*sender).handsOver,
	} {
		_ = actor.Tick(m)
	}
}
