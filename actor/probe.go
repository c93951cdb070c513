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
			s.ensureProbeConfig().node = node
		}
	}
}

// probeConfig holds the options of a system for metrics and profile labels.
type probeConfig struct {
	metering *Metering     // nil without metrics
	node     func() string // nil without profile labels
}

func (s *System) ensureProbeConfig() *probeConfig {
	if s.probeConfig == nil {
		s.probeConfig = &probeConfig{}
	}
	return s.probeConfig
}

// probe connects a live actor to metrics and profiles. It is nil in a system that has neither. The message loop calls
// begin and end around each step, which is a burst of messages.
type probe struct {
	// stamps limits how many messages are timestamped: a sender takes a token before it adds a timestamp. It is nil if
	// metrics are disabled, or if tracing already timestamps every message. It is the only field that senders use.
	stamps chan struct{}
	labels context.Context      // nil without profile labels
	region *runtimetrace.Region // open during a step while the execution tracer runs
	meter  *meter               // nil without metrics
}

// maxStamps is the maximum number of timestamp tokens in probe.stamps.
const maxStamps = 64

// newProbe returns the probe for a new actor, or nil for the root of a system.
func newProbe(sys *System, path string) *probe {
	if path == "" {
		return nil
	}
	p := &probe{}
	if node := sys.probeConfig.node; node != nil {
		p.labels = pprof.WithLabels(context.Background(), pprof.Labels("node", node(), "actor", path))
	}
	if to := sys.probeConfig.metering; to != nil {
		p.meter = &meter{metering: to, epoch: sys.exec.startTime()}
		if sys.tracing == nil {
			p.stamps = make(chan struct{}, maxStamps)
			p.offerStamps(maxStamps)
		}
	}
	return p
}

// offerStamps adds up to n tokens to p.stamps, each of which lets a sender timestamp one message.
func (p *probe) offerStamps(n int) {
	for range min(n, cap(p.stamps)-len(p.stamps)) {
		p.stamps <- struct{}{} // only the actor adds tokens, so there is space
	}
}

// stamp returns the signal to queue with a message. For a sample of the messages, it wraps sig in a tag with the
// current time. A message is sampled if a token is available in p.stamps. Because a burst can use up the tokens, every
// 64th message in a long queue is sampled too.
func (p *probe) stamp(l *loop, sig *signal, depth int) *signal {
	if !isStampedDepth(depth) && len(p.stamps) == 0 {
		return sig
	}
	return p.stampSlow(l, sig, depth)
}

// isStampedDepth reports whether a message at this queue depth is always timestamped. It avoids depths near a power of
// two, because those are typical capacities, and the queue of a saturated actor stays near its capacity.
func isStampedDepth(depth int) bool { return uint(depth)%maxStamps == maxStamps*5/8 }

// stampSlow is the slow path of stamp.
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
	t := &tag{inner: sig, sentAt: time.Since(l.id.sys.exec.startTime())}
	t.sig.action = t
	return &t.sig
}

// attach is called when a goroutine starts to run the actor.
func (p *probe) attach(l *loop) {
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

// observeWait measures how long a timestamped message waited in the mailbox. It is called before the handler runs.
func (p *probe) observeWait(l *loop, t *tag) {
	if m := p.meter; m != nil {
		m.recordWait(l, t.sentAt)
	}
}

// flush sends the actor's counts to the collector, which has asked for them. last is set if the actor is
// terminating.
func (p *probe) flush(l *loop, last bool) {
	if p == nil || p.meter == nil {
		return
	}
	p.meter.flush(l, last)
	p.meter.inInterval = 0
	p.offerStamps(maxStamps)
}

// meter counts what one actor does. It belongs to the actor.
//
// Reading the clock for every message would slow a saturated actor down by several percent. So the meter reads it once
// per step, and times only a sample of the messages. Both adapt to the load through the stride: a step has at most that
// many messages, and one in that many is timed. The stride is 1 at the start of each interval, and grows with the
// number of messages.
type meter struct {
	metering *Metering
	epoch    time.Time // start time of the executor; the durations below count from it
	sample

	awake       bool          // the actor has not waited for a message since busyUntil
	busyUntil   time.Duration // the time up to which busy has been counted
	flushedAt   time.Duration // the time of the last sample
	lastCounted uint64        // the value of loop.received up to which handled has been counted
	lastTimed   uint64        // the value of loop.received at the last timed message
	inInterval  int           // messages handled since the collector last requested a sample
	unstamped   int           // messages handled since a token was last added to probe.stamps
}

// sample holds an actor's counts since its previous sample.
type sample struct {
	from     *loop               // the actor that took the sample
	handled  int64               // number of messages handled
	busy     time.Duration       // time spent in handlers
	maxDepth int                 // largest number of queued messages
	waits    histogram.Histogram // times that messages spent in the mailbox
	restarts int32               // number of restarts since the actor was spawned
	final    bool                // the actor is terminating, so no further sample follows
}

// maxStride is the maximum sampling interval of a meter, in messages.
const maxStride = 256

// stride returns the current sampling interval, in messages.
func (m *meter) stride() int { return min(1+m.inInterval/maxStride, maxStride) }

// begin starts a step, and returns how many of the backlog messages the step may include.
func (m *meter) begin(backlog int) int {
	if !m.awake {
		m.awake, m.busyUntil = true, time.Since(m.epoch)
	}
	m.maxDepth = max(m.maxDepth, backlog+1)
	return min(backlog, m.stride()-1)
}

// end finishes a step, and returns the number of tokens to add to probe.stamps: one for every stride messages handled.
func (m *meter) end(l *loop) (earned int) {
	m.count(l)
	if m.awake = l.queueLen() > 0; m.awake && m.busyUntil-m.flushedAt > m.metering.interval/20 {
		m.flush(l, false)
	}
	if stride := m.stride(); m.unstamped >= stride {
		earned, m.unstamped = m.unstamped/stride, m.unstamped%stride
	}
	return earned
}

// count adds the messages handled and the busy time since the previous call to the current sample.
func (m *meter) count(l *loop) {
	now, handled := time.Since(m.epoch), int(l.received-m.lastCounted)
	if m.awake {
		m.busy += now - m.busyUntil
	}
	m.busyUntil, m.lastCounted = now, l.received
	m.handled += int64(handled)
	m.inInterval += handled
	m.unstamped += handled
}

// recordWait adds the mailbox wait of a sampled message to the histogram, weighted by the number of messages handled
// since the previous sampled one.
func (m *meter) recordWait(l *loop, sent time.Duration) {
	weight := int(l.received + 1 - m.lastTimed)
	if l.trail != nil && weight < m.stride() {
		return // tracing timestamps every message, so skip those between samples
	}
	m.lastTimed = l.received + 1
	m.waits.AddN(time.Since(m.epoch)-sent, min(max(weight, 1), m.stride()+maxStamps))
}

// flush sends the current sample to the collector and starts a new one.
func (m *meter) flush(l *loop, last bool) {
	m.count(l)
	m.from, m.restarts, m.final = l, l.restarts, last
	select {
	case m.metering.samples <- m.sample:
	case <-m.metering.closed:
	}
	m.sample, m.flushedAt = sample{}, m.busyUntil
}
