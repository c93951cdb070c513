// Package services has small services of the kind that users write. Tests run them in the simulator's own process, and
// as a program.
package services

import (
	"errors"
	"log"
	"log/slog"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// Named holds the services. Those for echo have the group echo, and those for g-set have the group set.
var Named = map[string]node.Service{
	"echo":     echo(func(int) {}),
	"fixed":    echo(func(int) {}, actor.Fixed(actor.Shards(2), "its data is stored by shard")),
	"limited":  echo(func(int) { debug.SetMemoryLimit(1) }),
	"sleeping": echo(func(int) { time.Sleep(5 * time.Millisecond) }),
	"endless":  func(*node.Node) error { select {} },
	"polling": echo(func(handled int) {
		for start := time.Now(); handled == 1 && time.Since(start) < 10*time.Microsecond; {
			log.Print("still waiting")
		}
	}),
	"panicking": echo(func(handled int) {
		if handled == 3 {
			panic(errors.New("the third request"))
		}
	}, actor.Restarts(1000, time.Second)),
	"crashing": echo(func(handled int) {
		if handled == 3 {
			os.Exit(1)
		}
	}),
	"logging": logging(withLog, withSlog, withZap),
	"stderr":  logging(withPrint, withText, withJSON),
	"set":     set(false),
	"unruly":  set(true),
	"durable": durable,

	"ids-allocating-little": clockIDs(allocate(16)),
	"ids-allocating-much":   clockIDs(allocate(512)),
	"ids-reading-often":     clockIDs(readOften),
}

type (
	text struct {
		Echo string `json:"echo"`
	}
	echoRequest = node.Request[text, text]
)

// echo returns a service whose shards call work with the number of requests that they have handled.
func echo(work func(handled int), options ...actor.Option) node.Service {
	return func(n *node.Node) error {
		shards := actor.SpawnShards(n, "echo", func(*actor.Context[echoRequest]) actor.Actor[echoRequest] {
			handled := 0
			return actor.Func[echoRequest](func(_ *actor.Context[echoRequest], r echoRequest) {
				handled++
				work(handled)
				r.Reply(r.Body)
			})
		}, options...)
		node.HandleByKey(n, "echo", shards, func(t text) string { return t.Echo }, func(r echoRequest) echoRequest { return r })
		return nil
	}
}

type (
	element struct {
		Element int `json:"element"`
	}
	elements struct {
		Value []int `json:"value"`
	}
	// message makes a shard learn elements, and reply with all that it has. Without a Reply, it is a tick.
	message struct {
		learn map[int]bool
		reply *actor.Reply[[]int]
	}
)

// shard sends its elements to one random peer on each tick, and to all peers on every fourth.
type shard struct {
	node   *node.Node
	unruly bool // the shard depends on the order of a map and on the global random numbers, and it logs
	held   map[int]bool
	ticks  int
	peer   string
}

func (s *shard) Receive(c *actor.Context[message], m message) {
	for _, e := range s.list(m.learn) {
		if !s.held[e] {
			s.held[e] = true
			c.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: strconv.Itoa(e)})
			if s.unruly {
				slog.Warn("learned", "element", e)
			}
		}
	}
	if m.reply != nil {
		m.reply.Send(s.list(s.held))
		return
	}
	draw := c.Rand().IntN
	if s.ticks++; s.unruly {
		draw = rand.IntN
	}
	ids := s.node.IDs()
	peer := ids[draw(len(ids))]
	s.node.RecordDecision("partner", "", s.peer, peer)
	s.peer = peer
	for _, id := range ids {
		if id != s.node.ID() && (id == peer || s.ticks%4 == 0) {
			s.node.Send(id, "merge", elements{s.list(s.held)})
		}
	}
}

func (s *shard) list(set map[int]bool) []int {
	all := []int{}
	for e := range set {
		all = append(all, e)
	}
	if !s.unruly {
		slices.Sort(all)
	}
	return all
}

func set(unruly bool) node.Service {
	return func(n *node.Node) error {
		shards := actor.SpawnShards(n, "set", func(*actor.Context[message]) actor.Actor[message] {
			return &shard{node: n, unruly: unruly, held: make(map[int]bool)}
		}, actor.Shards(3))
		actor.SpawnTicker(n, "ticker", 200*time.Millisecond, message{}, shards...)
		merge := func(t *task.Task, learned []int) (elements, error) {
			lists, err := task.Each(t, shards, func(to actor.Ref[message]) ([]int, error) {
				own := make(map[int]bool)
				for _, e := range learned {
					if shards.Owner(strconv.Itoa(e)) == to {
						own[e] = true
					}
				}
				return task.Call(t, to, func(r actor.Reply[[]int]) message { return message{own, &r} })
			})
			return elements{append([]int{}, slices.Concat(lists...)...)}, err
		}
		task.Handle(n, "add", func(t *task.Task, e element) (node.None, error) {
			_, err := merge(t, []int{e.Element})
			return node.None{}, err
		})
		task.Handle(n, "merge", func(t *task.Task, e elements) (node.None, error) {
			_, err := merge(t, e.Value)
			return node.None{}, err
		})
		task.Handle(n, "read", func(t *task.Task, _ node.None) (elements, error) { return merge(t, nil) })
		return nil
	}
}
