package sim

import (
	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/stdlog"
)

// OnLog sets the [stdlog.Sink] of the host. The actor is nil for a line that the host's input writes.
func (h *Host) OnLog(sink func(*kernel.Actor, stdlog.Line) bool) { h.log = sink }

// enterLog passes what the calling goroutine writes with package log to the host whose code is running. Each goroutine
// that runs the code of actors calls it, and passes the result to leaveLog.
func (sim *Simulator) enterLog() (outer stdlog.Sink) {
	if sim.logSink == nil {
		return nil
	}
	return stdlog.Swap(sim.logSink)
}

func (sim *Simulator) leaveLog(outer stdlog.Sink) {
	if sim.logSink != nil {
		stdlog.Swap(outer)
	}
}

// logLine implements [stdlog.Sink].
func (sim *Simulator) logLine(line stdlog.Line) bool {
	if sim.closed { // Handlers are being released. A real node would have been killed before it ran this code.
		if line.FatalAt != "" {
			panic(line.Text)
		}
		return true
	}
	host, a := sim.entering, sim.acting()
	if a != nil {
		host, _ = a.System().Executor().(*Host)
	}
	if host == nil || host.log == nil {
		return false
	}
	if o := sim.ordering; o != nil && !o.indivisible { // A suspended handler would keep the lock of package log.
		o.indivisible = true
		defer func() { o.indivisible = false }()
	}
	return host.log(a, line)
}
