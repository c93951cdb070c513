package contract

import (
	"testing"

	"eddy/actor"
)

// script writes a history by hand, for schedules that random programs rarely reach.
type script struct{ History }

func (s *script) add(e event) { s.events = append(s.events, &e) }

func (s *script) invoke(it item) *item {
	s.add(event{kind: invoked, item: &it})
	return &it
}

func (s *script) spawn(a *spec) *spec {
	s.add(event{kind: returned, item: s.invoke(item{kind: spawn, to: a})})
	return a
}

// send adds a send that has been accepted.
func (s *script) send(it item) *item {
	sent := s.invoke(it)
	s.add(event{kind: returned, item: sent, delivery: actor.Accepted})
	return sent
}

// queue adds some messages to an actor, calls meanwhile, and then lets the actor handle the messages.
func (s *script) queue(to *spec, messages int, meanwhile func()) {
	var all []*item
	for range messages {
		all = append(all, s.send(item{kind: send, to: to}))
	}
	meanwhile()
	for _, it := range all {
		s.add(event{kind: handled, item: it, actor: to})
	}
}

func (s *script) exceedsCapacity(a *spec) bool {
	x := s.index()
	x.checkCapacity(x.lives[a])
	return len(x.violations) > 0
}

func TestCapacityAllowsAMessageForEachReplyInTransit(t *testing.T) {
	for _, c := range []struct {
		replies, messages int
		inTransit         bool
		wantViolation     bool
	}{
		{replies: 0, messages: 3},
		{replies: 0, messages: 4, wantViolation: true},
		{replies: 4, messages: 8, inTransit: true},
		{replies: 4, messages: 9, inTransit: true, wantViolation: true},
		{replies: 4, messages: 5, wantViolation: true},
	} {
		var s script
		client := s.spawn(&spec{path: "client", capacity: 1})
		server := s.spawn(&spec{path: "server"})
		var requests []*item
		for range c.replies {
			request := s.send(item{kind: ask, from: client, to: server})
			s.add(event{kind: replying, item: request})
			requests = append(requests, request)
		}
		finishReplies := func() {
			for _, request := range requests {
				s.add(event{kind: replied, item: request})
			}
			requests = nil
		}
		if !c.inTransit {
			finishReplies()
		}
		s.queue(client, c.messages, finishReplies)

		if got := s.exceedsCapacity(client); got != c.wantViolation {
			t.Errorf("%+v: the check finds a violation: %t, want %t", c, got, c.wantViolation)
		}
	}
}
