package monitor

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// monitor follows live actors from a goroutine of its own, and finds out in rounds which of them are stuck in a
// handler. A [Metering] has one.
type monitor struct {
	updates chan update
	closed  <-chan struct{} // closed when the monitor takes no more updates
	probes  map[*probe]struct{}
}

// update registers an actor with a monitor, carries its counts, or reports its termination.
type update struct {
	from   *probe
	sample *sample // nil when an actor registers
	final  bool
}

func newMonitor(closed <-chan struct{}) *monitor {
	return &monitor{updates: make(chan update, 256), closed: closed, probes: make(map[*probe]struct{})}
}

// apply runs in the monitor's goroutine.
func (m *monitor) apply(u update) {
	m.probes[u.from] = struct{}{}
	if u.final {
		delete(m.probes, u.from)
	}
}

// probe is the hook that connects an actor to a monitor. An actor is awake from the first entry that it takes until it
// finds its mailbox empty. That period is one step for the sensor, which the probe renews after a handler if the
// monitor has looked in the meantime. So a backlog does not look like a handler that is stuck.
type probe struct {
	kernel.NoHook
	actor   *kernel.Actor
	monitor *monitor
	sensor  *goroutine.Sensor[progress]
	meter   *meter
	awake   bool

	// These fields belong to the monitor.
	stuckSince time.Time // when the monitor first saw the current handler
	rejected   int       // the number of rejections that the Metering has reported
	restarts   int32     // the number of restarts that the Metering has reported
	depth      int       // the number of queued messages in the last round
	known      progress  // the latest progress that the Metering has learned of
	credited   progress  // the part of it that the Metering has reported
	running    bool      // the actor was awake in the last round, and known.busy covers the time up to that round
}

func (m *monitor) newProbe(a *kernel.Actor, meter *meter) *probe {
	return &probe{actor: a, monitor: m, sensor: goroutine.NewSensor[progress](), meter: meter}
}

func (p *probe) Sending(sig *kernel.Signal, _ *kernel.Actor) *kernel.Signal {
	if sig.IsMessage() {
		return p.meter.stamp(sig)
	}
	return sig
}

func (p *probe) Begin(sig *kernel.Signal) {
	if sig == kernel.StartSignal {
		p.send(update{})
	}
	if !p.awake {
		p.wake()
	}
	p.meter.begin(sig)
}

// wake begins a period in which the actor is awake. Such a period starts before the actor takes its sample back, and
// ends after it has left it again. So the collector always finds the actor awake or its sample at rest.
func (p *probe) wake() {
	p.awake = true
	p.meter.busyUntil = p.meter.now()
	p.sensor.Begin(p.meter.progress)
	p.meter.wake()
}

func (p *probe) End(bool) {
	if !p.awake { // The actor has failed after its goroutine had exited.
		return
	}

	watched := p.sensor.IsWatched()
	isDue := p.meter.end(watched)
	if isDue {
		p.send(update{sample: p.meter.take(watched)})
	}

	if watched {
		p.sensor.End()
		p.sensor.Begin(p.meter.progress)
	}
}

func (p *probe) Idle() {
	if !p.awake {
		return
	}
	p.awake = false
	if p.actor.Phase() == kernel.Terminated {
		p.sensor.End()
		return
	}

	p.meter.rest()
	watched := p.sensor.End()
	if watched {
		s := p.meter.collect()
		if s != nil {
			p.send(update{sample: s})
		}
	}
}

func (p *probe) Event(r kernel.Event) {
	if r.Kind != kernel.EventStop {
		return
	}

	if !p.awake {
		p.wake()
	}
	p.meter.count()
	const requested = false
	p.send(update{sample: p.meter.take(requested), final: true})
}

func (p *probe) send(u update) {
	u.from = p
	select {
	case p.monitor.updates <- u:
	case <-p.monitor.closed:
	}
}
