package network

import (
	"time"

	"eddy/internal/logformat/tracemark"
	"eddy/trace"
)

// transmit queues a message between servers on its link, and dispatches it when its last byte has left. The message is
// not in the receiver's queue before then, where it would block the messages from other links.
func (n *Network) transmit(m *Message, to *endpoint, outcome Fate) {
	if to.busyUntil == nil {
		to.busyUntil = make(map[string]time.Duration)
	}

	now := n.clock.Now()
	size := tracemark.Size(m.Body) // Tracing must not change a run.
	takes := time.Duration(float64(size) / float64(n.config.Bandwidth) * float64(time.Second))
	end := max(now, to.busyUntil[m.Src]) + takes
	to.busyUntil[m.Src] = end
	m.Due += end - now

	falls := to.falls
	n.clock.At(end, func() {
		if to.falls != falls {
			n.lose(m, trace.LostWithNode)
			return
		}
		n.dispatch(m, to, outcome, end)
	})
}
