package nemesis

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"eddy/workload"
)

// Op is an operation of the nemesis, as in the history.
type Op struct {
	F     string          // such as "start-partition"
	Value json.RawMessage // the argument; nil is null
}

// Injector injects one kind of fault.
type Injector interface {
	// Next returns the next operation: the start of a fault and its end in turn.
	Next() Op
	// Final returns the operations that end the fault, whether or not it is active.
	Final() []Op
	// Apply performs an operation of this injector and calls done once, now or later, with the value of its completion.
	// It returns false, and does nothing, for the operation of another injector.
	Apply(op Op, done func(value json.RawMessage)) bool
}

// toggle is the injector of a fault that begins and ends in turn.
type toggle struct {
	begins string
	ends   Op
	active bool
	draw   func() json.RawMessage // the value of the next beginning
	// begin and end perform the operations. They call done once, now or later, with the value of the completion.
	begin func(value json.RawMessage, done func(json.RawMessage))
	end   func(done func(json.RawMessage))
	// aim, if not nil, calls inject at the best moment to begin the fault with a value.
	aim func(value json.RawMessage, inject func())
}

func (t *toggle) Next() Op {
	if t.active = !t.active; !t.active {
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
	duration time.Duration // of the fault; 0 leaves it to the interval
	next     time.Duration // when the next operation is due; negative: at once
}

// New returns a nemesis without faults. Each fault that is added acts once per interval on average.
func New(interval time.Duration, rng *rand.Rand) *Nemesis {
	return &Nemesis{interval: interval, rng: rng}
}

// Add adds a fault that lasts for a fixed duration each time, or until its next operation if that is 0.
func (n *Nemesis) Add(i Injector, duration time.Duration) {
	n.faults = append(n.faults, schedule{Injector: i, duration: duration, next: -1})
}

// Due returns the time of the next operation, or now if one is overdue. ok is false without faults.
func (n *Nemesis) Due(now time.Duration) (at time.Duration, ok bool) {
	for i := range n.faults {
		if t := max(now, n.faults[i].next); !ok || t < at {
			at, ok = t, true
		}
	}
	return at, ok
}

// Take returns the operation that is due first, a random one if several are, and schedules the next one of that fault.
// It must not be called before the time that [Nemesis.Due] gives.
func (n *Nemesis) Take(now time.Duration) Op {
	first, ties := -1, 0
	for i := range n.faults {
		switch t := max(now, n.faults[i].next); {
		case first < 0 || t < max(now, n.faults[first].next):
			first, ties = i, 1
		case t == max(now, n.faults[first].next):
			if ties++; n.rng.IntN(ties) == 0 {
				first = i
			}
		}
	}
	f := &n.faults[first]
	f.next = now + workload.Stagger(n.rng, n.interval)
	op := f.Next()
	if _, _, begins := Begins(op.F); begins && f.duration > 0 {
		f.next = now + f.duration
	}
	return op
}

// Apply performs an operation and calls done once, now or later, with the value of its completion.
func (n *Nemesis) Apply(op Op, done func(value json.RawMessage)) {
	for i := range n.faults {
		if n.faults[i].Apply(op, done) {
			return
		}
	}
	panic(fmt.Sprintf("nemesis: unknown fault operation %q", op.F)) // operations come from Take and Final only
}

// Final returns the operations that end all faults, in order.
func (n *Nemesis) Final() []Op {
	var ops []Op
	for i := range n.faults {
		ops = append(ops, n.faults[i].Final()...)
	}
	return ops
}
