package link

import "time"

// Bug identifies a bug that can be injected into a link, to verify that the simulator detects it and that a trace shows
// its cause.
type Bug string

// These are the deliberate bugs.
const (
	// SkipRetries never retransmits an item.
	SkipRetries Bug = "skip-retries"
	// GivesUp stops retransmitting an item after the first retry.
	GivesUp Bug = "gives-up"
	// TrustsTheNetwork treats items as acknowledged as soon as they are sent.
	TrustsTheNetwork Bug = "trusts-the-network"
	// AcksOverGaps acknowledges items that arrive after a gap. Acknowledgements are cumulative, so this also
	// acknowledges the missing items.
	AcksOverGaps Bug = "acks-over-gaps"
	// SkipsTheFirst omits the first unacknowledged item from a retransmission.
	SkipsTheFirst Bug = "skips-the-first"
)

// mayRetransmit reports whether the link retransmits unacknowledged items.
func (l *Link) mayRetransmit() bool {
	return l.config.Bug != SkipRetries && (l.config.Bug != GivesUp || l.tries == 0)
}

// retransmit starts a retransmission of all unacknowledged items, or of only one message if the peer is unresponsive.
func (l *Link) retransmit(now time.Duration) {
	l.tries++
	l.sent = l.acked
	l.probing = l.tries > l.config.Tries
	l.gapEnd = 0 // retransmitting from acked makes the repair of gaps unnecessary
	l.repair = repair{}

	switch l.config.Bug {
	case GivesUp:
		l.probing = false
	case SkipsTheFirst:
		l.sent = l.acked + 1
		l.probing = false
		l.retryAt = now + l.config.Retry
	}
}
