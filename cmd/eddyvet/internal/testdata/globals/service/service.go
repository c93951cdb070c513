package service

import (
	"sync"
	"sync/atomic"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"example.org/testdata/helper"
)

var (
	self    *node.Node
	once    sync.Once
	nodes   sync.Map
	latest  atomic.Pointer[node.Node]
	seen    = map[int]bool{}
	limits  = map[int]int{}
	single  = &counter{}
	printer helper.Printer
	storage adder = &list{}
)

type adder interface{ add() }

type list struct{ items []int }

func (l *list) add() { l.items = append(l.items, 1) } // want `service.storage is modified`

type counter struct{ count int }

func (c *counter) Receive(*actor.Context[any], any) { c.count++ } // want `service.single is modified`

type (
	message interface{ handle(*set) }
	add     struct{}
	set     struct {
		seen, own, fromMain map[int]bool
		limits              map[int]int
	}
)

func (s *set) Receive(_ *actor.Context[message], m message) { m.handle(s) }

func (add) handle(s *set) {
	s.seen[1] = true     // want `service.seen is modified`
	s.fromMain[1] = true // want `values is created outside the service function`
	s.own[s.limits[1]] = true
	s.limits = nil
	storage.add()
}

func spawnSet(n *node.Node, values map[int]bool) {
	actor.Spawn(n, "set", func(*actor.Context[message]) actor.Actor[message] {
		return &set{seen: seen, own: map[int]bool{}, fromMain: values, limits: limits}
	})
}

func serve(n *node.Node) error {
	self = n                     // want `package-level variable service.self is modified, in serve`
	self = n                     //eddyvet:ignore globals only a debugger reads it
	once.Do(func() { self = n }) // want `service.self`
	nodes.Store(n.ID(), n)       // want `service.nodes`
	latest.Store(n)              // want `service.latest`
	helper.NextID()              // want `helper.last`
	actor.Spawn(n, "single", func(*actor.Context[any]) actor.Actor[any] { return single })
	actor.Spawn(n, "printer", func(*actor.Context[any]) actor.Actor[any] { return &printer }) // want `service.printer`
	return new(helper.Server).Serve(n)
}

type server struct {
	node               *node.Node
	requests, messages int
}

func (s *server) Receive(*actor.Context[any], any) { s.messages++ } // want `server.messages is created outside`

func (s *server) read(*task.Task, node.None) (node.None, error) {
	s.requests++ // want `server.requests is created outside`
	return node.None{}, nil
}

func (s *server) serve(n *node.Node) error {
	s.node = n // want `server.node is created outside`
	actor.Spawn(n, "server", func(*actor.Context[any]) actor.Actor[any] { return s })
	task.Handle(n, "read", s.read)
	return nil
}

type config struct{ id string }

func (c config) serve(n *node.Node) error {
	c.id = n.ID()
	return nil
}

func services() []node.Service {
	values := map[int]bool{}
	limits[1] = 1
	return []node.Service{
		new(server).serve,
		new(helper.Server).Serve, // want `Server.node is created outside`
		config{}.serve,
		func(n *node.Node) error {
			spawnSet(n, values)
			return nil
		},
	}
}
