package main

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

func parsed(m maelstrom.Message) (b fields) {
	_ = json.Unmarshal(m.Body, &b)
	return b
}

func (n *node) others() []string {
	return slices.DeleteFunc(slices.Clone(n.NodeIDs()), func(id string) bool { return id == n.ID() })
}

// broadcasts answers the requests of the workload.
func (n *node) broadcasts(add func(v int), all func() []int) {
	n.on("topology", func(string, fields) (map[string]any, error) { return nil, nil })
	n.on("broadcast", func(_ string, b fields) (map[string]any, error) { add(b.Message); return nil, nil })
	n.on("read", func(string, fields) (map[string]any, error) {
		return map[string]any{"messages": append([]int{}, all()...)}, nil
	})
}

// gossips sends values to the other nodes every 50 ms, which add them.
func (n *node) gossips(take func(to string) []int, acknowledged func(to string, values []int), add func(v int)) {
	n.on("values", func(_ string, b fields) (map[string]any, error) {
		for _, v := range b.Values {
			add(v)
		}
		return nil, nil
	})
	go func() {
		for ; ; time.Sleep(50 * time.Millisecond) {
			for _, to := range n.others() {
				if values := take(to); len(values) > 0 {
					_ = n.RPC(to, map[string]any{"type": "values", "values": values}, func(maelstrom.Message) error {
						acknowledged(to, values)
						return nil
					})
				}
			}
		}
	}()
}

func init() {
	// A reader goes through the map that the handlers write to.
	mistakes["broadcast-map"] = func(n *node) {
		values := make(map[int]bool)
		n.broadcasts(func(v int) { values[v] = true }, func() (all []int) {
			for v := range values {
				all = append(all, v)
			}
			return all
		})
	}
	// A value is added to the list that another one has just replaced.
	mistakes["broadcast-append"] = func(n *node) {
		var values []int
		n.broadcasts(func(v int) {
			longer := slices.Clone(values)
			longer = append(longer, v)
			values = longer
		}, func() []int { return values })
	}
	// What came while a batch was on its way is forgotten together with the batch.
	mistakes["broadcast-batch"] = func(n *node) {
		values, pending := make(map[int]bool), []int{}
		add := func(v int) { n.locked(func() { values[v] = true }) }
		n.broadcasts(func(v int) { add(v); n.locked(func() { pending = append(pending, v) }) }, func() (all []int) {
			n.locked(func() { all = slices.Collect(maps.Keys(values)) })
			return all
		})
		n.gossips(func(string) (all []int) { n.locked(func() { all = slices.Clone(pending) }); return all },
			func(string, []int) { n.locked(func() { pending = nil }) }, add)
	}
	// The goroutine that gossips marks as sent how many values there are, not how many it has sent.
	mistakes["broadcast-sent"] = func(n *node) {
		var values []int
		sent, known := make(map[string]int), make(map[int]bool)
		add := func(v int) {
			n.locked(func() {
				if !known[v] {
					known[v] = true
					values = append(values, v)
				}
			})
		}
		all := func() (all []int) { n.locked(func() { all = slices.Clone(values) }); return all }
		n.broadcasts(add, all)
		n.gossips(func(to string) (news []int) {
			n.locked(func() { news = slices.Clone(values[sent[to]:]) })
			n.locked(func() { sent[to] = len(values) })
			return news
		}, func(string, []int) {}, add)
	}
	// The first two values find no set yet. Each makes one, and the second set replaces the first.
	mistakes["broadcast-lazy"] = func(n *node) {
		var values map[int]bool
		n.broadcasts(func(v int) {
			if values == nil {
				fresh := make(map[int]bool)
				n.locked(func() { values = fresh })
			}
			n.locked(func() { values[v] = true })
		}, func() (all []int) {
			n.locked(func() { all = slices.Collect(maps.Keys(values)) })
			return all
		})
	}
}
