package diagnosis

import (
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/kafkalogs"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Prefix is the beginning of a run that should contain all evidence for its cause. Only kafka runs have one, because
// the rule that finds their first wrong reply needs no later events. Other rules may depend on the absence of an event,
// such as a message that was never retransmitted, so they need the whole run.
type Prefix struct {
	shown time.Duration // when the checker's earliest anomaly was visible
	Until time.Duration // when the operations that were open then have ended, and their late effects are visible
}

// PrefixOf returns the prefix of a failed run. ok is false if the explanation needs the whole run.
func PrefixOf(out *testbench.Outcome) (p Prefix, ok bool) {
	r := &out.Results
	hasIncidents := len(r.Problems) > 0 || r.Stats.Valid == checker.Invalid ||
		out.Run.Unanswered != "" || out.Run.Runaway != ""
	if hasIncidents || !hasSends(out.History) {
		return p, false
	}

	p.shown = claim.Forever
	for _, w := range r.Witnesses {
		if w.Kind != analysis.Unseen { // Only the last poll of the run shows that a message was never seen.
			p.shown = min(p.shown, shownAt(&w))
		}
	}

	began := make(map[int]time.Duration) // by process
	for _, op := range out.History {
		if op.Type == history.Invoke {
			began[op.Process] = op.Time
		} else if op.Process != history.Nemesis && began[op.Process] <= p.shown {
			p.Until = op.Time + kafkalogs.DelayMax
		}
	}
	return p, p.shown != claim.Forever
}

// Explain is like the function [Explain] for files that end after the prefix. It returns nil if they do not suffice.
func (p Prefix) Explain(run *model.Run, again Again, out *testbench.Outcome) *Explanation {
	run.Files().Sampled = p.Until // No rule may conclude anything from the absence of later messages.
	d := diagnose(run, again, out)
	if len(d.wrongLogs()) == 0 || d.Symptom.At > p.shown {
		return nil
	}

	e := d.explain(d.cause())
	if len(e.Incidents) > 0 { // Their descriptions count events throughout the run.
		return nil
	}
	return e
}
