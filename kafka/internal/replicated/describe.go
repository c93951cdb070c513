package replicated

import "eddy/internal/actorkit/describe"

// This file describes the messages and the decisions for traces; see package describe.

func (timerGreet) View() string         { return "start the handshake, unless it has begun" }
func (timerHandshake) View() string     { return "the handshake no longer waits for all peers" }
func (timerDelayed) View() string       { return "a request that awaits the handshake may time out" }
func (timerHeldSend) View() string      { return "a send that awaits the peers may time out" }
func (timerWatchdog) View() string      { return "check which peers have replied" }
func (timerRetryTransfer) View() string { return "continue a catch-up after a failed read" }
func (timerRetrySave) View() string     { return "retry the failed journal writes" }

func (m fetched) Describe(d *describe.Description) {
	d.Outcome(m.err, "read of {entries} entries from the journal", len(m.records))
}

func (r *Strategy) LogDecisions(d *describe.Decisions) {
	for _, p := range r.replication.progress {
		d.Suspect(p.id, p.absent)
		switch {
		case p.transfer != nil && p.transfer.asking:
			d.CatchUp(p.id, "comparing")
		case p.transfer != nil:
			d.CatchUp(p.id, "sending")
		case r.replication.recovery.started && !p.caughtUp:
			d.CatchUp(p.id, "receiving")
		default:
			d.CatchUp(p.id, describe.Idle)
		}
	}
}

func (r *Strategy) Offsets(key string) (end, committed int64) {
	committed, found := r.offsets.committed[key]
	if !found {
		committed = -1
	}
	return r.offsets.end[key], committed
}
