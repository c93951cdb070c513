package setting

import "time"

// These are functions rather than members of Setting and List, because users reach those types through the
// configurations of the services.

// WithConvergence adds the estimate that [Convergence] returns to the setting that selects a strategy.
func WithConvergence(strategy Setting, estimate func(Cluster) (needed time.Duration, known bool)) Setting {
	strategy.convergence = estimate
	return strategy
}

// Convergence estimates how long the last write can take to reach every node of a healthy cluster. The defaults must
// have been filled in by [List.Resolve]. known is false if the selected strategy has no estimate, as in a service whose
// final reads do not depend on the recovery.
func Convergence(all List, in Cluster) (needed time.Duration, known bool) {
	switch estimate := all[0].convergence; {
	case estimate == nil:
		return 0, false
	case in.Nodes <= 1: // The estimates assume that there is a peer.
		return 0, true
	default:
		return estimate(in)
	}
}
