package network

import (
	"time"

	"eddy/internal/base/saturate"
)

// Faults are temporary faults that affect messages between servers, in addition
// to those set in [Config]. The zero value has no faults and draws no random
// numbers, so until its first fault a run is identical to a run without faults.
type Faults struct {
	Loss          float64       // probability that a message is lost
	Duplicate     float64       // probability that a message arrives a second time, with an independent latency
	Reorder       float64       // probability that later messages overtake a message
	ReorderDelay  time.Duration // maximum delay of a reordered message
	LatencyFactor float64       // multiplies latencies; 0 means 1
}

// Faults returns the currently active faults.
func (n *Network) Faults() Faults { return n.faults }

// SetFaults sets the faults that apply to future messages.
func (n *Network) SetFaults(f Faults) { n.faults = f }

// travel draws the delivery outcome of a message between servers, and sets the time at which it is due.
func (n *Network) travel(m *Message, to *endpoint) Fate {
	now := n.clock.Now()
	var which uint64
	if n.apart != nil || n.config.OnFate != nil {
		which = to.count(m.Src, now)
	}
	if n.apart != nil {
		n.apart.begin(m, now, which)
	}

	usual := n.config.Latency.draw(n.rng)
	m.jitter = n.config.Latency.drawJitter(n.rng) // It is drawn first, so that it does not depend on the faults.
	f := n.drawOutcome(m, usual)
	n.addOrdered(&f, m)
	f.Lost = f.Lost && !n.Spares()
	m.Due = saturate.Add(m.Due+usual, f.Late)

	if n.config.OnFate != nil && !f.None() {
		n.config.OnFate(now, m, int(which), f)
	}
	return f
}

// drawOutcome draws the delivery outcome of a message. usual is its latency without faults.
func (n *Network) drawOutcome(m *Message, usual time.Duration) Fate {
	f := Fate{Late: n.slowed(usual) - usual + n.heldUp(m)}
	if n.chance(n.config.Loss) || n.chance(n.faults.Loss) {
		return Fate{Lost: true}
	}

	if f := n.faults.LatencyFactor; f != 0 && f != 1 {
		n.stats.Harm.Slowed++
	}
	if n.chance(n.faults.Reorder) {
		n.stats.Harm.HeldBack++
		extraMs := n.rng.Int64N(int64(n.faults.ReorderDelay/time.Millisecond) + 1)
		f.Late += time.Duration(extraMs) * time.Millisecond
	}
	if n.chance(n.faults.Duplicate) {
		n.stats.Harm.Duplicated++
		f.Twice = true
		f.Again = n.slowed(n.config.Latency.draw(n.rng))
	}
	return f
}

// Preemption is a period during which the messages on a link are held back.
// They leave at the end of the period, so messages on other links overtake
// them. An empty Src or Dest matches all nodes.
type Preemption struct {
	Src, Dest   string
	From, Until time.Duration
}

// heldUp returns how long preemptions delay the departure of m.
func (n *Network) heldUp(m *Message) (wait time.Duration) {
	now := n.clock.Now()
	for i := range n.config.Preemptions {
		p := &n.config.Preemptions[i]
		if now < p.From || now >= p.Until {
			continue
		}
		if (p.Src == "" || p.Src == m.Src) && (p.Dest == "" || p.Dest == m.Dest) {
			wait = max(wait, p.Until-now)
		}
	}
	return wait
}

// slowed applies the current latency factor to a latency and truncates the
// result to whole milliseconds.
func (n *Network) slowed(usual time.Duration) time.Duration {
	if f := n.faults.LatencyFactor; f != 0 {
		return time.Duration(float64(usual) * f).Truncate(time.Millisecond)
	}
	return usual
}

// chance returns true with probability p. It draws no number if p is 0.
func (n *Network) chance(p float64) bool { return p > 0 && n.rng.Float64() < p }

// Down drops all messages to a node, including those in flight, until
// [Network.Up] is called. It ignores unknown ids.
func (n *Network) Down(id string) {
	if e := n.endpoints[id]; e != nil {
		e.fall()
		if n.hold != nil {
			n.hold.loseTo(id)
		}
	}
}

// Admit lets messages from one client reach a node that is down. Once the node has received the first of them, which is
// its init, and has then sent a message, it also receives the messages of other nodes and of services.
func (n *Network) Admit(id, src string) {
	if e := n.endpoints[id]; e != nil && e.down {
		e.admits = src
	}
}

// Up lets messages reach a node again.
func (n *Network) Up(id string) {
	if e := n.endpoints[id]; e != nil {
		e.setDown(false)
	}
}
