package search

import (
	"bytes"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/logformat/tracemark"
	"eddy/testbench"
	"eddy/workload/history"
)

// generation is the number of runs that are planned before the search learns from their results.
const generation = 8

// Seen records the abstract states that a run reaches, as far as its messages and operations reveal them. A state is
// either a pair of message kinds that a node receives consecutively, or the outcome of an operation, combined in both
// cases with the set of active faults. States do not distinguish between nodes.
type Seen struct {
	testbench.Discard                   // ignores the events that do not affect the state
	before            map[string]uint64 // the kind of the last message that each node received
	counts            map[uint64]uint32 // how often each state was reached
	faults            uint64            // a bit for each active fault
}

func newSeen() *Seen { return &Seen{before: make(map[string]uint64), counts: make(map[uint64]uint32)} }

// Received records a message to a node.
func (s *Seen) Received(_ time.Duration, m *network.Message) {
	if wire.IsClient(m.Dest) {
		return
	}
	kind := kindOf(m)
	s.count(mix(mix(s.before[m.Dest], kind), s.faults))
	s.before[m.Dest] = kind
}

// Lost records a message that a node did not receive.
func (s *Seen) Lost(_ time.Duration, m *network.Message, why string) {
	s.count(mix(mix(kindOf(m), network.Hash(why)), s.faults))
}

// Op records the outcome of an operation, or the start or end of a fault.
func (s *Seen) Op(op history.Op) {
	if op.Process != history.Nemesis {
		s.count(mix(mix(network.Hash(op.F), uint64(op.Type)), s.faults))
		return
	}
	if fault, _, begins := nemesis.Begins(op.F); begins {
		s.faults |= bit(fault)
	} else if fault, ends := nemesis.Ends(op.F); ends {
		s.faults &^= bit(fault)
	}
}

func (s *Seen) count(state uint64) { s.counts[state]++ }

func bit(fault string) uint64 { return 1 << (max(0, slices.Index(nemesis.Known(), fault)) % 64) }

// kindOf returns the kind of a message, which is a hash of its type, its approximate length, and whether a client sent
// it.
func kindOf(m *network.Message) uint64 {
	name := m.Body
	if _, rest, found := bytes.Cut(m.Body, []byte(`"type":"`)); found {
		name, _, _ = bytes.Cut(rest, []byte(`"`))
	}

	kind := mix(network.Hash(name), uint64(bits.Len(uint(tracemark.Size(m.Body)))))
	if wire.IsClient(m.Src) {
		kind = ^kind
	}
	return kind
}

func mix(a, b uint64) uint64 { return (bits.RotateLeft64(a, 23) ^ b) * 0x9e3779b97f4a7c15 }

// corpus holds the runs that reached new states.
type corpus struct {
	known map[uint64]bool // states seen so far, each hashed with its approximate count in a run
	kept  []testbench.Options
}

func newCorpus() *corpus { return &corpus{known: make(map[uint64]bool)} }

// learn adds a run to the corpus if it reached a new state.
func (c *corpus) learn(o testbench.Options, seen *Seen) {
	isNew := false
	for state, n := range seen.counts {
		counted := mix(state, uint64(bits.Len32(n)))
		isNew = isNew || !c.known[counted]
		c.known[counted] = true
	}
	if isNew {
		c.kept = append(c.kept, o)
	}
}

// freshShare is the number of plans out of ten that are new swarm runs. The others are variations of a run in the
// corpus.
const freshShare = 4

// recent is the number of most recently kept runs that are chosen for variation more often than the rest.
const recent = 16

// plan returns either a new run or a variation of a run in the corpus.
func (c *corpus) plan(o testbench.Options, i int) testbench.Options {
	rng := draws(&o, ofCoverage)
	if len(c.kept) == 0 || rng.IntN(10) < freshShare {
		return swarm(o, i)
	}

	from := c.kept
	if n := len(from); n > recent && rng.IntN(2) == 0 {
		from = from[n-recent:]
	}
	kept := one(rng, from)

	if rng.IntN(3) == 0 {
		next := kept
		change := one(rng, []func(*testbench.Options, *rand.Rand){faultPace, otherRate, faultOptions, delays})
		change(&next, rng)
		if next.Validate() == nil {
			return next
		}
	}
	return branched(kept, time.Duration(rng.Float64()*float64(kept.TimeLimit)), o.Seed)
}

// branched returns a run that matches o up to the given time, and then continues with another seed.
func branched(o testbench.Options, at time.Duration, seed uint64) testbench.Options {
	at = at.Truncate(time.Millisecond)
	before := slices.DeleteFunc(slices.Clone(o.Branches), func(b testbench.Branch) bool { return b.At >= at })
	o.Branches = append(before, testbench.Branch{At: at, Seed: seed})
	return o
}
