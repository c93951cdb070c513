package method

import (
	"eddy/actor"
	"eddy/actor/node"
	"example.org/testdata/helper"
)

var (
	total  int
	seen   = map[int]bool{}
	limits = map[int]int{}
	single = &counter{}
)

type counter struct{ count int }

func (c *counter) tick() { c.count++ } // want `method.single is modified`

func newCounter(actor.Self[counter]) *counter { return single }

type set struct {
	self                actor.Self[set]
	seen, own, fromMain map[int]bool
	limits              map[int]int
	idle                *int
}

func (s *set) add(i int) {
	total++              // want `method.total is modified, in set.add:`
	s.seen[i] = true     // want `method.seen is modified`
	s.fromMain[i] = true // want `values is created outside the service function`
	s.own[s.limits[i]] = true
}

func (s *set) Idle() { *s.idle++ } // want `idle is created outside the service function`

func service() node.Service {
	values, idle, requests := map[int]bool{}, 0, 0
	return func(n *node.Node) error {
		own := map[int]bool{}
		owner := actor.Spawn(n, "set", actor.Own(func(self actor.Self[set]) *set {
			return &set{self: self, seen: seen, own: own, fromMain: values, limits: limits, idle: &idle}
		}))
		node.Accept(n, "add", owner, (*set).add)
		node.Accept(n, "count", owner, func(*set, int) { requests++ }) // want `requests is created outside`
		actor.Spawn(n, "counter", actor.Own(newCounter)).Send(actor.Tick((*counter).tick))
		return nil
	}
}

type server struct{ state *tally }

type tally struct{ count int }

func (t *tally) add(int) { t.count++ } // want `server.state.count is created outside`

func (s *server) serve(n *node.Node) error {
	owner := actor.Spawn(n, "tally", actor.Own(func(actor.Self[tally]) *tally { return s.state }))
	node.Accept(n, "add", owner, (*tally).add)
	return nil
}

func services() node.Service { return new(server).serve }

func imported(n *node.Node) error {
	meter := actor.Spawn(n, "meter", actor.Own(func(actor.Self[helper.Meter]) *helper.Meter {
		return &helper.Meter{Seen: seen}
	}))
	node.Accept(n, "add", meter, (*helper.Meter).Add) // want `method.seen is modified`
	meter.Send(actor.Tick((*helper.Meter).Count))     // want `helper.visits is modified`
	return nil
}
