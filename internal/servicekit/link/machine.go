package link

import (
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// Machine is the protocol of a link actor: a deterministic state machine that handles commands of type C. It has no
// clock and does no I/O. Everything it observes or causes goes through its [Env], so tests can drive it with a
// transcript.
type Machine[C any] interface {
	// Handle processes a command from the link's owner, or one of the machine's own timers.
	Handle(command C)
	// View returns a human-readable summary of the machine's state; see [actor.Viewer].
	View() string
}

// Env is the environment of a [Machine] that handles commands of type C and sends its owner reports of type R.
type Env[C, R any] interface {
	Tracer
	// Now returns the time at which the current command arrived.
	Now() time.Duration
	// Send sends a message to the peer. The body is encoded before Send returns.
	Send(typ string, body wire.Appender)
	// SetTimer delivers the command timer to the machine after a delay. It replaces any pending timer with an equal
	// command, so the command must be comparable.
	SetTimer(timer C, after time.Duration)
	// SetJitteredTimer is like SetTimer, but varies the delay by up to the given fraction in either direction, so that
	// nodes that lost messages at the same time do not all retransmit at the same time.
	SetJitteredTimer(timer C, after time.Duration, fraction float64)
	// StopTimer cancels a pending timer.
	StopTimer(timer C)
	// Report sends a report to the link's owner. Reports arrive exactly once and in order, except that a panic of the
	// machine loses the last ones.
	Report(report R)
	// Log returns the node's logger, whose lines name the link actor and therefore the peer.
	Log() *zap.Logger
}

// Tracer writes trace records about the state of one link. It sets [actor.Fact.Peer].
type Tracer interface {
	Trace(kind actor.RecordKind, fact actor.Fact)
}
