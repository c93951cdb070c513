package actor

import (
	"fmt"
	"io"
	"strconv"
	"time"

	"eddy/internal/ownership"
)

// simState is the part of a mailbox that only a Simulator needs. A single goroutine uses the queue and never blocks on
// it, so the queue can start small and grow. At full capacity, queues would take most of an idle node's memory.
type simState struct {
	serviceTime    time.Duration // the virtual time for each message, if hasServiceTime is set
	hasServiceTime bool
	simulator      *Simulator
	messages       int              // number of messages in the queue, not counting signals
	ready          bool             // the actor is scheduled to take a step
	holder         *ownership.Actor // the actor's entry in the shared-memory checker; created on first use
}

// simulate adds a new actor to w. The actor's first step runs its constructor.
func (l *loop) simulate(w *Simulator) {
	if l.box.sim == nil {
		l.box.sim = &simState{}
	}
	l.box.sim.simulator, l.box.slowPath = w, true
	l.makeReady()
}

// timePerMessage returns the virtual time that the actor takes for each message.
func (s *simState) timePerMessage() time.Duration {
	if s.hasServiceTime {
		return s.serviceTime
	}
	return s.simulator.serviceTime
}

// makeReady schedules a simulated actor to take a step, unless it is already scheduled.
func (l *loop) makeReady() {
	if s := l.box.sim; !s.ready {
		s.ready = true
		s.simulator.ready = append(s.simulator.ready, l)
	}
}

// advance takes one step: it starts the actor, or handles one parcel. It reports whether there is more to do.
func (l *loop) advance() bool {
	l.step()
	l.box.sim.ready = l.queueLen() > 0 && l.phase != ended
	return l.box.sim.ready
}

// step starts a simulated actor, or makes it handle the first parcel in its queue.
func (l *loop) step() {
	w := l.box.sim.simulator
	if w.rules != nil {
		w.rules.memory.Before(l.holder())
	}
	s := stepInProgress{actor: l, at: w.clock, isStart: l.phase == starting}
	if s.isStart {
		w.observe(&l.id, RecordSpawn, "", "")
	} else {
		l.maxDepth = max(l.maxDepth, int32(l.queueLen()))
		var found bool
		if s.parcel, found = l.take(); !found {
			return
		}
		l.observeReceive(s.parcel)
	}
	defer w.endStep(s, w.beginStep(s))
	l.runStep(s.parcel)
	l.trail.flush()
}

// beginStep marks an actor as running. If the step is nested inside a handler that is waiting for it, beginStep returns
// that handler's actor, and otherwise nil.
func (sim *Simulator) beginStep(s stepInProgress) (outer *loop) {
	outer, sim.running = sim.running, s.actor
	if sim.guard != nil && outer == nil {
		sim.guard.current <- s
	}
	return outer
}

// endStep is the counterpart of beginStep, and runs the checks that follow a step.
func (sim *Simulator) endStep(s stepInProgress, outer *loop) {
	if sim.guard != nil && outer == nil {
		sim.guard.endStep()
	}
	sim.running = outer
	if sim.rules != nil {
		sim.rules.memory.After(s.actor.holder())
		if s.actor.phase == ended {
			s.actor.holder().Terminated()
		}
	}
	if sim.steps != nil {
		sim.steps.finishStep(s.describe())
	}
}

// put queues a parcel, and reports whether there was space. There is always space for a signal.
func (l *loop) put(p parcel) bool {
	if l.isMessage(p.sig) {
		if l.box.sim.messages >= int(l.box.capacity) {
			return false
		}
		l.box.sim.messages++
	}
	if waiting, capacity := l.typed.size(); waiting == capacity {
		l.typed.grow()
	}
	w := l.box.sim.simulator
	if w.rules != nil {
		w.checkSend(l, p)
	}
	if w.steps != nil && w.running != nil {
		w.steps.addSend(l, l.contents(p))
	}
	return l.typed.offer(p)
}

// sendSim queues a message for a simulated actor, and applies the overflow policy if the mailbox is full.
func (l *loop) sendSim(p parcel) Delivery {
	for {
		if l.hasEnded() {
			return l.sendDead(p)
		}
		if l.put(p) {
			l.makeReady()
			return Accepted
		}
		switch {
		case l.box.overflow == Wait: // Make space by running the receiver, which is safe because a sink never sends.
			l.step()
		case l.box.overflow != DropOldest || !l.dropOldest():
			return l.rejectFull(p)
		}
	}
}

// sendWaitSim makes space by stepping the receiver, which models back-pressure without advancing virtual time. The
// caller should be outside any actor's step.
func (l *loop) sendWaitSim(p parcel) Delivery {
	if l.box.overflow != Wait {
		l.box.sim.simulator.checkBlocking("SendWait", "Use SendBy, and retry later if the message is rejected")
	}
	for l.box.sim.messages >= int(l.box.capacity) && !l.hasEnded() {
		l.step()
	}
	return l.sendSim(p)
}

// deliverSim queues a signal for a simulated actor.
func (l *loop) deliverSim(p parcel) {
	if l.hasEnded() {
		l.rejectDead(p)
		return
	}
	l.put(p)
	l.makeReady()
}

// observeReceive reports to the simulator's observer that the actor has taken p from its queue.
func (l *loop) observeReceive(p parcel) {
	switch w := l.box.sim.simulator; {
	case w.observer == nil:
	case l.isMessage(p.sig):
		text := ""
		if m, ok := p.message.(fmt.Stringer); ok {
			text = m.String()
		}
		w.observe(&l.id, RecordReceive, l.typeName(), text)
	default:
		w.observe(&l.id, RecordSignal, p.sig.unwrap().action.name(), "")
	}
}

// observe passes a record to the simulator's observer, if there is one.
func (sim *Simulator) observe(id *identity, kind RecordKind, typ, text string) {
	if sim.observer != nil {
		sim.observer.Record(&Record{At: sim.clock, System: id.sys.name, Kind: kind, Path: id.path, Type: typ, Text: text})
	}
}

// lineObserver writes one line per record; see [Simulator.Trace].
type lineObserver struct {
	w   io.Writer
	buf []byte
}

func (l *lineObserver) Record(r *Record) {
	line := strconv.AppendInt(l.buf[:0], int64(r.At), 10)
	for _, field := range [...]string{r.System, r.Path, string(r.Kind), r.Type} {
		line = append(append(line, ' '), field...)
	}
	if r.Text != "" {
		line = append(append(line, ' '), r.Text...)
	}
	l.buf = append(line, '\n')
	_, _ = l.w.Write(l.buf) // A write error must not stop the simulator.
}
