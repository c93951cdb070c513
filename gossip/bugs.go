package gossip

import "eddy/internal/servicekit/link"

// Bug is a bug that can be enabled on purpose, to check that tests detect it.
type Bug = link.Bug

// These are the deliberate bugs.
const (
	SkipRetries      = link.SkipRetries
	GivesUp          = link.GivesUp
	TrustsTheNetwork = link.TrustsTheNetwork
	AcksOverGaps     = link.AcksOverGaps
	SkipsTheFirst    = link.SkipsTheFirst
)
