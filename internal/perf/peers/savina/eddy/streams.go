package main

import (
	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// number is an element of a stream, or the end of the stream.
type number struct {
	value int
	end   bool
}

// counting sends a million increments from one handler to a counter.
func counting(sys *actor.System, result actor.Ref[int]) {
	count := 0
	counter := spawnFunc(sys, "counter", func(_ *actor.Context[number], m number) {
		count += m.value
		if m.end {
			result.Send(count)
		}
	})

	spawnFunc(sys, "producer", func(*actor.Context[signal], signal) {
		for range suite.Increments {
			counter.Send(number{value: 1})
		}
		counter.Send(number{end: true})
	}).Send(signal{})
}

// throughput sends messages from outside the system to many workers in turn.
func throughput(sys *actor.System, result actor.Ref[int]) {
	sum := spawnSum(sys, suite.ThroughputActors, result)
	workers := make([]actor.Ref[signal], suite.ThroughputActors)
	for i := range workers {
		handled := 0
		workers[i] = spawnFunc(sys, numbered("worker", i), func(*actor.Context[signal], signal) {
			suite.Work(handled)
			handled++
			if handled == suite.ThroughputMessages {
				sum.Send(handled)
			}
		})
	}

	for range suite.ThroughputMessages {
		for _, worker := range workers {
			worker.SendWait(signal{})
		}
	}
}

// sieve counts primes with a growing pipeline of filters. The end of the stream carries the count.
func sieve(sys *actor.System, result actor.Ref[int]) {
	first := spawn(sys, "filter", &filter{result: result})
	spawnFunc(sys, "numbers", func(*actor.Context[signal], signal) {
		for n := 3; n < suite.SieveLimit; n += 2 {
			first.Send(number{value: n})
		}
		first.Send(number{value: 1, end: true}) // The stream leaves out one prime, 2.
	}).Send(signal{})
}

type filter struct {
	primes  []int
	next    actor.Ref[number]
	hasNext bool
	result  actor.Ref[int]
}

func (f *filter) Receive(c *actor.Context[number], m number) {
	switch {
	case m.end && f.hasNext:
		f.next.Send(number{value: m.value + len(f.primes), end: true})
	case m.end:
		f.result.Send(m.value + len(f.primes))
	case suite.Divisible(m.value, f.primes):
	case len(f.primes) < suite.PrimesPerFilter:
		f.primes = append(f.primes, m.value)
	default:
		if !f.hasNext {
			f.next = spawn(c, "next", &filter{result: f.result})
			f.hasNext = true
		}
		f.next.Send(m)
	}
}
