package main

import "eddy/actor"

type (
	setMessage interface{ handle(*set) }
	add        struct {
		values []int
		reply  actor.Reply[struct{}]
	}
	read struct{ reply actor.Reply[[]int] }
	tick struct{}
)

// set owns the node's values. It only appends to their list, so it can share the list without copying it.
type set struct {
	seen   map[int]bool
	values []int
	links  []actor.Ref[linkMessage]
}

func newSet(links []actor.Ref[linkMessage]) actor.Constructor[setMessage] {
	return func(*actor.Context[setMessage]) actor.Actor[setMessage] {
		return &set{seen: map[int]bool{}, values: []int{}, links: links}
	}
}

func (s *set) Receive(_ *actor.Context[setMessage], m setMessage) { m.handle(s) }

func (m add) handle(s *set) {
	for _, value := range m.values {
		if !s.seen[value] {
			s.seen[value] = true
			s.values = append(s.values, value)
		}
	}
	m.reply.Send(struct{}{})
}

func (m read) handle(s *set) { m.reply.Send(s.values) }

func (tick) handle(s *set) {
	for _, link := range s.links {
		link.Send(offer{s.values})
	}
}
