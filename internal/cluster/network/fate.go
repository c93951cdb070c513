package network

import (
	"math/rand/v2"
	"time"

	"eddy/internal/base/saturate"
)

// Fate is the delivery outcome of a message: whether faults lose, delay or duplicate it.
type Fate struct {
	Lost  bool
	Late  time.Duration // extra latency
	Twice bool          // whether the message is delivered twice
	Again time.Duration // the latency of the second copy
}

// add combines f with the effects of another fault.
func (f *Fate) add(by Fate) {
	f.Lost = f.Lost || by.Lost
	f.Late = saturate.Add(f.Late, by.Late)
	if by.Twice {
		f.Twice = true
		f.Again = by.Again
	}
}

// None reports whether no fault affects the message.
func (f Fate) None() bool { return f == Fate{} }

// order is a delivery outcome that an action has assigned to a future message on a link.
type order struct {
	src, dest string
	after     int // number of messages on the link to skip first
	outcome   Fate
	applied   func()
}

// SetFate sets the delivery outcome of a future message from src to dest, and calls applied when that message is sent.
// which selects the message: 1 is the next one, 2 the one after it, and so on.
func (n *Network) SetFate(src, dest string, which int, f Fate, applied func()) {
	n.orders = append(n.orders, order{src: src, dest: dest, after: which - 1, outcome: f, applied: applied})
}

// addOrdered adds to f the delivery outcomes that actions have assigned to m, and removes
// those orders.
func (n *Network) addOrdered(f *Fate, m *Message) {
	left := n.orders[:0]
	for _, o := range n.orders {
		switch {
		case o.src != m.Src || o.dest != m.Dest:
		case o.after > 0:
			o.after--
		default:
			f.add(o.outcome)
			o.applied()
			continue
		}
		left = append(left, o)
	}
	n.orders = left
}

// moment records when a link was last used, and how many messages were sent on
// it at that instant.
type moment struct {
	at    time.Duration
	times uint64
}

// apart derives the delivery outcome of a message from only the seed, the link and the
// time, so that no message affects the outcome of another.
type apart struct {
	source *rand.PCG
	seed   uint64
}

// count records a message from src and returns its index, starting at 1, among
// the messages sent on that link at the same instant.
func (e *endpoint) count(src string, now time.Duration) uint64 {
	if e.used == nil {
		e.used = make(map[string]moment)
	}

	m := e.used[src]
	if m.at != now {
		m = moment{at: now}
	}
	m.times++
	e.used[src] = m
	return m.times
}

func (a *apart) begin(m *Message, now time.Duration, which uint64) {
	link := spread(Hash(m.Src)) + Hash(m.Dest)
	a.source.Seed(spread(a.seed^link), spread(uint64(now))+which)
}

// Hash returns the FNV-1a hash of text.
func Hash[T string | []byte](text T) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	return h
}

// spread is the finalizer of SplitMix64 (Steele, Lea, Flood 2014).
func spread(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// SetApart makes the delivery outcomes of future messages independent of each other,
// deriving each from seed.
func (n *Network) SetApart(seed uint64) {
	source := rand.NewPCG(seed, seed)
	n.apart = &apart{source: source, seed: seed}
	n.rng = rand.New(source)
}
