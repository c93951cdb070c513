package workload

import (
	"math/rand/v2"
	"strconv"
	"time"
)

// Options holds the flags that shape the generated operations, as in Maelstrom.
type Options struct {
	KeyCount        int // number of keys in use at a time; 0 means the workload's default
	MinTxnLength    int // minimum number of operations in a transaction; Maelstrom has no such flag
	MaxTxnLength    int // maximum number of operations in a transaction
	MaxWritesPerKey int // number of writes to a key before a new key replaces it
	// OfficialClients makes kafka's clients behave as in Maelstrom 0.2.3, the version that Fly.io's challenges name.
	// docs/verdicts.md lists the differences. Maelstrom has no such flag.
	OfficialClients bool
}

// DefaultOptions returns the options that apply when no flags are given.
func DefaultOptions() Options { return Options{MinTxnLength: 1, MaxTxnLength: 4, MaxWritesPerKey: 16} }

// These upper limits for [Options] reject mistyped values that would exhaust the machine's memory.
const (
	KeyCountMax  = 100_000
	TxnLengthMax = 10_000
)

// Setting holds the configuration of the run for which a generator is created.
type Setting struct {
	Options Options
	Workers int
	Nodes   int
	Now     func() time.Duration // returns the time since the start of the run
	// LoadTest is set if the run measures capacity. It may then have so many workers that a generator should not visit
	// all of them for each operation.
	LoadTest bool
}

// Generator produces an endless sequence of operations for the main phase of a run.
type Generator interface {
	Next(rng *rand.Rand) Invocation
}

// Assigner is a [Generator] that also chooses the worker for each operation. Assign is called instead of Next.
type Assigner interface {
	// Assign returns the next operation and a free worker to perform it. It is called only if a worker is free.
	Assign(pool Pool, rng *rand.Rand) (worker int, inv Invocation)
}

// Pool gives access to the current state of the workers.
type Pool interface {
	// Free returns the next free worker in the half-open range [from, to), and reports whether there is one.
	Free(from, to int) (worker int, any bool)
	// Process returns the process number of a worker.
	Process(worker int) int
}

// Observer is implemented by generators and scripts that need to see the completions of earlier operations.
type Observer interface {
	Ended(inv Invocation, done Completion)
}

// Script produces one worker's operations in the final phase. If it implements [Observer], it sees the completions of
// that worker's operations.
type Script interface {
	// Next returns the next operation and the time at which it is due. It returns more = false when the script is
	// finished. Next is called whenever the worker is free.
	Next(now time.Duration, rng *rand.Rand) (inv Invocation, due time.Duration, more bool)
}

// Once returns a value for [Workload.Final] that makes every worker perform inv once in the final phase.
func Once(inv Invocation) func(Generator) Script {
	return func(Generator) Script { return &single{inv: inv} }
}

type single struct {
	inv  Invocation
	done bool
}

func (s *single) Next(now time.Duration, _ *rand.Rand) (Invocation, time.Duration, bool) {
	more := !s.done
	s.done = true
	return s.inv, now, more
}

type mix struct {
	of   []Generator
	next int
}

// Mix returns a generator that draws each operation from one of the given generators, chosen uniformly at random.
func Mix(rng *rand.Rand, of ...Generator) Generator {
	return &mix{of: of, next: rng.IntN(len(of))}
}

func (m *mix) Next(rng *rand.Rand) Invocation {
	inv := m.of[m.next].Next(rng)
	m.next = rng.IntN(len(m.of))
	return inv
}

// Counting is a generator that returns operations named F with the values 0, 1, 2 and so on.
type Counting struct {
	F    string
	next int64
}

// Next implements [Generator].
func (c *Counting) Next(*rand.Rand) Invocation {
	inv := Invocation{F: c.F, Value: strconv.AppendInt(nil, c.next, 10)}
	c.next++
	return inv
}

// Repeating is a generator that always returns the same operation.
type Repeating Invocation

// Next implements [Generator].
func (r Repeating) Next(*rand.Rand) Invocation { return Invocation(r) }

// Always returns a value for [Workload.NewGenerator] that uses g for every run. The generator must be stateless.
func Always(g Generator) func(Setting, *rand.Rand) Generator {
	return func(Setting, *rand.Rand) Generator { return g }
}
