package link

import "time"

// Bug is a deliberate bug, which simulator seeds must reveal and a trace must name.
type Bug string

// These are the deliberate bugs.
const (
	// SkipRetries never retransmits an item.
	SkipRetries Bug = "skip-retries"
	// GivesUp retransmits an item only once.
	GivesUp Bug = "gives-up"
	// TrustsTheNetwork treats sent items as acknowledged.
	TrustsTheNetwork Bug = "trusts-the-network"
	// AcksOverGaps acknowledges items after a gap, and so the gap too.
	AcksOverGaps Bug = "acks-over-gaps"
	// SkipsTheFirst starts a retransmission one item too late.
	SkipsTheFirst Bug = "skips-the-first"
)

// mayRetransmit reports whether the link retransmits unacknowledged items.
func (l *Link) mayRetransmit() bool {
	return l.config.Bug != SkipRetries && (l.config.Bug != GivesUp || l.tries == 0)
}

// retransmit starts a retransmission of all unacknowledged items, or of one message if the peer is silent.
func (l *Link) retransmit(now time.Duration) {
	l.tries++
	l.sent, l.probing, l.gapEnd = l.acked, l.tries > l.config.Tries, 0
	switch l.config.Bug {
	case GivesUp:
		l.probing = false
	case SkipsTheFirst:
		l.sent, l.probing, l.retryAt = l.acked+1, false, now+l.config.Retry
	}
}
