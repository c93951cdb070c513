package actor

import (
	"context"
	"runtime/pprof"
	runtimetrace "runtime/trace"
	"time"

	"eddy/internal/histogram"
)

// WithProfileLabels gives the goroutine of each actor the pprof labels "actor", its path, and "node", the result of
// calling node when the actor is spawned. While Go's execution tracer runs, each handler also appears as a region that
// is named after the actor. Nodes always have this option. It has no effect on a [Simulator].
func WithProfileLabels(node func() string) SystemOption {
	return func(s *System) {
		if isLive(s.exec) {
			s.ensureProbing().node = node
		}
	}
}

// probing holds the options of a system that make its actors observe themselves.
type probing struct {
	metering *Metering     // nil without metrics
	node     func() string // nil without profile labels
}

func (s *System) ensureProbing() *probing {
	if s.probing == nil {
		s.probing = &probing{}
	}
	return s.probing
}

// probe connects a live actor to metrics and profiles. It is nil in a system that has neither. The message loop calls
// begin and end around each step, which is a burst of messages.
type probe struct {
	// stamps holds a token for each message that senders may stamp with the time. It is nil without metrics, and with a
	// trace, which stamps all messages. Senders use only this field.
	stamps chan struct{}
	labels context.Context      // nil without profile labels
	region *runtimetrace.Region // open during a step while the execution tracer runs
	meter  *meter               // nil without metrics
}

// stampsMax is the number of stamp tokens that an idle actor offers.
const stampsMax = 64

// newProbe returns the probe for a new actor, or nil for the root of a system.
func newProbe(sys *System, path string) *probe {
	if path == "" {
		return nil
	}
	p := &probe{}
	if node := sys.probing.node; node != nil {
		p.labels = pprof.WithLabels(context.Background(), pprof.Labels("node", node(), "actor", path))
	}
	if to := sys.probing.metering; to != nil {
		p.meter = &meter{to: to, epoch: sys.exec.began()}
		if sys.tracing == nil {
			p.stamps = make(chan struct{}, stampsMax)
			p.offerStamps(stampsMax)
		}
	}
	return p
}

func (p *probe) offerStamps(n int) {
	for range min(n, cap(p.stamps)-len(p.stamps)) {
		p.stamps <- struct{}{} // only the actor adds tokens, so there is space
	}
}

// stamp returns the signal with which a sender queues a message. For a sample of the messages that is a tag with the
// current time. The tokens select the sample, and every 64th position of a long queue is added to it, because a burst
// can use up the tokens.
func (p *probe) stamp(l *loop, sig *signal, depth int) *signal {
	if !isStampedDepth(depth) && len(p.stamps) == 0 {
		return sig
	}
	return p.stampSlow(l, sig, depth)
}

// isStampedDepth avoids the depths next to a power of two, at which the queue of a saturated actor stays.
func isStampedDepth(depth int) bool { return uint(depth)%stampsMax == stampsMax*5/8 }

func (p *probe) stampSlow(l *loop, sig *signal, depth int) *signal {
	if p.stamps == nil || sig.tag() != nil {
		return sig
	}
	select {
	case <-p.stamps:
	default:
		if !isStampedDepth(depth) {
			return sig
		}
	}
	made := &tag{inner: sig, sent: time.Since(l.id.sys.exec.began())}
	made.sig.action = made
	return &made.sig
}

// enter is called when a goroutine starts to run the actor.
func (p *probe) enter(l *loop) {
	if p.labels != nil {
		pprof.SetGoroutineLabels(p.labels)
	}
	if p.meter != nil && l.phase == starting {
		p.meter.flush(l, false) // the first sample registers the actor
	}
}

// begin starts a step. backlog is the number of messages that are queued behind the first one, and begin returns how
// many of them the step may include.
func (p *probe) begin(l *loop, backlog int) int {
	if m := p.meter; m != nil {
		backlog = m.begin(backlog)
	}
	if p.labels != nil && runtimetrace.IsEnabled() {
		p.region, backlog = runtimetrace.StartRegion(p.labels, l.id.path), 0
	}
	return backlog
}

// end finishes a step.
func (p *probe) end(l *loop) {
	if p.region != nil {
		p.region.End()
		p.region = nil
	}
	if m := p.meter; m != nil {
		if earned := m.end(l); earned > 0 {
			p.offerStamps(earned)
		}
	}
}

// received is called before the actor handles a message with a tag.
func (p *probe) received(l *loop, t *tag) {
	if m := p.meter; m != nil {
		m.waited(l, t.sent)
	}
}

// flush sends the actor's counts to the collector, which has asked for them. last is set if the actor terminates.
func (p *probe) flush(l *loop, last bool) {
	if p == nil || p.meter == nil {
		return
	}
	p.meter.flush(l, last)
	p.meter.inInterval = 0
	p.offerStamps(stampsMax)
}

// meter counts what one actor does. It belongs to the actor.
//
// Reading the clock for every message would slow a saturated actor down by several percent. So the meter reads it once
// per step, and times only a sample of the messages. Both adapt to the load through the stride: a step has at most that
// many messages, and one in that many is timed. The stride is 1 at the start of each interval, and grows with the
// number of messages.
type meter struct {
	to    *Metering
	epoch time.Time
	sample

	awake      bool          // the actor has not waited for a message since mark
	mark       time.Duration // the time up to which busy has been counted
	flushed    time.Duration // the time of the last sample
	counted    uint64        // the value of loop.received up to which handled has been counted
	timed      uint64        // the value of loop.received at the last timed message
	inInterval int           // messages since the collector's last request
	unstamped  int           // messages since the last stamp token was offered
}

// sample is what an actor has counted since its previous sample.
type sample struct {
	from     *loop
	handled  int64
	busy     time.Duration
	deepest  int
	waits    histogram.Histogram
	restarts int32 // since the spawn
	last     bool  // the actor terminates
}

const strideMax = 256

func (m *meter) stride() int { return min(1+m.inInterval/strideMax, strideMax) }

func (m *meter) begin(backlog int) int {
	if !m.awake {
		m.awake, m.mark = true, time.Since(m.epoch)
	}
	m.deepest = max(m.deepest, backlog+1)
	return min(backlog, m.stride()-1)
}

// end finishes a step, and returns the number of stamp tokens that the step has earned.
func (m *meter) end(l *loop) (earned int) {
	m.count(l)
	if m.awake = l.waiting() > 0; m.awake && m.mark-m.flushed > m.to.every/20 {
		m.flush(l, false)
	}
	if stride := m.stride(); m.unstamped >= stride {
		earned, m.unstamped = m.unstamped/stride, m.unstamped%stride
	}
	return earned
}

// count adds the messages and the time since the last call.
func (m *meter) count(l *loop) {
	now, handled := time.Since(m.epoch), int(l.received-m.counted)
	if m.awake {
		m.busy += now - m.mark
	}
	m.mark, m.counted = now, l.received
	m.handled += int64(handled)
	m.inInterval += handled
	m.unstamped += handled
}

// waited counts the wait of a timed message. It also stands for the untimed messages since the previous timed one.
func (m *meter) waited(l *loop, sent time.Duration) {
	weight := int(l.received + 1 - m.timed)
	if l.trail != nil && weight < m.stride() {
		return // a trace stamps more messages than are needed
	}
	m.timed = l.received + 1
	m.waits.AddN(time.Since(m.epoch)-sent, min(max(weight, 1), m.stride()+stampsMax))
}

func (m *meter) flush(l *loop, last bool) {
	m.count(l)
	m.from, m.restarts, m.last = l, l.restarts, last
	select {
	case m.to.samples <- m.sample:
	case <-m.to.closed:
	}
	m.sample, m.flushed = sample{}, m.mark
}
