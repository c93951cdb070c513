// Package suite defines the twelve benchmarks: their sizes, their results, and how a process measures one of them.
// Eleven are modelled on the Savina suite, and the other is skynet. It imports no actor library.
package suite

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

// The sizes of the benchmarks.
const (
	Increments = 1_000_000

	ThroughputActors   = 60
	ThroughputMessages = 10_000 // per actor

	CreatedActors = 10_000

	FibIndex = 20

	SkynetLeaves = 10_000
	SkynetFanOut = 10

	Chameneos = 100
	Meetings  = 100_000

	BigActors = 120
	Pings     = 2000 // per actor

	DictionaryClients  = 20
	DictionaryRequests = 10_000 // per client
	DictionaryKeys     = 10_000

	BufferSize = 50
	Producers  = 40
	Consumers  = 40
	Items      = 1000 // per producer

	Philosophers = 20
	Meals        = 2000 // per philosopher

	Accounts  = 1000
	Transfers = 50_000

	SieveLimit      = 100_000
	PrimesPerFilter = 1000
)

// Benchmark is the name of a program, and the result that it must compute.
type Benchmark struct {
	Name string
	Want int
}

// All lists the benchmarks.
var All = []Benchmark{
	{"counting", Increments},
	{"throughput", ThroughputActors * ThroughputMessages},
	{"creation", CreatedActors},
	{"fib", 6765},
	{"skynet", SkynetLeaves * (SkynetLeaves - 1) / 2},
	{"chameneos", 2 * Meetings},
	{"big", BigActors * Pings},
	{"dictionary", DictionaryClients * DictionaryRequests},
	{"buffer", Producers * Items},
	{"philosophers", Philosophers * Meals},
	{"bank", Transfers},
	{"sieve", 9592},
}

// Named returns the benchmark with the given name.
func Named(name string) (Benchmark, error) {
	var names []string
	for _, b := range All {
		if b.Name == name {
			return b, nil
		}
		names = append(names, b.Name)
	}
	return Benchmark{}, fmt.Errorf("unknown benchmark %q; choose one of %s", name, strings.Join(names, ", "))
}

// Work is a small computation that the compiler cannot remove.
func Work(n int) {
	if math.Sin(37.2+float64(n)) > 2 {
		panic("unreachable")
	}
}

// Rand returns the random numbers of one actor, which are the same with every library.
func Rand(actor int) *rand.Rand { return rand.New(rand.NewPCG(uint64(actor), 1)) }

// Complement returns the colour, from 0 to 2, that two chameneos have after they meet.
func Complement(a, b int) int { return (6 - a - b) % 3 }

// Access returns a random request to the dictionary. One in ten is a write.
func Access(r *rand.Rand) (key int, write bool) {
	n := r.IntN(10 * DictionaryKeys)
	return n / 10, n%10 == 0
}

// Transfer returns a random transfer. Money moves only to higher accounts, so accounts never wait in a cycle.
func Transfer(r *rand.Rand) (from, to, amount int) {
	from = r.IntN(Accounts * 8 / 10)
	return from, from + 1 + r.IntN(Accounts-from-1), r.IntN(1000)
}

// Divisible reports whether one of the primes divides n.
func Divisible(n int, primes []int) bool {
	for _, p := range primes {
		if n%p == 0 {
			return true
		}
	}
	return false
}
