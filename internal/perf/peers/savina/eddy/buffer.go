package main

import (
	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// buffer passes items from producers to consumers through a manager, which pauses producers while its buffer is full.
func buffer(sys *actor.System, result actor.Ref[int]) {
	manager := spawn(sys, "manager", &manager{result: result})
	for i := range suite.Consumers {
		spawnFunc(sys, numbered("consumer", i), func(c *actor.Context[int], item int) {
			suite.Work(i)
			manager.Send(progress{item: item, consumed: true, consumer: c.Self()})
		}).Send(0)
	}

	for i := range suite.Producers {
		produced := 0
		spawnFunc(sys, numbered("producer", i), func(c *actor.Context[signal], _ signal) {
			if produced < suite.Items {
				produced++
				suite.Work(i)
				manager.Send(progress{item: 1, producer: c.Self()})
			}
		}).Send(signal{})
	}
}

// progress reports that an item was produced or consumed, and by which actor.
type progress struct {
	item     int
	consumed bool
	producer actor.Ref[signal]
	consumer actor.Ref[int]
}

type manager struct {
	items    []int
	paused   []actor.Ref[signal]
	idle     []actor.Ref[int]
	consumed int
	result   actor.Ref[int]
}

func (a *manager) Receive(_ *actor.Context[progress], m progress) {
	if m.consumed {
		a.idle = append(a.idle, m.consumer)
		a.consumed += m.item
		if m.item > 0 && a.consumed == suite.Producers*suite.Items {
			a.result.Send(a.consumed)
		}
	} else {
		a.items = append(a.items, m.item)
		a.paused = append(a.paused, m.producer)
	}

	for len(a.idle) > 0 && len(a.items) > 0 {
		a.idle[0].Send(a.items[0])
		a.idle = a.idle[1:]
		a.items = a.items[1:]
	}
	for len(a.paused) > 0 && len(a.items) < suite.BufferSize-suite.Producers {
		a.paused[0].Send(signal{})
		a.paused = a.paused[1:]
	}
}
