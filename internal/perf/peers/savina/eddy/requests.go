package main

import (
	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// big has each actor ping random actors, one at a time.
func big(sys *actor.System, result actor.Ref[int]) {
	type ping struct {
		sender  int
		isReply bool
	}

	sum := spawnSum(sys, suite.BigActors, result)
	all := make([]actor.Ref[ping], suite.BigActors) // complete before the first message
	for i := range all {
		random := suite.Rand(i)
		sent := 0
		all[i] = spawnFunc(sys, numbered("pinger", i), func(_ *actor.Context[ping], m ping) {
			switch {
			case !m.isReply:
				all[m.sender].Send(ping{isReply: true})
			case sent == suite.Pings:
				sum.Send(sent)
			default:
				sent++
				all[random.IntN(len(all))].Send(ping{sender: i})
			}
		})
	}

	for _, pinger := range all {
		pinger.Send(ping{isReply: true})
	}
}

// dictionary has clients read and write a map that one actor owns.
func dictionary(sys *actor.System, result actor.Ref[int]) {
	type access struct {
		client actor.Ref[int]
		key    int
		write  bool
	}

	sum := spawnSum(sys, suite.DictionaryClients, result)
	values := map[int]int{}
	owner := spawnFunc(sys, "dictionary", func(_ *actor.Context[access], m access) {
		if m.write {
			values[m.key] = m.key
		}
		m.client.Send(values[m.key])
	})

	for i := range suite.DictionaryClients {
		random := suite.Rand(i)
		sent := 0
		spawnFunc(sys, numbered("client", i), func(c *actor.Context[int], _ int) {
			if sent == suite.DictionaryRequests {
				sum.Send(sent)
				return
			}
			sent++
			key, write := suite.Access(random)
			owner.Send(access{c.Self(), key, write})
		}).Send(0)
	}
}

// philosophers has each philosopher ask a waiter for two forks, and ask again until they are granted.
func philosophers(sys *actor.System, result actor.Ref[int]) {
	type request struct {
		philosopher actor.Ref[bool]
		seat        int
		release     bool
	}

	sum := spawnSum(sys, suite.Philosophers, result)
	var taken [suite.Philosophers]bool
	waiter := spawnFunc(sys, "waiter", func(_ *actor.Context[request], m request) {
		left := m.seat
		right := (m.seat + 1) % len(taken)
		switch {
		case m.release:
			taken[left] = false
			taken[right] = false
		case taken[left] || taken[right]:
			m.philosopher.Send(false)
		default:
			taken[left] = true
			taken[right] = true
			m.philosopher.Send(true)
		}
	})

	for seat := range suite.Philosophers {
		meals := 0
		spawnFunc(sys, numbered("philosopher", seat), func(c *actor.Context[bool], granted bool) {
			if granted {
				meals++
				waiter.Send(request{seat: seat, release: true})
			}
			if meals == suite.Meals {
				sum.Send(meals)
				return
			}
			waiter.Send(request{philosopher: c.Self(), seat: seat})
		}).Send(false)
	}
}
