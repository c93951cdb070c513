package nemesis

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"eddy/internal/base/saturate"
	"eddy/workload"
)

// Op is a nemesis operation, in the form in which the history records it.
type Op struct {
	F     string          // such as "start-partition"
	Value json.RawMessage // the argument; nil stands for JSON null
}

// Injector injects one kind of fault.
type Injector interface {
	// Next returns the next operation, alternating between starting and ending
	// the fault.
	Next() Op
	// Final returns the operations that end the fault, whether or not it is active.
	Final() []Op
	// Apply performs an operation and calls done once, immediately or later,
	// with its completion value. If the operation belongs to another injector,
	// Apply does nothing and returns false.
	Apply(op Op, done func(value json.RawMessage)) bool
}

// toggle is an injector that alternately begins and ends a fault.
type toggle struct {
	begins string
	ends   Op
	active bool
	draw   func() json.RawMessage // returns the argument for the next operation that begins the fault
	// begin and end perform the operations. They call done once, immediately or
	// later, with the completion value.
	begin func(value json.RawMessage, done func(json.RawMessage))
	end   func(done func(json.RawMessage))
	// aim, if not nil, calls inject at the most harmful moment to begin the
	// fault with the given argument.
	aim func(value json.RawMessage, inject func())
}

func (t *toggle) Next() Op {
	t.active = !t.active
	if !t.active {
		return t.ends
	}
	return Op{F: t.begins, Value: t.draw()}
}

func (t *toggle) Final() []Op { return []Op{t.ends} }

func (t *toggle) Apply(op Op, done func(json.RawMessage)) bool {
	switch op.F {
	case t.begins:
		t.begin(op.Value, done)
	case t.ends.F:
		t.end(done)
	default:
		return false
	}
	return true
}

// Nemesis schedules the faults of a run.
type Nemesis struct {
	interval time.Duration
	rng      *rand.Rand
	faults   []schedule
}

type schedule struct {
	Injector
	duration time.Duration // how long the fault lasts; if 0, this is drawn from the interval
	next     time.Duration // when the next operation is due; negative means immediately
}

// New returns a nemesis without faults. Each fault that is added acts once per interval on average.
func New(interval time.Duration, rng *rand.Rand) *Nemesis {
	return &Nemesis{interval: interval, rng: rng}
}

// Add adds a fault. Each occurrence lasts for the given duration or, if that is
// 0, until the fault's next randomly scheduled operation.
func (n *Nemesis) Add(i Injector, duration time.Duration) {
	n.faults = append(n.faults, schedule{Injector: i, duration: duration, next: -1})
}

// Due returns the time of the next operation, or now if one is overdue. ok is
// false if there are no faults.
func (n *Nemesis) Due(now time.Duration) (at time.Duration, ok bool) {
	for i := range n.faults {
		if t := max(now, n.faults[i].next); !ok || t < at {
			at = t
			ok = true
		}
	}
	return at, ok
}

// Take returns the operation that is due first, breaking ties at random, and
// schedules the next operation of the same fault. It must not be called before
// the time that [Nemesis.Due] returns.
func (n *Nemesis) Take(now time.Duration) Op {
	first := -1
	ties := 0
	for i := range n.faults {
		switch t := max(now, n.faults[i].next); {
		case first < 0 || t < max(now, n.faults[first].next):
			first = i
			ties = 1
		case t == max(now, n.faults[first].next):
			ties++
			if n.rng.IntN(ties) == 0 {
				first = i
			}
		}
	}

	f := &n.faults[first]
	f.next = saturate.Add(now, workload.Stagger(n.rng, n.interval))
	op := f.Next()
	if _, _, begins := Begins(op.F); begins && f.duration > 0 {
		f.next = saturate.Add(now, f.duration)
	}
	return op
}

// Apply performs an operation and calls done once, immediately or later, with
// its completion value.
func (n *Nemesis) Apply(op Op, done func(value json.RawMessage)) {
	for i := range n.faults {
		if n.faults[i].Apply(op, done) {
			return
		}
	}
	panic(fmt.Sprintf("nemesis: unknown fault operation %q", op.F)) // operations come from Take and Final only
}

// Postpone delays the next operation of every fault.
func (n *Nemesis) Postpone(by time.Duration) {
	for i := range n.faults {
		n.faults[i].next = saturate.Add(n.faults[i].next, by)
	}
}

// Final returns the operations that end all faults, in order.
func (n *Nemesis) Final() []Op {
	var ops []Op
	for i := range n.faults {
		ops = append(ops, n.faults[i].Final()...)
	}
	return ops
}
