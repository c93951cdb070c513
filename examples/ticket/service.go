package main

import (
	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type ticket struct {
	Number int64 `json:"number"`
}

// Messages to the counter.
type (
	message interface{ handle(*counter) }
	next    struct{ reply actor.Reply[int64] } // the reply is 0 if no number is reserved
	reserve struct{ used, last int64 }
)

// counter is the actor that owns the numbers that this node has reserved: those after used, up to last.
type counter struct{ used, last int64 }

func (s *counter) Receive(_ *actor.Context[message], m message) { m.handle(s) }

func (m reserve) handle(s *counter) { s.used, s.last = m.used, m.last }

func (m next) handle(s *counter) {
	if s.used == s.last {
		m.reply.Send(0)
		return
	}
	s.used++
	m.reply.Send(s.used)
}

// tickets is the configuration of the service.
type tickets struct{ ahead int }

// serve builds the node. lin-kv holds the highest number that any node has taken. A node that needs numbers raises it,
// and then owns the numbers in between.
func (config tickets) serve(n *node.Node) error {
	reserved := actor.Spawn(n, "counter", func(*actor.Context[message]) actor.Actor[message] { return &counter{} })
	ahead := int64(config.ahead)
	task.Handle(n, "take", func(t *task.Task, _ node.None) (ticket, error) {
		number, err := task.Call(t, reserved, func(r actor.Reply[int64]) message { return next{r} })
		if number > 0 || err != nil {
			return ticket{number}, err
		}
		last, err := task.Update(t, n.LinKV(), "highest", func(old int64) (int64, error) { return old + 1 + ahead, nil })
		if err != nil {
			return ticket{}, err
		}
		reserved.Send(reserve{last - ahead, last})
		return ticket{last - ahead}, nil
	})
	return nil
}
