package gossip

import "eddy/internal/link"

// Bug is a deliberate bug that tests must find.
type Bug = link.Bug

// These are the deliberate bugs.
const (
	SkipRetries      = link.SkipRetries
	GivesUp          = link.GivesUp
	TrustsTheNetwork = link.TrustsTheNetwork
	AcksOverGaps     = link.AcksOverGaps
	SkipsTheFirst    = link.SkipsTheFirst
)
