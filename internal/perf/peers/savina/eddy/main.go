// This program runs one of the twelve benchmarks on Eddy. Messages are plain values, so sending one does not allocate.
package main

import (
	"strconv"

	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// programs holds the benchmarks. Each starts its actors in a system, and they send one number to result.
var programs = map[string]func(sys *actor.System, result actor.Ref[int]){
	"counting":     counting,
	"throughput":   throughput,
	"creation":     creation,
	"fib":          fib,
	"skynet":       skynet,
	"chameneos":    chameneos,
	"big":          big,
	"dictionary":   dictionary,
	"buffer":       buffer,
	"philosophers": philosophers,
	"bank":         bank,
	"sieve":        sieve,
}

func main() {
	suite.Main(func(name string) func() int {
		sys := actor.NewSystem(name, actor.Live())
		return func() int { return <-start(sys, name) }
	})
}

// start starts a program, and returns the channel on which its result will arrive.
func start(sys *actor.System, name string) <-chan int {
	result := make(chan int, 1)
	programs[name](sys, spawnFunc(sys, "result", func(_ *actor.Context[int], n int) { result <- n }))
	return result
}

// signal is a message without data.
type signal struct{}

// spawn starts an actor with the given state. Nothing panics here, so no actor needs a fresh state for a restart.
func spawn[M any](parent actor.Scope, name string, a actor.Actor[M]) actor.Ref[M] {
	return actor.Spawn(parent, name, func(*actor.Context[M]) actor.Actor[M] { return a })
}

// spawnFunc starts an actor whose state is in the variables of a closure.
func spawnFunc[M any](parent actor.Scope, name string, receive actor.Func[M]) actor.Ref[M] {
	return spawn(parent, name, receive)
}

// spawnSum starts an actor that receives the given number of terms, and sends their sum to result.
func spawnSum(sys *actor.System, terms int, result actor.Ref[int]) actor.Ref[int] {
	sum := 0
	return spawnFunc(sys, "sum", func(_ *actor.Context[int], term int) {
		sum += term
		terms--
		if terms == 0 {
			result.Send(sum)
		}
	})
}

func numbered(name string, i int) string { return name + strconv.Itoa(i) }
