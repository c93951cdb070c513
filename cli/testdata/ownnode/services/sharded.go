package services

import (
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// These are the messages to a shard, which holds a list of numbers for each key.
type (
	get struct {
		key   string
		reply actor.Reply[[]int]
	}
	put struct {
		key    string
		values []int
		reply  actor.Reply[[]int]
	}
	push struct {
		key   string
		value int
		reply actor.Reply[[]int]
	}
)

// lists is the client of a group of shards.
type lists struct{ shards actor.Group[any] }

func spawnLists(n *node.Node) lists {
	return lists{actor.SpawnShards(n, "shard", func(*actor.Context[any]) actor.Actor[any] {
		held := make(map[string][]int)
		return actor.Func[any](func(_ *actor.Context[any], m any) {
			switch m := m.(type) {
			case get:
				m.reply.Send(slices.Clone(held[m.key]))
			case put:
				held[m.key] = slices.Clone(m.values)
				m.reply.Send(nil)
			case push:
				held[m.key] = append(held[m.key], m.value)
				m.reply.Send(slices.Clone(held[m.key]))
			}
		})
	}, actor.Shards(2))}
}

func (l lists) call(t *task.Task, key string, build func(actor.Reply[[]int]) any) []int {
	values, err := task.Call(t, l.shards.Owner(key), build)
	if err != nil {
		panic(err)
	}
	return values
}

func (l lists) get(t *task.Task, key string) []int {
	return l.call(t, key, func(r actor.Reply[[]int]) any { return get{key, r} })
}

func (l lists) put(t *task.Task, key string, values ...int) {
	l.call(t, key, func(r actor.Reply[[]int]) any { return put{key, values, r} })
}

func (l lists) push(t *task.Task, key string, value int) []int {
	return l.call(t, key, func(r actor.Reply[[]int]) any { return push{key, value, r} })
}

// handleOnFirst is like task.Handle, but the other nodes forward their requests to the first one.
func handleOnFirst[Q, R any](n *node.Node, typ string, handle func(*task.Task, Q) R) {
	task.Handle(n, typ, func(t *task.Task, q Q) (R, error) {
		if first := n.IDs()[0]; first != n.ID() {
			return task.RPC[R](t, node.Call{Dest: first, Type: typ, Fields: q})
		}
		return handle(t, q), nil
	})
}

func sumOf(values []int) (sum int) {
	for _, v := range values {
		sum += v
	}
	return sum
}

// ShardedCounter is a counter whose state is in a shard of the first node. It is correct if mistake is empty.
func ShardedCounter(mistake string) node.Service {
	type (
		change struct {
			Delta int `json:"delta"`
		}
		total struct {
			Value int `json:"value"`
		}
	)
	return func(n *node.Node) error {
		l := spawnLists(n)
		switch mistake {
		case "store": // It writes where it needs a cas.
			read := func(t *task.Task, _ node.None) (total, error) {
				sum, _ := task.RPC[total](t, node.Call{Dest: "lin-kv", Type: "read", Fields: map[string]any{"key": "sum"}})
				return sum, nil
			}
			task.Handle(n, "read", read)
			task.Handle(n, "add", func(t *task.Task, c change) (node.None, error) {
				sum, _ := read(t, node.None{})
				return task.RPC[node.None](t, node.Call{Dest: "lin-kv", Type: "write", Fields: map[string]any{"key": "sum", "value": sum.Value + c.Delta}})
			})
			return nil
		case "sends-once": // Each node has a copy, which gets every delta once, after a timer.
			task.Handle(n, "read", func(t *task.Task, _ node.None) (total, error) { return total{sumOf(l.get(t, "sum"))}, nil })
			task.Handle(n, "delta", func(t *task.Task, c change) ([]int, error) { return l.push(t, "sum", c.Delta), nil })
			task.Handle(n, "add", func(t *task.Task, c change) (node.None, error) {
				l.push(t, "sum", c.Delta)
				t.Sleep(time.Millisecond)
				for _, peer := range n.IDs() {
					if peer != n.ID() {
						n.Send(peer, "delta", c)
					}
				}
				return node.None{}, nil
			})
			return nil
		}
		handleOnFirst(n, "read", func(t *task.Task, _ node.None) total { return total{sumOf(l.get(t, "sum"))} })
		handleOnFirst(n, "add", func(t *task.Task, c change) node.None {
			switch mistake {
			case "get-put":
				l.put(t, "sum", sumOf(l.get(t, "sum"))+c.Delta)
			case "get-sleep-put":
				sum := sumOf(l.get(t, "sum"))
				t.Sleep(5 * time.Millisecond)
				l.put(t, "sum", sum+c.Delta)
			case "twice":
				l.push(t, "sum", c.Delta)
				l.push(t, "sum", c.Delta)
			default:
				l.push(t, "sum", c.Delta)
			}
			return node.None{}
		})
		return nil
	}
}

// polledMax limits the entries of one key in a poll, so that consumers lag behind each other.
const polledMax = 10

// ShardedKafka keeps its logs in the shards of the first node. It is correct if mistake is empty.
func ShardedKafka(mistake string) node.Service {
	type (
		entry struct {
			Key string `json:"key"`
			Msg int    `json:"msg"`
		}
		offsets struct {
			Offsets map[string]int `json:"offsets"`
		}
		keys struct {
			Keys []string `json:"keys"`
		}
		position struct {
			Offset int `json:"offset"`
		}
		polled struct {
			Msgs map[string][][2]int `json:"msgs"`
		}
	)
	return func(n *node.Node) error {
		l := spawnLists(n)
		handleOnFirst(n, "send", func(t *task.Task, e entry) position {
			if mistake != "get-put" && mistake != "get-push" {
				return position{len(l.push(t, e.Key, e.Msg)) - 1}
			}
			log := l.get(t, e.Key)
			if mistake == "get-put" {
				l.put(t, e.Key, append(log, e.Msg)...)
			} else {
				l.push(t, e.Key, e.Msg)
			}
			return position{len(log)}
		})
		handleOnFirst(n, "poll", func(t *task.Task, from offsets) polled {
			found := polled{make(map[string][][2]int)}
			for _, key := range slices.Sorted(maps.Keys(from.Offsets)) {
				for offset, msg := range l.get(t, key) {
					if offset >= from.Offsets[key] && len(found.Msgs[key]) < polledMax {
						found.Msgs[key] = append(found.Msgs[key], [2]int{offset, msg})
					}
				}
			}
			return found
		})
		handleOnFirst(n, "commit_offsets", func(t *task.Task, to offsets) node.None {
			for _, key := range slices.Sorted(maps.Keys(to.Offsets)) {
				if mistake == "last-commit-wins" {
					l.put(t, "commit "+key, to.Offsets[key])
				} else {
					l.push(t, "commit "+key, to.Offsets[key])
				}
			}
			return node.None{}
		})
		handleOnFirst(n, "list_committed_offsets", func(t *task.Task, of keys) offsets {
			found := offsets{make(map[string]int)}
			for _, key := range of.Keys {
				if commits := l.get(t, "commit "+key); len(commits) > 0 {
					found.Offsets[key] = slices.Max(commits)
				}
			}
			return found
		})
		return nil
	}
}
