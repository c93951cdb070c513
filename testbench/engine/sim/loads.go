package sim

import (
	"math"
	"time"

	"eddy/internal/actorkit/imbalance"
)

// actorLoad describes the work of the actors in the main phase of a run; see [testbench.Actors]. The final reads are
// left out, because they can take more work than everything before them.
type actorLoad struct {
	span time.Duration // the length of the main phase
	due  time.Duration // when to measure the load, or never

	hottest   string
	busyShare float64
	imbalance string
}

const never = time.Duration(math.MaxInt64)

// onOpenLoop follows the main phase of an open-loop run, which begins only when the cluster serves.
func (s *Session) onOpenLoop(begins bool) {
	s.load.due = never
	if !begins {
		s.measureLoad()
	}
}

func (s *Session) measureLoad() {
	var loads []imbalance.Load
	for _, n := range s.nodes {
		loads = append(loads, s.control.Loads(n.id)...)
		loads = append(loads, s.control.Loads(n.id+"/output")...)
		loads = append(loads, n.reports.loads(n.id)...)
	}

	var most imbalance.Load
	for _, l := range loads {
		if l.Busy > most.Busy {
			most = l
		}
	}

	share := min(float64(most.Busy)/float64(max(s.load.span, 1)), 1)
	s.load = actorLoad{
		due:       never,
		span:      s.load.span,
		hottest:   most.Path,
		busyShare: share,
		imbalance: imbalance.Describe(loads),
	}
}
