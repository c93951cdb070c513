package sim

import (
	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/stdlog"
	"eddy/internal/logformat/logline"
)

// OnLog sets the [stdlog.Sink] of the host. The actor is nil for a line that the host's input writes.
func (h *Host) OnLog(sink func(*kernel.Actor, stdlog.Line) bool) { h.log = sink }

// logLine implements [stdlog.Sink].
func (sim *Simulator) logLine(line stdlog.Line) bool {
	if sim.closed { // Handlers are being released. A real node would have been killed before it ran this code.
		if line.Level == logline.Fatal {
			panic(line.Text)
		}
		return true
	}

	host := sim.entering
	a := sim.acting()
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
