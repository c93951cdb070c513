package method

import (
	"maps"
	"slices"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type broker struct {
	offsets map[string]int
	log     []int
}

func (b *broker) commit(key string) (node.None, error) {
	b.offsets[key]++
	b.log = append(b.log, 1)
	return node.None{}, nil
}

func (b *broker) shared(string) (map[string]int, error) {
	return b.offsets, nil // want `the result for task.Ask refers to broker.offsets, which the actor modifies`
}

func (b *broker) copied(string) (map[string]int, error) { return maps.Clone(b.offsets), nil }
func (b *broker) appended(string) ([]int, error)        { return b.log, nil }
func (b *broker) first(items []int) (int, error)        { return items[0], nil }
func (b *broker) compare(items []int, item int)         { _ = slices.Contains(items, item) }

func ask[R any](t *task.Task, to actor.Ref[actor.Method[broker]], method func(*broker, string) (R, error)) (R, error) {
	return task.Ask(t, to, method, "key")
}

func asksBroker(t *task.Task, to actor.Ref[actor.Method[broker]]) {
	ask(t, to, (*broker).commit)
	ask(t, to, (*broker).shared)
	ask(t, to, (*broker).copied)
	ask(t, to, (*broker).appended)

	items := []int{1}
	task.Ask(t, to, (*broker).first, items) // want `modified afterwards`
	items[0]++

	bound := []int{1}
	to.Send(actor.With((*broker).compare, bound)(1)) // want `modified afterwards`
	bound[0]++
}
