// Command habits is a broadcast node with ordinary Go habits, one of which --habit selects. Those that mislead the
// simulator need the build tag misleading. With --forget, the node never retransmits.
package main

import (
	crand "crypto/rand"
	"fmt"
	"log"
	"log/slog"
	"math/rand"
	"os"
	"time"

	"github.com/spf13/pflag"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli"
	"eddy/cli/service"
	"eddy/workload/broadcast"
)

type config struct {
	habit  string
	forget bool
}

type value struct {
	Message int `json:"message"`
}

type values struct {
	Messages []int  `json:"messages"`
	ID       string `json:"id,omitempty"`
}

// use adds values to the set, and asks for its contents.
type use struct {
	add    []int
	spread bool
	reply  actor.Reply[values]
}

type set struct {
	config
	known []int
	seen  map[int]bool
	links []actor.Ref[event]
	node  *node.Node
}

func (s *set) Receive(_ *actor.Context[use], m use) {
	for _, v := range m.add {
		if !s.seen[v] {
			s.seen[v], s.known = true, append(s.known, v)
		}
		if m.spread {
			s.note(v)
			s.spread(v)
		}
	}
	all := s.shared(s.known, m.add)
	if s.habit == "mapreply" {
		all = inMapOrder(all)
	}
	m.reply.Send(values{Messages: all})
}

func (s *set) spread(v int) {
	if s.habit != "mapsend" && s.habit != "mapcall" {
		for _, l := range s.links {
			l.Send(event{offered: []int{v}})
		}
		return
	}
	links := make(map[string]actor.Ref[event])
	for i, id := range s.node.IDs() {
		links[id] = s.links[i]
	}
	for id, l := range links {
		l.Send(event{offered: []int{v}})
		if s.habit == "mapcall" {
			s.node.Send(id, "replicate", values{Messages: []int{v}})
		}
	}
}

func inMapOrder(list []int) (all []int) {
	keys := make(map[int]bool)
	for _, v := range list {
		keys[v] = true
	}
	for v := range keys {
		all = append(all, v)
	}
	return all
}

var production, development = zap.Must(zap.NewProduction()), zap.Must(zap.NewDevelopment())

func (s *set) note(v int) {
	switch s.habit {
	case "log":
		log.Printf("got %d", v)
	case "slog":
		slog.Info("got", "value", v)
	case "stderr":
		fmt.Fprintln(os.Stderr, "got", v)
	case "zap":
		production.Info("got")
	case "zapdev":
		development.Info("got")
	case "nlog":
		s.node.Log().Info("got")
	}
}

// event is a message to a link. Its zero value is a tick.
type event struct {
	offered []int
	result  *actor.Answer[values]
}

type link struct {
	config
	node     *node.Node
	peer     string
	pending  []int
	inFlight int
	sent     time.Time
}

func (l *link) Receive(c *actor.Context[event], e event) {
	l.pending = append(l.pending, e.offered...)
	switch {
	case e.result != nil:
		if e.result.Err != nil && l.habit == "fatal" {
			log.Fatal(e.result.Err)
		}
		if e.result.Err == nil || l.forget {
			l.pending = l.pending[l.inFlight:]
		}
		l.inFlight = 0
	case e.offered != nil || l.inFlight > 0 || len(l.pending) == 0:
	case l.habit == "rand" && rand.Intn(4) == 0 || l.backsOff():
	default:
		batch := values{Messages: l.pending}
		if l.habit == "mapbatch" {
			batch.Messages = inMapOrder(l.pending)
		}
		if l.habit == "ids" {
			batch.ID = crand.Text()
		}
		l.inFlight = len(l.pending)
		node.RPC(c, l.node, node.Call{Dest: l.peer, Type: "replicate", Fields: batch}, func(a actor.Answer[values]) event { return event{result: &a} })
	}
}

func (c config) serve(n *node.Node) error {
	var links []actor.Ref[event]
	for _, id := range n.IDs() {
		links = append(links, actor.Spawn(n, "link/"+id, func(*actor.Context[event]) actor.Actor[event] { return &link{config: c, node: n, peer: id} }))
	}
	if !c.startTicker(links) {
		actor.SpawnTicker(n, "ticker", 200*time.Millisecond, event{}, links...)
	}
	owner := actor.Spawn(n, "set", func(*actor.Context[use]) actor.Actor[use] {
		return &set{config: c, seen: map[int]bool{}, links: links, node: n}
	})
	call := func(t *task.Task, spread bool, add ...int) (values, error) {
		return task.Call(t, owner, func(r actor.Reply[values]) use { return use{add, spread, r} })
	}
	task.Handle(n, "topology", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
	task.Handle(n, "read", func(t *task.Task, _ node.None) (values, error) { return call(t, false) })
	task.Handle(n, "replicate", func(t *task.Task, v values) (node.None, error) {
		_, err := call(t, false, v.Messages...)
		return node.None{}, err
	})
	task.Handle(n, "broadcast", func(t *task.Task, v value) (node.None, error) {
		c.inHandler(t)
		_, err := call(t, true, v.Message)
		return node.None{}, err
	})
	return nil
}

func main() {
	cli.Main(service.Service{Workload: broadcast.New(), Short: "Has habits", Flags: func(f *pflag.FlagSet) service.Build {
		var c config // Glomers passes no flags, so the defaults come from the environment.
		f.StringVar(&c.habit, "habit", os.Getenv("HABIT"), "a habit")
		f.BoolVar(&c.forget, "forget", os.Getenv("FORGET") == "true", "never retransmit")
		f.String("token", "", "a credential, which reports must not repeat")
		return func() (node.Service, error) { return c.serve, nil }
	}})
}
