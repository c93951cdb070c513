// Command shards solves challenge 5a with a group of actors, whose number task bench-shards compares.
package main

import (
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/pflag"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli"
	"eddy/cli/service"
	"eddy/workload/kafka"
)

// The bodies of requests and replies.
type (
	record struct {
		Key string `json:"key" wire:"required"`
		Msg int64  `json:"msg" wire:"required"`
	}
	offsets struct {
		Offsets map[string]int `json:"offsets" wire:"required"`
	}
	keys struct {
		Keys []string `json:"keys" wire:"required"`
	}
)

// Messages to a shard.
type (
	message interface {
		handle(*shard, *actor.Context[message])
	}
	send struct {
		node.Request[record, map[string]int]
	}
	// access returns the logs of some keys, after it has committed the offsets that commits has for them.
	access struct {
		keys    []string
		commits map[string]int
		reply   actor.Reply[map[string]log]
	}
)

// log is the state of one key. Offsets begin at 1. The shard only appends to msgs, so replies can share them.
type log struct {
	msgs      []int64
	committed int
}

// shard is the actor that owns the logs of some keys.
type shard struct{ logs map[string]log }

func newShard(*actor.Context[message]) actor.Actor[message] { return &shard{map[string]log{}} }

func (s *shard) Receive(c *actor.Context[message], m message) { m.handle(s, c) }

func (m send) handle(s *shard, c *actor.Context[message]) {
	l := s.logs[m.Body.Key]
	s.logs[m.Body.Key] = log{append(l.msgs, m.Body.Msg), l.committed}
	offset := len(l.msgs) + 1
	c.Trace(actor.RecordState, actor.Fact{About: "+entry", Value: m.Body.Key + " " + strconv.Itoa(offset)})
	m.Reply(map[string]int{"offset": offset})
}

func (m access) handle(s *shard, _ *actor.Context[message]) {
	found := make(map[string]log)
	for _, key := range m.keys {
		s.logs[key] = log{s.logs[key].msgs, max(s.logs[key].committed, m.commits[key])}
		found[key] = s.logs[key]
	}
	m.reply.Send(found)
}

// gather concurrently asks the shards that own any of the keys, and merges their replies.
func gather(t *task.Task, shards actor.Group[message], keys []string, commits map[string]int) (map[string]log, error) {
	all := make(map[string]log)
	_, err := task.Each(t, shards, func(to actor.Ref[message]) (found map[string]log, err error) {
		if own := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return shards.Owner(key) != to }); len(own) > 0 {
			found, err = task.Call(t, to, func(r actor.Reply[map[string]log]) message { return access{own, commits, r} })
			maps.Copy(all, found)
		}
		return found, err
	})
	return all, err
}

func serve(n *node.Node) error {
	shards := actor.SpawnShards(n, "log", newShard, actor.Shards(4))
	node.HandleByKey(n, "send", shards, func(r record) string { return r.Key },
		func(r node.Request[record, map[string]int]) message { return send{r} })

	task.Handle(n, "poll", func(t *task.Task, from offsets) (map[string]any, error) {
		logs, err := gather(t, shards, slices.Sorted(maps.Keys(from.Offsets)), nil)
		msgs := make(map[string][][2]int64)
		for key, l := range logs {
			for offset := max(from.Offsets[key], 1); offset <= len(l.msgs); offset++ {
				msgs[key] = append(msgs[key], [2]int64{int64(offset), l.msgs[offset-1]})
			}
		}
		return map[string]any{"msgs": msgs}, err
	})

	task.Handle(n, "commit_offsets", func(t *task.Task, to offsets) (node.None, error) {
		_, err := gather(t, shards, slices.Sorted(maps.Keys(to.Offsets)), to.Offsets)
		return node.None{}, err
	})

	task.Handle(n, "list_committed_offsets", func(t *task.Task, of keys) (offsets, error) {
		logs, err := gather(t, shards, of.Keys, nil)
		committed := offsets{make(map[string]int)}
		for key, l := range logs {
			committed.Offsets[key] = l.committed
		}
		return committed, err
	})
	return nil
}

func main() {
	build := func() (node.Service, error) { return serve, nil }
	cli.Main(service.Service{Workload: kafka.New(), Flags: func(*pflag.FlagSet) service.Build { return build }})
}
