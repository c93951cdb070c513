package node

import (
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/handover"
)

// orderlyStop is the first phase of an orderly stop, in which the node rejects new requests, finishes the admitted ones
// except those that turn out to wait on purpose, and polls its service; see package handover.
type orderlyStop struct {
	began    time.Duration
	deadline time.Duration

	isPolling bool             // the service has yet to reply to a poll
	wasBusy   bool             // requests were in progress when that poll was sent
	status    *handover.Status // the latest reply; nil if there was none
}

const (
	// stopInterval is the time between two steps of an orderly stop.
	stopInterval = 2 * time.Millisecond
	// waitGrace is the age from which a stop takes a request of [Node.MayWait] to be waiting, rather than working.
	waitGrace = 250 * time.Millisecond
)

func newOrderlyStop(now, timeout time.Duration) *orderlyStop {
	return &orderlyStop{began: now, deadline: kernel.Later(now, timeout)}
}

// step advances the stop, and reports whether the node can stop reading its input.
func (s *orderlyStop) step(a *admitter) (done bool) {
	in := a.in
	// The driver must be woken to reject the requests that are already waiting.
	a.controller.Close()
	a.queues.wake()
	a.rejectPreInit()
	in.failOverdue()

	_, working := a.controller.Open(in.node.now())
	isBusy := working > 0 || s.hasYoungWaiter(in)
	isLate := in.node.now() >= s.deadline
	if in.handOver == nil { // The service cannot be polled, so the stop waits only for the requests in progress.
		return !isBusy || isLate
	}

	s.receiveStatus(in.node.statuses)
	isHandedOver := s.status != nil && s.status.Done()
	if isLate || isHandedOver {
		return true
	}

	if !s.isPolling { // Only one poll is in flight, so that wasBusy belongs to the next reply.
		s.isPolling = true
		s.wasBusy = isBusy
		in.takeInput([]byte(inputPoll))
	}
	return false
}

// receiveStatus takes the service's reply to the last poll, if that has arrived.
func (s *orderlyStop) receiveStatus(statuses <-chan *handover.Status) {
	select {
	case status := <-statuses:
		s.isPolling = false
		if status != nil {
			status.Busy = status.Busy || s.wasBusy // Those requests may have been acknowledged after the poll.
			s.status = status
		}
	default:
	}
}

// hasYoungWaiter reports whether a request of [Node.MayWait] is open and younger than waitGrace. Peers' requests keep
// arriving during the stop, so none counts as younger than the stop itself.
func (s *orderlyStop) hasYoungWaiter(in *ingress) bool {
	for _, e := range in.ledger.open {
		isYoung := in.node.now()-min(e.arrived, s.began) < waitGrace
		if isYoung && in.node.declared.mayWait(e.typ) {
			return true
		}
	}
	return false
}

// poll asks the service what it has yet to hand over.
func (in *ingress) poll() {
	n := in.node
	m := &wire.Message{Src: n.id, Dest: n.id, Type: handover.Type, HasMsgID: true, Body: wire.Raw("{}")}
	d := &delivery{Message: m, at: n.now()}
	if n.tracer != nil {
		n.tracer.RecordReceive(m, d.at, 0)
	}

	if err := in.routeRequest(in.handOver, d); err != nil {
		n.reportStatus(err)
	}
}

// reportStatus passes the service's reply to a poll to the orderly stop. Anything but a status means that the poll has
// failed.
func (n *Node) reportStatus(reply any) {
	var status *handover.Status
	if s, ok := reply.(handover.Status); ok {
		status = &s
	}
	select {
	case n.statuses <- status:
	default: // This is a second reply, or the node is being replayed.
	}
}

// stopResult is what a node knows about its data after an orderly stop.
type stopResult struct {
	log   *zap.Logger
	level zapcore.Level
	text  string // a complete sentence
}

// unconfirmedText is the result of a stop whose time was up before the service could report what remains.
const unconfirmedText = "It could not finish its work in time, " +
	"so acknowledged data may remain only on this node: keep its disk."

func (s *orderlyStop) result(in *ingress) stopResult {
	log := in.node.log
	switch {
	case !in.initialised:
		return stopResult{log, zapcore.InfoLevel, "Its service had not started."}
	case in.handOver == nil:
		return stopResult{log, zapcore.InfoLevel, "Its service does not report whether data remains only on this node."}
	case s.status != nil && s.status.Remains != "":
		text := "Acknowledged data may remain only on this node, because no peer has confirmed " + s.status.Remains
		if in.node.state().Journal == "" {
			text += ". The node has no journal, so any such data is lost."
		} else {
			text += ". Do not discard its disk if you need that data."
		}
		return stopResult{log, zapcore.WarnLevel, text}
	case s.status == nil || s.status.Busy:
		return stopResult{log, zapcore.WarnLevel, unconfirmedText}
	}
	return stopResult{log, zapcore.InfoLevel, "Nothing remains only on this node."}
}

// report passes the result to [Options.Stopped], or else logs it, whatever the level of the log.
func (r stopResult) report(stopped func(string), now time.Time) {
	if stopped != nil {
		stopped(r.text)
		return
	}
	entry := zapcore.Entry{Level: r.level, Time: now, Message: "the node stopped"}
	_ = r.log.Core().Write(entry, []zap.Field{zap.String("text", r.text)}) // The node works without a log.
}
